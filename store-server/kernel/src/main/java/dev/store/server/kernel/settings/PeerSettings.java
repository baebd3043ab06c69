package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.time.Duration;

/**
 * Timeouts for calls to other members.
 *
 * @param proposeTimeout for a forwarded write
 * @param readTimeout for other forwarded calls, and for reads without a deadline
 * @param statusTimeout for a status query
 */
public record PeerSettings(Duration proposeTimeout, Duration readTimeout, Duration statusTimeout) {
    static final SettingsSection SECTION = new SettingsSection("peer", PeerSettings::new);
    static final Setting<Duration> PROPOSE_TIMEOUT = SECTION.setting(
            "propose-timeout",
            SettingType.duration("100ms", "5m"),
            "10s",
            "How long a follower waits for the leader's response to a forwarded write. After this"
                    + " timeout, the outcome of the write is unknown.");
    private static final Setting<Duration> READ_TIMEOUT = SECTION.setting(
            "read-timeout",
            SettingType.duration("100ms", "5m"),
            "5s",
            "How long a follower waits for the leader's response to other calls. It is also the total"
                    + " timeout of a read without a deadline.");
    private static final Setting<Duration> STATUS_TIMEOUT = SECTION.setting(
            "status-timeout",
            SettingType.duration("100ms", "1m"),
            "2s",
            "How long to wait for the status of another member.");

    PeerSettings(SettingValues values) {
        this(values.get(PROPOSE_TIMEOUT), values.get(READ_TIMEOUT), values.get(STATUS_TIMEOUT));
    }
}
