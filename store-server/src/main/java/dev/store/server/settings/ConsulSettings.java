package dev.store.server.settings;

import dev.store.server.core.settings.Setting;
import dev.store.server.core.settings.SettingType;
import dev.store.server.core.settings.SettingValues;
import dev.store.server.core.settings.SettingsSection;
import java.util.Optional;

/**
 * Settings of Consul's HTTP API.
 *
 * @param datacenter the name of the datacenter, if the operator chose one
 */
public record ConsulSettings(Optional<String> datacenter) {
    static final SettingsSection SECTION = new SettingsSection("consul");
    private static final Setting<Optional<String>> DATACENTER = SECTION.setting(
            "datacenter",
            SettingType.optional(SettingType.text("[a-z0-9_-]{1,63}", "1 to 63 characters of a-z, 0-9, '-' and '_'")),
            "",
            "Datacenter name in Consul's HTTP API. Use the same value on all members. If it is set,"
                    + " requests for another datacenter are rejected. Otherwise the name is dc1, and every name"
                    + " means this cluster.");

    ConsulSettings(SettingValues values) {
        this(values.get(DATACENTER));
    }

    /** The name that responses show. */
    public String datacenterName() {
        return datacenter.orElse("dc1");
    }

    /** Whether a request that names this datacenter, or none, is meant for this cluster. */
    public boolean serves(String requested) {
        return requested.isEmpty()
                || datacenter.map(requested::equalsIgnoreCase).orElse(true);
    }
}
