package dev.store.kubernetes;

import dev.store.api.v1.Port;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the protocol of a port from its fields, or from its name. */
final class Protocols {
    /** Istio's convention {@code PROTOCOL[-SUFFIX]}. */
    private static final Pattern PREFIXED = Pattern.compile("(grpc-web|grpcs?|http[s2]?|h2c|tls|mongo)(-.*)?");

    private Protocols() {}

    /** The protocol that a port's name implies; empty if there is none. */
    static String ofName(String name) {
        Matcher prefixed = PREFIXED.matcher(name);
        if (prefixed.matches()) {
            return prefixed.group(1);
        }
        return name.equals("h2") ? name : "";
    }

    /** The protocol as Kubernetes names it. */
    static String transport(Port port) {
        return switch (port.getProtocol()) {
            case "udp" -> "UDP";
            case "sctp" -> "SCTP";
            default -> "TCP";
        };
    }
}
