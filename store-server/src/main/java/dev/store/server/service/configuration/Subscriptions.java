package dev.store.server.service.configuration;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigReceipt;
import dev.store.server.core.metrics.MetricsCollector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Indexes this member's subscribers by entry and group. The feed thread only queues changes; other threads deliver
 * them.
 */
final class Subscriptions implements ConfigView.Listener {
    private final Map<EntryName, Set<Subscriber>> byEntry = new ConcurrentHashMap<>();
    /** Keyed by namespace and group, with an empty name. For a whole namespace, the group is empty too. */
    private final Map<EntryName, Set<Subscriber>> byGroup = new ConcurrentHashMap<>();

    private final Set<Subscriber> all = ConcurrentHashMap.newKeySet();
    private final int most;

    Subscriptions() {
        this(Limits.CONFIG_SUBSCRIPTIONS_PER_MEMBER);
    }

    Subscriptions(int most) {
        this.most = most;
    }

    /** Adds a subscriber. Fails with {@code OVERLOADED} if there are too many. */
    void add(Subscriber subscriber) {
        if (all.size() >= most) {
            throw new StoreException(
                    ErrorCode.OVERLOADED, "subscriptions: " + most + " (expected: fewer on this member)");
        }
        all.add(subscriber);
        subscriber.entries().forEach(name -> join(byEntry, name, subscriber));
        subscriber.groups().forEach(name -> join(byGroup, name, subscriber));
    }

    void remove(Subscriber subscriber) {
        all.remove(subscriber);
        subscriber.entries().forEach(name -> leave(byEntry, name, subscriber));
        subscriber.groups().forEach(name -> leave(byGroup, name, subscriber));
    }

    private static void join(Map<EntryName, Set<Subscriber>> index, EntryName name, Subscriber subscriber) {
        index.compute(name, (key, present) -> {
            Set<Subscriber> set = present == null ? ConcurrentHashMap.newKeySet() : present;
            set.add(subscriber);
            return set;
        });
    }

    private static void leave(Map<EntryName, Set<Subscriber>> index, EntryName name, Subscriber subscriber) {
        index.computeIfPresent(name, (key, present) -> {
            present.remove(subscriber);
            return present.isEmpty() ? null : present;
        });
    }

    @Override
    public void changed(long revision, List<EntryState> states) {
        if (all.isEmpty()) {
            return;
        }
        if (states.size() == 1) {
            // In the common case of one changed entry, all subscribers share the list.
            followers(states.get(0).name()).forEach(subscriber -> subscriber.offer(revision, states));
            return;
        }
        Map<Subscriber, List<EntryState>> wanted = new HashMap<>();
        for (EntryState state : states) {
            followers(state.name()).forEach(subscriber -> wanted.computeIfAbsent(subscriber, key -> new ArrayList<>())
                    .add(state));
        }
        wanted.forEach((subscriber, some) -> subscriber.offer(revision, some));
    }

    @Override
    public void reloaded(long revision) {
        all.forEach(Subscriber::jumped);
    }

    private Set<Subscriber> followers(EntryName name) {
        Set<Subscriber> entry = byEntry.getOrDefault(name, Set.of());
        Set<Subscriber> group = byGroup.getOrDefault(name.wholeGroup(), Set.of());
        Set<Subscriber> namespace = byGroup.getOrDefault(new EntryName(name.namespace(), "", ""), Set.of());
        if (group.isEmpty() && namespace.isEmpty()) {
            return entry;
        }
        Set<Subscriber> union = new HashSet<>(entry);
        union.addAll(group);
        union.addAll(namespace);
        return union;
    }

    /** The rollout status of an entry for this member's subscribers. */
    List<ConfigReceipt> receipts(EntryName name, @Nullable EntryState state, String member) {
        List<ConfigReceipt> receipts = new ArrayList<>();
        for (Subscriber subscriber : followers(name)) {
            if (!subscriber.instance().id().isEmpty()) {
                EntryVersion meant = state == null ? null : state.meantFor(subscriber.instance());
                receipts.add(subscriber.receipt(name).toBuilder()
                        .setMember(member)
                        .setMeantVersion(meant == null || meant.deleted() ? 0 : meant.number())
                        .build());
            }
        }
        return receipts;
    }

    /** Reports the number of subscribers, and how many of their entries were applied or failed. */
    void measure(MetricsCollector figures) {
        long running = 0;
        long failed = 0;
        for (Subscriber subscriber : all) {
            running += subscriber.receipts(false);
            failed += subscriber.receipts(true);
        }
        String help = "Number of subscribed entries on this member, by the result that the subscriber last"
                + " acknowledged.";
        figures.gauge(
                        "store_config_subscribers",
                        "Number of configuration subscribers connected to this member.",
                        all.size())
                .gauge("store_config_receipts", help, running, "result", "running")
                .gauge("store_config_receipts", help, failed, "result", "failed");
    }

    int size() {
        return all.size();
    }

    /** Closes all streams when the node stops. */
    void stop() {
        all.forEach(Subscriber::stop);
    }
}
