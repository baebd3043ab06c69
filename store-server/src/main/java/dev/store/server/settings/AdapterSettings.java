package dev.store.server.settings;

import dev.store.server.core.settings.Setting;
import dev.store.server.core.settings.SettingType;
import dev.store.server.core.settings.SettingValues;
import dev.store.server.core.settings.SettingsSection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The switches of the protocol adapters. They share one section, because a node refuses unknown environment variables
 * that are named after a section, and users may have their own, such as {@code STORE_ETCD_ENDPOINTS}.
 *
 * @param disabled the adapters that the node does not run
 */
public record AdapterSettings(Set<Adapter> disabled) {
    static final SettingsSection SECTION = new SettingsSection("adapters");
    private static final Map<Adapter, Setting<Boolean>> SWITCHES = new EnumMap<>(Adapter.class);

    static {
        for (Adapter adapter : Adapter.values()) {
            String meaning = "Whether the node serves " + adapter.title()
                    + ". If false, the adapter is disabled and not loaded.";
            SWITCHES.put(adapter, SECTION.setting(adapter.key(), SettingType.SWITCH, "true", meaning));
        }
    }

    public AdapterSettings {
        disabled = Set.copyOf(disabled);
    }

    AdapterSettings(SettingValues values) {
        this(SWITCHES.entrySet().stream()
                .filter(entry -> !values.get(entry.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
    }

    public boolean isEnabled(Adapter adapter) {
        return !disabled.contains(adapter);
    }
}
