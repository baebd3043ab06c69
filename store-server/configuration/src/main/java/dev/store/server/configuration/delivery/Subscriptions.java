package dev.store.server.configuration.delivery;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.Receipts;
import dev.store.api.plan.HealthGate;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigAcknowledgeRequest;
import dev.store.api.v1.ConfigHealth;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigReceipt;
import dev.store.raft.access.AccessTable;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.records.SubscriberIndex;
import dev.store.server.peer.v1.ReleaseSubscriber;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Indexes this member's configuration subscribers by entry and group. The thread that updates the in-memory view only
 * queues changes; other threads deliver them.
 */
public final class Subscriptions implements ConfigView.Listener {
    /** Orders the rows of one instance, so that a rejection or a lag is never hidden by a better row. */
    static final Comparator<ConfigReceipt> WORSE = Comparator.<ConfigReceipt, Boolean>comparing(
                    row -> !row.getFailure().isEmpty() && !row.getFailure().equals(Receipts.NEEDS_RESTART))
            .thenComparing(row -> !row.getFailure().isEmpty())
            .thenComparing(row -> row.getRunningVersion() != row.getMeantVersion());

    private final SubscriberIndex<EntryName, ConfigSubscriberState> byEntry = new SubscriberIndex<>();
    /** Keyed by namespace and group, with an empty name. For a whole namespace, the group is empty too. */
    private final SubscriberIndex<EntryName, ConfigSubscriberState> byGroup = new SubscriberIndex<>();

    /** The resolving subscribers whose placeholders use an entry. */
    private final SubscriberIndex<EntryName, ConfigSubscriberState> byUse = new SubscriberIndex<>();

    private final Set<ConfigSubscriberState> all = ConcurrentHashMap.newKeySet();

    private final List<RejectionListener> rejections = new CopyOnWriteArrayList<>();

    /** Learns of each version that a subscriber of this member rejects. It must not block. */
    public interface RejectionListener {
        /** The instance is named by {@code who}: its id, or its address if it has none. */
        void rejected(
                EntryName name, long version, CanaryCandidate instance, String principal, String who, String failure);
    }

    public void onRejection(RejectionListener listener) {
        rejections.add(listener);
    }

    /** Records that a subscriber has applied or rejected a version. */
    void acknowledged(ConfigSubscriberState subscriber, ConfigAck ack, long atMs) {
        EntryName name = EntryName.of(subscriber.namespace(), ack.getKey());
        if (subscriber.knownVersion(name) == null) {
            return;
        }
        String failure = subscriber.visibleFailure(ack.getFailure());
        Map<EntryName, Long> blamed = subscriber.acknowledged(ack, failure, atMs);
        if (!failure.equals(Receipts.NEEDS_RESTART)) {
            rejected(subscriber, blamed, failure);
        }
    }

    /** Reports a failure, in the form that others may see, for each version to which it is attributed. */
    void rejected(ConfigSubscriberState subscriber, Map<EntryName, Long> versions, String failure) {
        ConfigInstance instance = subscriber.description();
        String who = instance.getId().isEmpty() ? instance.getAddress() : instance.getId();
        versions.forEach((name, version) -> rejections.forEach(listener ->
                listener.rejected(name, version, subscriber.instance(), subscriber.principal(), who, failure)));
    }

    /** Starts or stops to queue the changes of a used entry for a subscriber. */
    void use(ConfigSubscriberState subscriber, EntryName name, boolean uses) {
        if (uses) {
            byUse.subscribe(name, subscriber);
        } else {
            byUse.unsubscribe(name, subscriber);
        }
    }

    /** Wakes the resolving subscribers that lacked a permission, if permissions have changed since. */
    public void retryDenied(AccessTable permissions) {
        all.forEach(subscriber -> subscriber.retryIfDenied(permissions));
    }

    void add(ConfigSubscriberState subscriber) {
        all.add(subscriber);
        subscriber.entries().forEach(name -> byEntry.subscribe(name, subscriber));
        subscriber.groups().forEach(name -> byGroup.subscribe(name, subscriber));
    }

    void remove(ConfigSubscriberState subscriber) {
        all.remove(subscriber);
        subscriber.entries().forEach(name -> byEntry.unsubscribe(name, subscriber));
        subscriber.groups().forEach(name -> byGroup.unsubscribe(name, subscriber));
        UsedEntries used = subscriber.used();
        if (used != null) {
            used.names().forEach(name -> byUse.unsubscribe(name, subscriber));
        }
    }

    @Override
    public void changed(long revision, List<EntryState> states) {
        if (all.isEmpty()) {
            return;
        }
        if (states.size() == 1) {
            // In the common case of one changed entry, all subscribers share the list.
            subscribers(states.get(0).name()).forEach(subscriber -> subscriber.offer(revision, states));
            return;
        }
        Map<ConfigSubscriberState, List<EntryState>> wanted = new HashMap<>();
        for (EntryState state : states) {
            subscribers(state.name())
                    .forEach(subscriber -> wanted.computeIfAbsent(subscriber, key -> new ArrayList<>())
                            .add(state));
        }
        wanted.forEach((subscriber, some) -> subscriber.offer(revision, some));
    }

    @Override
    public void reloaded(long revision) {
        all.forEach(ConfigSubscriberState::markLagged);
    }

    /** The subscribers of an entry, including those that use it through a placeholder. */
    private Set<ConfigSubscriberState> subscribers(EntryName name) {
        Set<ConfigSubscriberState> entry = byEntry.subscribers(name);
        Set<ConfigSubscriberState> group = byGroup.subscribers(name.wholeGroup());
        Set<ConfigSubscriberState> namespace = byGroup.subscribers(new EntryName(name.namespace(), "", ""));
        Set<ConfigSubscriberState> using = byUse.subscribers(name);
        if (group.isEmpty() && namespace.isEmpty() && using.isEmpty()) {
            return entry;
        }
        Set<ConfigSubscriberState> union = new HashSet<>(entry);
        union.addAll(group);
        union.addAll(namespace);
        union.addAll(using);
        return union;
    }

    /** All subscribers of this member. */
    Stream<ConfigSubscriberState> stream() {
        return all.stream();
    }

    /** The rollout status of an entry for this member's subscribers. */
    List<ConfigReceipt> rolloutStatus(EntryName name, ConfigView view, InstanceHealth health, String member) {
        Set<ConfigSubscriberState> using = byUse.subscribers(name);
        List<ConfigReceipt> rolloutStatus = new ArrayList<>();
        // An instance can use an entry through the placeholders of several subscriptions, and gets one row for them.
        Map<List<Object>, ConfigReceipt> ofUsers = new HashMap<>();
        Set<ConfigSubscriberState> indexed = subscribers(name);
        // Any resolving subscriber may still run a delivery that used the entry.
        Set<ConfigSubscriberState> candidates = new HashSet<>(indexed);
        all.stream()
                .filter(other -> other.used() != null && other.namespace().equals(name.namespace()))
                .forEach(candidates::add);
        for (ConfigSubscriberState subscriber : candidates) {
            ConfigReceipt status = subscriber.instance().id().isEmpty()
                    ? null
                    : subscriber
                            .rolloutStatus(name, view)
                            .map(row -> row.setMember(member)
                                    .setHealth(health.of(subscriber))
                                    .build())
                            .orElse(null);
            if (status != null && (using.contains(subscriber) || !indexed.contains(subscriber))) {
                ofUsers.merge(
                        List.of(subscriber.principal(), status.getInstance()), status, BinaryOperator.maxBy(WORSE));
            } else if (status != null) {
                rolloutStatus.add(status);
            }
        }
        rolloutStatus.addAll(ofUsers.values());
        return rolloutStatus;
    }

    /** This member's subscriptions that have an instance id and get any of some entries, each with its worst status among those. */
    List<ReleaseSubscriber> subscribersOf(List<EntryState> entries, ConfigView view, InstanceHealth health) {
        Map<ConfigSubscriberState, ConfigReceipt> worst = new HashMap<>();
        Map<ConfigSubscriberState, BitSet> received = new HashMap<>();
        for (int i = 0; i < entries.size(); i++) {
            EntryName name = entries.get(i).name();
            for (ConfigSubscriberState subscriber : subscribers(name)) {
                // The subscription of a group leaves out the secrets that its caller may not reveal.
                boolean hidden = entries.get(i).record().getSecret() && !subscriber.allows(Secrets.permission(name));
                // Nothing would tell whether a version works for such a subscriber.
                boolean unjudged =
                        subscriber.onlyReceives() && health.of(subscriber) == ConfigHealth.CONFIG_HEALTH_UNSPECIFIED;
                ConfigReceipt.Builder status =
                        hidden || unjudged || subscriber.instance().id().isEmpty()
                                ? null
                                : subscriber.rolloutStatus(name, view).orElse(null);
                if (status != null) {
                    worst.merge(
                            subscriber, status.build(), (before, next) -> HealthGate.isRunning(before) ? next : before);
                    received.computeIfAbsent(subscriber, _ -> new BitSet()).set(i);
                }
            }
        }
        List<ReleaseSubscriber> found = new ArrayList<>();
        worst.forEach((subscriber, status) -> found.add(ReleaseSubscriber.newBuilder()
                .setStatus(status.toBuilder()
                        .setInstance(ConfigInstance.newBuilder()
                                .setId(subscriber.instance().id()))
                        .setHealth(health.of(subscriber)))
                .setEntries(ByteString.copyFrom(
                        Objects.requireNonNull(received.get(subscriber)).toByteArray()))
                .build()));
        return found;
    }

    /** Records an acknowledgement for the principal's subscribers with an instance id, and returns whether there are any. */
    boolean acknowledge(String principal, ConfigAcknowledgeRequest request, long atMs) {
        EntryName name = EntryName.of(request.getNamespace(), request.getAck().getKey());
        List<ConfigSubscriberState> own = subscribers(name).stream()
                .filter(subscriber -> subscriber.instance().id().equals(request.getInstanceId())
                        && subscriber.principal().equals(principal)
                        && subscriber.mayAcknowledge(name))
                .toList();
        own.forEach(subscriber -> acknowledged(subscriber, request.getAck(), atMs));
        return !own.isEmpty();
    }

    /** Reports the number of subscribers, and how many of their entries were applied or failed. */
    public void measure(MetricsCollector metrics) {
        long running = 0;
        long failed = 0;
        for (ConfigSubscriberState subscriber : all) {
            running += subscriber.countAcks(false);
            failed += subscriber.countAcks(true);
        }
        String help = "Number of subscribed entries on this member, by the result that the subscriber last"
                + " acknowledged.";
        metrics.gauge(
                        "store_config_subscribers",
                        "Number of configuration subscribers connected to this member.",
                        all.size())
                .gauge("store_config_receipts", help, running, "result", "running")
                .gauge("store_config_receipts", help, failed, "result", "failed");
    }

    /** The time that this member may need to reach all its subscribers: 0.2 ms for each, in steps of 10 ms. */
    int ackDelayMillis() {
        return Math.min(1_000, all.size() / 50 * 10);
    }

    /** Closes all streams when the node stops. */
    public void stop() {
        all.forEach(ConfigSubscriberState::stop);
    }
}
