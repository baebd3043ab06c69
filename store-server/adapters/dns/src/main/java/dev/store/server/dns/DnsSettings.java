package dev.store.server.dns;

import dev.store.server.kernel.settings.DefaultPort;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.OptionalPort;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of the DNS port.
 *
 * @param listen the address to listen on; empty for no DNS port
 * @param chosen whether the address was set explicitly, in which case the node does not start without the port
 * @param ttl how long resolvers may cache a response
 */
public record DnsSettings(Optional<Endpoint> listen, boolean chosen, Duration ttl) implements OptionalPort {
    private static final int AFTER_CLIENTS = 3;

    public static final SettingsSection SECTION = new SettingsSection("dns", DnsSettings::new);
    static final Setting<Optional<Endpoint>> LISTEN = SECTION.setting(
            "listen",
            SettingType.optional(Endpoint.TYPE),
            "",
            "host:port that the DNS port listens on, for UDP and TCP. Default: 127.0.0.1 and the port of"
                    + " client.listen plus 3, normally 7403. The default port is local to this machine, and is"
                    + " skipped if it is in use. An empty value disables the port.");
    private static final Setting<Duration> TTL = SECTION.setting(
            "ttl",
            SettingType.duration("0s", "1h"),
            "0s",
            "How long resolvers may cache a DNS response. Clients may keep using a removed instance for"
                    + " that long.");

    DnsSettings(SettingValues values) {
        this(
                values.getUnlessSet(LISTEN, () -> DefaultPort.above(values, AFTER_CLIENTS)),
                values.isSet(LISTEN),
                values.get(TTL));
    }

    @Override
    public Setting<?> listenSetting() {
        return LISTEN;
    }

    @Override
    public boolean hasUdp() {
        return true;
    }
}
