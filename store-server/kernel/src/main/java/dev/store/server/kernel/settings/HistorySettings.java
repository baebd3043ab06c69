package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.time.Duration;

/**
 * Settings of automatic compaction, which bounds the MVCC history.
 *
 * @param keepTime the age after which old versions are compacted; zero for never
 * @param keepRevisions the number of revisions after which old versions are compacted; 0 for no limit
 * @param checkInterval how often the leader checks these limits
 */
public record HistorySettings(Duration keepTime, long keepRevisions, Duration checkInterval) {
    static final SettingsSection SECTION = new SettingsSection("history", HistorySettings::new);
    private static final Setting<Duration> KEEP_TIME = SECTION.setting(
            "keep-time",
            SettingType.duration("1s", "365d").or("0", "ever"),
            "1h",
            "Versions that were overwritten longer ago than this are compacted. Age is measured by the"
                    + " timestamps of revisions.");
    private static final Setting<Long> KEEP_REVISIONS = SECTION.setting(
            "keep-revisions",
            SettingType.atLeast(100).or("0", "no limit"),
            "0",
            "Versions that were overwritten more than this many revisions ago are compacted.");
    private static final Setting<Duration> CHECK_INTERVAL = SECTION.setting(
            "check-interval",
            SettingType.duration("100ms", "1h"),
            "1m",
            "How often the leader checks whether history must be compacted.");

    HistorySettings(SettingValues values) {
        this(values.get(KEEP_TIME), values.get(KEEP_REVISIONS), values.get(CHECK_INTERVAL));
    }
}
