package dev.store.server.etcd;

import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.v3.DowngradeRequest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles downgrade requests. Store implements one version of etcd's protocol, so a downgrade never starts. */
final class Downgrades {
    private static final Pattern VERSION =
            Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(\\.\\d{1,9}([-+][0-9A-Za-z.+-]*)?)?");

    private Downgrades() {}

    /** Returns the cluster's version for a cancellation, which has nothing to cancel. Every other action fails. */
    static String handle(DowngradeRequest request) {
        Version cluster = Version.parse(EtcdModule.CLUSTER_VERSION);
        return switch (request.getAction()) {
            case CANCEL -> cluster.major + "." + cluster.minor;
            case VALIDATE, ENABLE -> {
                if (!Version.parse(request.getVersion()).equals(new Version(cluster.major, cluster.minor - 1))) {
                    throw EtcdErrors.invalid("invalid downgrade target version");
                }
                throw EtcdErrors.failedPrecondition("version: Store cannot be downgraded to another version of etcd");
            }
            case UNRECOGNIZED -> throw EtcdErrors.plain("etcdserver: unknown method");
        };
    }

    private record Version(int major, int minor) {
        static Version parse(String text) {
            Matcher context = VERSION.matcher(text);
            if (!context.matches()) {
                throw EtcdErrors.invalid("wrong downgrade target version format");
            }
            return new Version(Integer.parseInt(context.group(1)), Integer.parseInt(context.group(2)));
        }
    }
}
