package dev.store.server.core.traffic;

import dev.store.api.v1.Port;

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
}
