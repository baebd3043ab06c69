package dev.store.server.mesh.xds.resource;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.mesh.policy.PortProtocols;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Chooses the port of an instance that a client calls. */
final class PortSelector {
    /** Stands for the gRPC port of each instance. No port can have this name. */
    static final String GRPC = "+grpc";

    private static final Set<String> HTTP2 = Set.of("grpc", "grpcs", "http2", "h2", "h2c");
    private static final Set<String> HTTP1 = Set.of("http", "https");

    private PortSelector() {}

    /**
     * The port with this name. Without a name, the first port that fits best; gRPC clients prefer a gRPC port.
     *
     * @param name empty for any
     * @param encrypted whether to prefer a TLS port; the instance may have none
     * @return null if there is no such port
     */
    static @Nullable Port of(Instance instance, String name, NodeInfo nodeInfo, boolean encrypted) {
        if (!name.equals(GRPC)) {
            return find(instance, name, !nodeInfo.isProxy(), encrypted);
        }
        Port port = find(instance, "", true, encrypted);
        return port == null || HTTP1.contains(port.getProtocol()) ? null : port;
    }

    /** Whether a proxy must send the gRPC calls of a service to another port than its other requests. */
    static boolean hasSeparateGrpcPort(@Nullable ResolvedService service) {
        return service != null
                && service.instances().stream()
                        .map(InstanceState::getInstance)
                        .filter(instance -> instance.getPortsCount() > 1)
                        .anyMatch(instance -> differs(instance, false) || differs(instance, true));
    }

    private static boolean differs(Instance instance, boolean encrypted) {
        Port grpc = find(instance, "", true, encrypted);
        return grpc != null
                && PortProtocols.of(grpc).startsWith("grpc")
                && !grpc.equals(find(instance, "", false, encrypted));
    }

    private static @Nullable Port find(Instance instance, String name, boolean grpc, boolean encrypted) {
        Predicate<Port> secured = port -> PortProtocols.isEncrypted(port) == encrypted;
        Predicate<Port> hasProtocol = port -> !grpc || PortProtocols.of(port).startsWith("grpc");
        // A port without a declared protocol may be the right one. A TLS-only port never works for a plaintext call.
        List<Predicate<Port>> preferences =
                List.of(secured.and(hasProtocol), encrypted ? hasProtocol : secured, port -> true);
        for (Predicate<Port> preference : preferences) {
            for (Port port : instance.getPortsList()) {
                if ((name.isEmpty() || port.getName().equals(name)) && preference.test(port)) {
                    return port;
                }
            }
        }
        return null;
    }

    static boolean isHttp2(Port port) {
        return HTTP2.contains(PortProtocols.of(port));
    }
}
