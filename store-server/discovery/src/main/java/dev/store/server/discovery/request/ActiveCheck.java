package dev.store.server.discovery.request;

import dev.store.api.v1.Check;
import dev.store.api.v1.CheckTls;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;

/**
 * An active health check: an HTTP, TCP or gRPC probe that a member runs.
 *
 * @param id identifies the check
 * @param instance the address and ports of the instance to probe
 * @param check the definition of the check
 * @param createRevision the revision at which the instance was registered
 */
public record ActiveCheck(CheckId id, Instance instance, Check check, long createRevision) {
    private static final long DEFAULT_INTERVAL_MS = 10_000;
    private static final long DEFAULT_TIMEOUT_MS = 5_000;

    public static boolean isActive(Check check) {
        return check.hasHttp() || check.hasTcp() || check.hasGrpc();
    }

    public static long intervalMs(Check check) {
        return check.getIntervalMs() == 0 ? DEFAULT_INTERVAL_MS : check.getIntervalMs();
    }

    public long intervalMs() {
        return intervalMs(check);
    }

    public long timeoutMs() {
        return check.getTimeoutMs() == 0 ? Math.min(DEFAULT_TIMEOUT_MS, intervalMs()) : check.getTimeoutMs();
    }

    /** The TLS options. For a plain HTTP check, they are the options for a redirect to HTTPS. */
    public CheckTls tls() {
        return tls(check);
    }

    static CheckTls tls(Check check) {
        return check.hasTls() ? check.getTls() : check.getHttp().getRedirectTls();
    }

    public int port() {
        return port(instance, check);
    }

    /** The port that a check connects to; 0 if the instance has no such port. */
    static int port(Instance instance, Check check) {
        if (check.getPortNumber() != 0) {
            return check.getPortNumber();
        }
        String name = portName(check);
        for (Port port : instance.getPortsList()) {
            if (name.isEmpty() || port.getName().equals(name)) {
                return port.getNumber();
            }
        }
        return 0;
    }

    static String portName(Check check) {
        return switch (check.getKindCase()) {
            case HTTP -> check.getHttp().getPort();
            case TCP -> check.getTcp().getPort();
            case GRPC -> check.getGrpc().getPort();
            default -> "";
        };
    }
}
