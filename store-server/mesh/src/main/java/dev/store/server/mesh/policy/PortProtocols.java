package dev.store.server.mesh.policy;

import dev.store.api.v1.Encryption;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.TrafficPolicy;

/** Interprets the protocols of registered ports, for xDS and for {@code explain}. */
public final class PortProtocols {
    private PortProtocols() {}

    /** The protocol of a port, or else its name, because some interfaces can register only a name. */
    public static String of(Port port) {
        return port.getProtocol().isEmpty() ? port.getName() : port.getProtocol();
    }

    /** Whether a port was registered as TLS-only. */
    public static boolean isEncrypted(Port port) {
        return of(port).equals("grpcs") || of(port).equals("https");
    }

    /**
     * Whether a proxy that verifies instances prefers the TLS ports of this one, because its first port is a TLS port. Under a policy's
     * {@code tls.mode}, such a port is for mutual TLS, and the mode decides.
     */
    public static boolean prefersTls(Instance instance, TrafficPolicy policy) {
        return policy.getTls().getMode() == Encryption.ENCRYPTION_UNSPECIFIED
                && instance.getPortsCount() > 0
                && isEncrypted(instance.getPorts(0));
    }
}
