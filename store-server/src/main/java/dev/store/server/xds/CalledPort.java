package dev.store.server.xds;

import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The port of an instance that a client calls. */
final class CalledPort {
    private CalledPort() {}

    /**
     * The port of that name; without one the first that fits best, for gRPC one that speaks it.
     *
     * @param name empty for any
     * @param encrypted whether one is looked for that is called with TLS; it may be that there is none
     * @return null if there is no such port
     */
    static @Nullable Port of(Instance instance, String name, Viewer viewer, boolean encrypted) {
        Predicate<Port> secured = port -> isEncrypted(port) == encrypted;
        Predicate<Port> spoken = port -> isSpoken(kind(port), viewer);
        // A port of which nothing is said may be the right one; one that takes only TLS never is for a plain call.
        List<Predicate<Port>> wishes = List.of(secured.and(spoken), encrypted ? spoken : secured, port -> true);
        for (Predicate<Port> wish : wishes) {
            for (Port port : instance.getPortsList()) {
                if ((name.isEmpty() || port.getName().equals(name)) && wish.test(port)) {
                    return port;
                }
            }
        }
        return null;
    }

    private static boolean isSpoken(String protocol, Viewer viewer) {
        return viewer.isProxy() || protocol.startsWith("grpc");
    }

    /** Whether whoever registered a port says that it takes nothing but TLS. */
    static boolean isEncrypted(Port port) {
        return kind(port).equals("grpcs") || kind(port).equals("https");
    }

    /** The protocol of a port; some can register one with a name only. */
    static String kind(Port port) {
        return port.getProtocol().isEmpty() ? port.getName() : port.getProtocol();
    }
}
