package dev.store.server.discovery.directory;

import dev.store.server.kernel.settings.ClusterSettings;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.Optional;

/**
 * Settings of Consul's HTTP API.
 *
 * @param datacenter the name of the datacenter, if the operator chose one
 */
public record ConsulSettings(Optional<String> datacenter) {
    public static final SettingsSection SECTION = new SettingsSection("consul", ConsulSettings::new);
    private static final Setting<Optional<String>> DATACENTER = SECTION.setting(
            "datacenter",
            SettingType.optional(SettingType.text(ClusterSettings.REGION_PATTERN, ClusterSettings.REGION_RANGE)),
            "",
            "Datacenter name in Consul's HTTP API and in DNS. Use the same value on all members. Requests for another"
                    + " datacenter are rejected. Default: cluster.region, or else dc1.");

    ConsulSettings(SettingValues values) {
        this(values.get(DATACENTER).or(() -> values.get(ClusterSettings.REGION)));
        String region = values.get(ClusterSettings.REGION).orElse(datacenterName());
        values.check(
                region.equals(datacenterName()), DATACENTER, datacenterName(), "the same as cluster.region: " + region);
    }

    /** The name that responses show. */
    public String datacenterName() {
        return datacenter.orElse("dc1");
    }

    /** Whether a request that names this datacenter, or none, is meant for this cluster. */
    public boolean serves(String requested) {
        return requested.isEmpty() || requested.equalsIgnoreCase(datacenterName());
    }
}
