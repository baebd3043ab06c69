package dev.store.server.mesh.traffic;

import com.google.protobuf.ByteString;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficSupport;
import dev.store.api.v1.TrafficVersion;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.TrafficWatchResponse;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.kernel.subscription.Checksums;
import dev.store.server.kernel.subscription.SubscribedClients.Interest;
import dev.store.server.kernel.subscription.Subscriber;
import dev.store.server.kernel.subscription.Subscription;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.policy.TrafficPolicies;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One watch of traffic policies. It remembers only the last version that it sent of each policy, so a slow subscriber
 * gets the newest version and needs no queue.
 */
final class PolicyWatch extends Subscription {
    private static final int MESSAGE_BYTES = 256 * 1024;

    /**
     * The scope of a watch.
     *
     * @param services the watched services; empty means all
     * @param caller the instance that canary rules are matched against
     * @param isReadable whether the caller may read a service, and with it the routes of that service
     */
    record WatchScope(String namespace, Set<String> services, CanaryCandidate caller, Predicate<String> isReadable) {}

    /**
     * Identifies the version of a policy that was last sent.
     *
     * @param checksum also covers the routes that were merged in from other policies
     */
    private record Sent(long version, long revision, long checksum) {}

    /**
     * A serialized policy.
     *
     * @param fields the serialized fields of a response that hold it
     */
    record Encoded(ByteString fields, long checksum) {}

    /** Everything that decides what a subscriber gets for a service. Subscribers with equal sources share the result. */
    record Sources(TrafficVersion own, Map<String, TrafficPolicy> others, boolean defaultRouteOnly) {
        TrafficVersion merged() {
            TrafficVersion.Builder merged = own.toBuilder();
            ResolvedPolicy resolved = new ResolvedPolicy(own.getPolicy(), others::get);
            if (resolved.isMerged()) {
                merged.setResolved(resolved.asPolicy());
            }
            if (defaultRouteOnly) {
                merged.setPolicy(ClientPolicies.defaultRouteOnly(
                                merged.hasResolved() ? merged.getResolved() : own.getPolicy()))
                        .clearResolved();
            }
            return merged.build();
        }
    }

    private final PolicyWatches watches;
    private final boolean defaultRouteOnly;
    private final WatchScope wanted;
    private final Runnable releaseQuota;
    private final int sizeBytes;
    private final Set<String> changed = ConcurrentHashMap.newKeySet(1);
    private volatile boolean allChanged = true;

    // Accessed only by the stream's pump.
    private final Map<String, Sent> sent = new HashMap<>(2);
    /** The checksums of the policies that the subscriber had at the start; empty once it is in step. */
    private Map<String, Long> known;

    private boolean inStep;

    /** @param loaded completes when the view is loaded */
    PolicyWatch(
            Subscriber subscriber,
            PolicyWatches watches,
            WatchScope wanted,
            TrafficWatchRequest request,
            CompletableFuture<?> loaded,
            Runnable releaseQuota) {
        super(subscriber);
        this.watches = watches;
        this.wanted = wanted;
        this.defaultRouteOnly = request.getDefaultRouteOnly();
        this.known = request.getKnownMap();
        this.releaseQuota = releaseQuota;
        this.sizeBytes = (wanted.services().isEmpty()
                        ? 5_000
                        : 550 + 200 * wanted.services().size())
                + 3 * request.getSerializedSize();
        await(loaded, () -> {});
    }

    WatchScope scope() {
        return wanted;
    }

    void changed(String service) {
        changed.add(service);
        subscriber().wake();
    }

    void allChanged() {
        allChanged = true;
        subscriber().wake();
    }

    @Override
    public Stream<Interest> interests() {
        TrafficSupport support =
                defaultRouteOnly ? TrafficSupport.TRAFFIC_SUPPORT_DEFAULT_ROUTE : TrafficSupport.TRAFFIC_SUPPORT_ROUTES;
        return (wanted.services().isEmpty() ? Stream.of("") : wanted.services().stream())
                .map(service -> new Interest(wanted.namespace(), service, support));
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void close() {
        releaseQuota.run();
        watches.remove(this);
    }

    @Override
    public @Nullable ByteString next() {
        if (isWaiting() || (inStep && !allChanged && changed.isEmpty())) {
            return null;
        }
        TrafficPolicies policies = watches.policies();
        // Read the revision before the policies, so that they show at least this revision.
        TrafficWatchResponse.Builder head = TrafficWatchResponse.newBuilder().setHeader(watches.reached());
        if (allChanged) {
            allChanged = false;
            changed.addAll(
                    wanted.services().isEmpty()
                            ? policies.policies(wanted.namespace()).keySet()
                            : wanted.services());
            if (wanted.services().isEmpty()) {
                changed.addAll(policies.canaries(wanted.namespace()).keySet());
            }
            changed.addAll(sent.keySet());
        }

        ByteString updates = ByteString.EMPTY;
        Iterator<String> names = changed.iterator();
        while (updates.size() < MESSAGE_BYTES && names.hasNext()) {
            String service = names.next();
            // Remove the name before reading the policy, so that a later change adds it again.
            names.remove();
            updates = updates.concat(update(policies, service));
        }
        if (!inStep && changed.isEmpty()) {
            inStep = true;
            known = Map.of();
            head.setInStep(true);
        }
        return updates.isEmpty() && !head.getInStep()
                ? null
                : head.build().toByteString().concat(updates);
    }

    /** The serialized fields of a response that update a service's policy; empty if the subscriber is up to date. */
    private ByteString update(TrafficPolicies policies, String service) {
        TrafficVersion now = policies.policyFor(wanted.caller(), wanted.namespace(), service);
        if (now == null) {
            Sent before = sent.remove(service);
            return before == null
                    ? ByteString.EMPTY
                    : TrafficWatchResponse.newBuilder()
                            .addPolicies(TrafficVersion.newBuilder()
                                    .setPolicy(TrafficPolicy.newBuilder().setService(service))
                                    .setVersion(before.version)
                                    .setRevision(before.revision)
                                    .setDeleted(true))
                            .build()
                            .toByteString();
        }
        Sources sources = new Sources(now, others(policies, now), defaultRouteOnly);
        Encoded encoded = watches.encoded().get(sources, () -> encode(service, sources.merged()));
        Sent after = new Sent(now.getVersion(), now.getRevision(), encoded.checksum());
        Sent before = sent.put(service, after);
        if (before == null && Objects.equals(known.get(service), encoded.checksum())) {
            return TrafficWatchResponse.newBuilder().addResumed(service).build().toByteString();
        }
        return after.equals(before) ? ByteString.EMPTY : encoded.fields();
    }

    /** The policies on which the routes of one depend, as far as the subscriber may read them. */
    private Map<String, TrafficPolicy> others(TrafficPolicies policies, TrafficVersion own) {
        String service = own.getPolicy().getService();
        Map<String, TrafficPolicy> others = new HashMap<>();
        var _ = ResolvedPolicy.reach(service, name -> {
            if (name.equals(service)) {
                return ResolvedPolicy.dependsOn(own.getPolicy());
            }
            TrafficVersion version = policies.policyFor(wanted.caller(), wanted.namespace(), name);
            if (version == null || !wanted.isReadable().test(name)) {
                return Stream.empty();
            }
            others.put(name, version.getPolicy());
            return ResolvedPolicy.dependsOn(version.getPolicy());
        });
        return others;
    }

    private static Encoded encode(String service, TrafficVersion policy) {
        long checksum = Checksums.of(policy.toByteString());
        return new Encoded(
                TrafficWatchResponse.newBuilder()
                        .addPolicies(policy)
                        .putChecksums(service, checksum)
                        .build()
                        .toByteString(),
                checksum);
    }
}
