package dev.store.server.discovery.view;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A service in this region, together with what its callers get. It is either the current state, or the result of a dry run, which
 * the same code derives from the changed records. Immutable.
 */
public final class ServiceStanding {
    /** A service that does not exist. */
    public static final ServiceStanding ABSENT = new ServiceStanding(null, null);

    private final @Nullable ServiceSnapshot local;
    private final @Nullable FailoverSnapshot routed;

    private ServiceStanding(@Nullable ServiceSnapshot local, @Nullable FailoverSnapshot routed) {
        this.local = local;
        this.routed = routed;
    }

    public static ServiceStanding of(ServiceView view, String namespace, String service) {
        FailoverSnapshot routed = view.routed(namespace, service);
        return new ServiceStanding(routed == null ? view.service(namespace, service) : routed.local(), routed);
    }

    /** The service's own instances; null if it does not exist. */
    public @Nullable ServiceSnapshot snapshot() {
        return local;
    }

    /** Like {@link #snapshot}, as other modules see it. */
    public @Nullable ResolvedService local() {
        return local == null ? null : local.known();
    }

    /** Like {@link #local}, but with the instances of the targets while the service fails over. */
    public @Nullable ResolvedService forCallers() {
        return routed == null ? local() : routed.callers().known();
    }

    /** Whether some calls go to local instances that an evacuation would have to move. */
    public boolean staysHere() {
        return routed == null
                ? local != null && local.hasServing()
                : routed.route().staysHere();
    }

    /**
     * The state after a write of one of the service's instances. It changes no view.
     *
     * @param written the new record of the instance; null if it is removed
     */
    public ServiceStanding after(
            ServiceView view, String namespace, LiveInstance live, @Nullable ByteString written, long nowMs) {
        ServiceSnapshot before = Objects.requireNonNull(local);
        long revision = before.lastChange() + 1;
        KeyRecord record = written == null
                ? null
                : new KeyRecord(written, live.createRevision(), revision, 1, 0, live.registeredAtMs(), nowMs, "", 0);
        ServiceRecords records = ServiceRecords.scratch(before, nowMs);
        records.apply(RecordKind.INSTANCE, live.key().instanceRecord(), record, revision, nowMs);
        ServiceSnapshot next = records.snapshot(revision, view.service(namespace, Instances.NODES));
        if (routed == null || next == null) {
            return new ServiceStanding(next, null);
        }
        Function<String, @Nullable ServiceSnapshot> targets = name -> view.stored(namespace, name);
        FailoverRoute route =
                view.router(namespace, targets).route(next, routed.route().subsets(), routed.route());
        return new ServiceStanding(next, FailoverSnapshot.of(next, route, targets, routed, revision));
    }
}
