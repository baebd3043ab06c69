package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.time.Duration;

/**
 * Settings of Raft snapshots and log retention.
 *
 * @param logBytes the log growth that triggers a snapshot
 * @param interval the time that triggers a snapshot; zero for never
 * @param keepLogEntries the number of log entries to keep before a snapshot
 * @param keepLogBytes the maximum size of those entries
 */
public record SnapshotSettings(long logBytes, Duration interval, long keepLogEntries, long keepLogBytes) {
    static final SettingsSection SECTION = new SettingsSection("snapshot", SnapshotSettings::new);
    private static final Setting<Long> LOG_BYTES = SECTION.setting(
            "log-bytes",
            SettingType.size("1MiB", "64GiB"),
            "128MiB",
            "A snapshot is taken when the log has grown by this much since the last one.");
    private static final Setting<Duration> INTERVAL = SECTION.setting(
            "interval",
            SettingType.duration("1s", "30d").or("0", "never"),
            "1h",
            "A snapshot is taken after this time if anything was applied since the last one.");
    private static final Setting<Integer> KEEP_ENTRIES = SECTION.setting(
            "keep-log-entries",
            SettingType.number(0, 10_000_000),
            "10000",
            "Number of log entries to keep before a snapshot, so that a member that was down briefly can"
                    + " catch up without a snapshot.");
    private static final Setting<Long> KEEP_BYTES = SECTION.setting(
            "keep-log-bytes",
            SettingType.size("0", "1TiB"),
            "256MiB",
            "Maximum size of those entries. More are kept only while a member is catching up.");

    SnapshotSettings(SettingValues values) {
        this(values.get(LOG_BYTES), values.get(INTERVAL), values.get(KEEP_ENTRIES), values.get(KEEP_BYTES));
    }
}
