package dev.store.server.settings;

import dev.store.server.core.settings.Setting;
import dev.store.server.core.settings.SettingType;
import dev.store.server.core.settings.SettingValues;
import dev.store.server.core.settings.SettingsSection;
import java.util.Optional;

/**
 * Settings of the HTTP port.
 *
 * @param listen the address to listen on; empty for no HTTP port
 * @param chosen whether the address was set explicitly, in which case the node does not start without the port
 */
public record HttpSettings(Optional<Endpoint> listen, boolean chosen) {
    private static final int AFTER_CLIENTS = 2;

    static final SettingsSection SECTION = new SettingsSection("http");
    static final Setting<Optional<Endpoint>> LISTEN = SECTION.setting(
            "listen",
            SettingType.optional(Endpoint.TYPE),
            "",
            "host:port that the HTTP port listens on. It serves all HTTP interfaces, including etcd's"
                    + " JSON gateway. Default: 127.0.0.1 and the port of client.listen plus 2, normally 7402. The"
                    + " default port is local to this machine, and is skipped if it is in use. An empty value"
                    + " disables the port.");

    HttpSettings(SettingValues values) {
        this(values.getUnlessSet(LISTEN, () -> DefaultPort.above(values, AFTER_CLIENTS)), values.isSet(LISTEN));
    }
}
