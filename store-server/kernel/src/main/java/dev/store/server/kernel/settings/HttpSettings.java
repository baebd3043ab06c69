package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.List;
import java.util.Optional;

/**
 * Settings of the HTTP port.
 *
 * @param listen the address to listen on; empty for no HTTP port
 * @param chosen whether the address was set explicitly, in which case the node does not start without the port
 * @param allowedHosts further host names under which browsers may reach the node
 */
public record HttpSettings(Optional<Endpoint> listen, boolean chosen, List<String> allowedHosts)
        implements OptionalPort {
    private static final int AFTER_CLIENTS = 2;

    static final SettingsSection SECTION = new SettingsSection("http", HttpSettings::new);
    static final Setting<Optional<Endpoint>> LISTEN = SECTION.setting(
            "listen",
            SettingType.optional(Endpoint.TYPE),
            "",
            "host:port that the HTTP port listens on. It serves all HTTP interfaces, including etcd's"
                    + " JSON gateway. Default: 127.0.0.1 and the port of client.listen plus 2, normally 7402. The"
                    + " default port is local to this machine, and is skipped if it is in use. An empty value"
                    + " disables the port.");

    private static final Setting<List<String>> ALLOWED_HOSTS = SECTION.setting(
            "allowed-hosts",
            SettingType.listOf("host names", HttpSettings::hostName),
            "",
            "Host names under which browsers may reach this node, on any port, such as the name of a reverse proxy."
                    + " Pages from these hosts are trusted. IP addresses, localhost and the node's advertised names"
                    + " need not be listed. Other programs may use any name, unless they send Accept-Language or another header of browsers.");

    HttpSettings(SettingValues values) {
        this(
                values.getUnlessSet(LISTEN, () -> DefaultPort.above(values, AFTER_CLIENTS)),
                values.isSet(LISTEN),
                values.get(ALLOWED_HOSTS));
    }

    @Override
    public Setting<?> listenSetting() {
        return LISTEN;
    }

    private static String hostName(String text) {
        if (!text.matches("[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}|\\[[0-9A-Fa-f:.]{2,45}]")) {
            throw new IllegalArgumentException(
                    "host names such as store.example.com, without scheme, port or wildcard");
        }
        return text;
    }
}
