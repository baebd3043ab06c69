package dev.store.server.events;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.time.Duration;

/**
 * Settings of the event feed.
 *
 * @param retention how long the operators' changes are kept
 */
record EventsSettings(Duration retention) {
    static final SettingsSection SECTION = new SettingsSection("events", EventsSettings::new);

    private static final Setting<Duration> RETENTION = SECTION.setting(
            "retention",
            SettingType.duration("1s", "365d"),
            "30d",
            "How long `store events` finds the operators' changes after the history is compacted, if they fit into 1/32 of the heap.");

    EventsSettings(SettingValues values) {
        this(values.get(RETENTION));
    }
}
