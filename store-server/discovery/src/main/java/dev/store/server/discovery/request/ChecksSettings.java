package dev.store.server.discovery.request;

import dev.store.server.kernel.settings.AddressRange;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.List;

/**
 * Settings of active health checks, in which this member connects to service instances.
 *
 * @param enabled whether this member runs active checks
 * @param allowed the addresses that it may connect to
 */
public record ChecksSettings(boolean enabled, List<AddressRange> allowed) {
    public static final SettingsSection SECTION = new SettingsSection("checks", ChecksSettings::new);
    private static final Setting<Boolean> ENABLED = SECTION.setting(
            "enabled",
            SettingType.SWITCH,
            "false",
            "Whether this member runs active health checks by connecting to service instances. Use the"
                    + " same value on all members.");
    private static final Setting<List<AddressRange>> ALLOWED = SECTION.setting(
            "allowed",
            SettingType.listOf("ranges", AddressRange::parse),
            "",
            "Addresses that health checks may connect to, as a list such as 10.0.0.0/8, 127.0.0.1,"
                    + " fd00::/8. The list also applies to the addresses that host names resolve to. Required with"
                    + " checks.enabled.");

    public ChecksSettings {
        allowed = List.copyOf(allowed);
    }

    ChecksSettings(SettingValues values) {
        this(values.get(ENABLED), values.get(ALLOWED));
        values.check(
                !enabled || !allowed.isEmpty(), ALLOWED, "nothing", "at least one range together with checks.enabled");
    }
}
