package dev.store.server.mesh.gateway;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.GatewayHost;
import dev.store.api.v1.GatewayListener;
import dev.store.api.v1.GatewayRoute;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.TrafficRoute;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.content.rules.ContentTrees;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.mesh.policy.PolicyDocument;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads gateways from the configuration entries that hold them. */
public final class GatewayParser {

    /** The configuration group of gateways. Each entry is named after its gateway. */
    public static final String GROUP = "store.gateway";

    private final ContentTrees trees;

    /** @param trees parses the content of entries */
    public GatewayParser(ContentTrees trees) {
        this.trees = trees;
    }

    /** The permission to read a gateway, which its proxies also need. */
    public static RequiredPermission readPermission(String namespace, String gateway) {
        return RequiredPermission.read(
                AccessKind.ACCESS_KIND_CONFIGURATION, namespace, NameRange.of(GROUP + "/" + gateway));
    }

    /**
     * Parses and validates a gateway. Stored gateways are read this way too, so a check that only new versions must pass
     * belongs in {@link GatewayPublication}.
     *
     * @throws dev.store.api.error.StoreException if the content is not a valid gateway
     */
    public GatewaySpec read(String name, ConfigType type, ByteString content) {
        return read(name, type, content, document(name));
    }

    /** Reads a gateway with a document on which the caller makes further checks. */
    GatewaySpec read(String name, ConfigType type, ByteString content, PolicyDocument document) {
        GatewaySpec.Builder spec = GatewaySpec.newBuilder();
        document.read(withKeySetsAsText(trees.tree(GROUP, name, type, content)), spec);
        if (!spec.getGateway().isEmpty() && !spec.getGateway().equals(name)) {
            document.problem("gateway", spec.getGateway() + " (expected: " + name + ", the name of its entry)");
        }
        document.throwIfInvalid();
        normalize(spec.setGateway(name), document);
        new GatewayValidator(spec.build(), document).run();
        document.throwIfInvalid();
        spec.getIssuersBuilderList().stream()
                .filter(issuer -> !issuer.getJwks().isEmpty())
                .forEach(issuer -> issuer.setJwks(KeySets.canonical(issuer.getJwks())));
        return spec.build();
    }

    static PolicyDocument document(String gateway) {
        return new PolicyDocument("gateway " + gateway);
    }

    /** A key set is JSON, so it can be pasted into YAML without quotes. */
    private static @Nullable JsonNode withKeySetsAsText(@Nullable JsonNode tree) {
        if (tree == null) {
            return null;
        }
        JsonNode copy = tree.deepCopy();
        for (JsonNode parent : copy.findParents("jwks")) {
            if (parent instanceof ObjectNode issuer && issuer.path("jwks").has("keys")) {
                issuer.put("jwks", issuer.get("jwks").toString());
            }
        }
        return copy;
    }

    private static void normalize(GatewaySpec.Builder spec, PolicyDocument document) {
        for (GatewayListener.Builder listener : spec.getListenersBuilderList()) {
            String address = listener.getAddress().isEmpty() ? Listeners.ANY_IPV4 : listener.getAddress();
            listener.setAddress(Objects.requireNonNullElse(HostAddress.canonicalIp(address), address))
                    .setProtocol(
                            listener.getProtocol().isEmpty()
                                    ? Listeners.HTTP
                                    : listener.getProtocol().toLowerCase(Locale.ROOT));
        }
        for (int i = 0; i < spec.getHostsCount(); i++) {
            GatewayHost.Builder host = spec.getHostsBuilder(i);
            for (int j = 0; j < host.getNamesCount(); j++) {
                host.setNames(j, host.getNames(j).toLowerCase(Locale.ROOT));
            }
            for (int j = 0; j < host.getRoutesCount(); j++) {
                GatewayRoute.Builder route = host.getRoutesBuilder(j);
                TrafficRoute normal = PolicyDocument.normalize(EffectiveRoute.asTrafficRoute(route.build()));
                route.clearMatches().addAllMatches(normal.getMatchesList());
                if (route.hasRetry()) {
                    route.setRetry(normal.getRules().getRetry());
                }
                if (document.isZero(EffectiveRoute.position(i, j) + ".mirror.percent")) {
                    route.clearMirror();
                }
            }
        }
    }
}
