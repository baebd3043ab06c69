package dev.store.server.nacos;

import dev.store.api.nacos.NacosNames;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.OptionalPort;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Settings of the Nacos adapter.
 *
 * @param listen the address of the HTTP port; empty for no ports
 * @param namespaces Store's namespaces by the ids of Nacos, for ids that cannot be used as they are
 * @param serveSecrets whether clients get the content of secret entries
 */
public record NacosSettings(Optional<Endpoint> listen, Map<String, String> namespaces, boolean serveSecrets)
        implements OptionalPort {
    /** Clients add this to the port that they are given. */
    static final int GRPC_OFFSET = 1_000;

    public static final SettingsSection SECTION = new SettingsSection("nacos", NacosSettings::new).withSharedPrefix();

    private static final Setting<Optional<Endpoint>> LISTEN = SECTION.setting(
            "listen",
            SettingType.optional(Endpoint.TYPE),
            "",
            "host:port of the HTTP port for Nacos clients, such as 127.0.0.1:8848. Their gRPC port is that port plus 1000. Default: no ports.");

    private static final Setting<List<Map.Entry<String, String>>> NAMESPACES = SECTION.setting(
            "namespaces",
            SettingType.listOf("aliases", NacosSettings::alias),
            "",
            "Aliases for the ids of Nacos namespaces, as a list such as Dev_1=dev, default=legacy. Other ids are used as they are,"
                    + " and public is the namespace default. Use the same value on all members.");

    private static final Setting<Boolean> SERVE_SECRETS = SECTION.setting(
            "serve-secrets",
            SettingType.SWITCH,
            "false",
            "Whether Nacos clients with the permission to reveal get secret entries. These clients cache what they read in plain files."
                    + " Use the same value on all members.");

    NacosSettings(SettingValues values) {
        this(
                values.get(LISTEN),
                values.get(NAMESPACES).stream()
                        .collect(Collectors.toUnmodifiableMap(
                                Map.Entry::getKey, Map.Entry::getValue, (first, _) -> first)),
                values.get(SERVE_SECRETS));
        values.check(
                namespaces.size() == values.get(NAMESPACES).size(),
                NAMESPACES,
                values.text(NAMESPACES),
                "each id at most once");
        values.check(
                listen.stream().allMatch(http -> http.port() > 0 && http.port() + GRPC_OFFSET <= 65_535),
                LISTEN,
                values.text(LISTEN),
                "a port from 1 to 64535, because gRPC uses that port plus 1000");
    }

    @Override
    public Setting<?> listenSetting() {
        return LISTEN;
    }

    @Override
    public boolean chosen() {
        return listen.isPresent();
    }

    /** Returns Store's namespace for the id that a client has sent. */
    String namespace(String id) {
        String alias = namespaces.get(id.isEmpty() ? "public" : id);
        return alias != null
                ? alias
                : NacosNames.namespace(id)
                        .orElseThrow(
                                () -> Fields.invalid(
                                        "namespace",
                                        id,
                                        "1 to 63 characters of a-z 0-9 - other than default, or an alias in the setting nacos.namespaces"));
    }

    private static Map.Entry<String, String> alias(String text) {
        String[] parts = text.split("=", -1);
        if (parts.length != 2 || parts[0].isEmpty() || !parts[1].matches("[a-z0-9][a-z0-9-]{0,62}")) {
            throw new IllegalArgumentException("ID=NAMESPACE, such as Dev_1=dev");
        }
        return Map.entry(parts[0], parts[1]);
    }
}
