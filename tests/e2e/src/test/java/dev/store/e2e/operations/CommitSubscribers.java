package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigName;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.error.StoreException;
import dev.store.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscribers of one namespace, which check that each of their states is exactly one {@link MarkedCommit}. The instances follow all
 * entries, and every second one resolves placeholders. An observer without an id follows only an entry that changes through its placeholders.
 */
final class CommitSubscribers {
    static final List<String> INSTANCES = List.of("pay/a/1", "pay/b/1", "pay/c/1", "pay/d/1", "web/a/1", "web/b/1");

    /** The instances and the observer. */
    static final int COUNT = INSTANCES.size() + 1;

    /**
     * A commit that is being released.
     *
     * @param rejecting the instances that reject it
     * @param beforeResponse runs in each instance that receives it, before the instance accepts or rejects it
     * @param onArrival gets the id of each subscriber that receives it, and its version of {@link MarkedCommit#APP}, or 0 for the observer
     */
    record Candidate(
            MarkedCommit commit, Set<String> rejecting, Runnable beforeResponse, BiConsumer<String, Long> onArrival) {}

    private final StoreClient client;
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /** The commits that a subscriber may have now. */
    private final Set<MarkedCommit> permitted = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Candidate candidate;

    /** Spreads the subscriptions over the clients. They end when the clients are closed. */
    CommitSubscribers(List<StoreClient> clients, MarkedCommit first) {
        client = clients.getFirst();
        permitted.add(first);
        for (int i = 0; i < COUNT; i++) {
            StoreClient own = clients.get(i % clients.size());
            boolean observes = i == INSTANCES.size();
            Subscriber subscriber = new Subscriber(observes ? "" : INSTANCES.get(i), i % 2 == 0);
            ConfigPlan plan = observes ? own.config().follow().entry(MarkedCommit.SITE) : allEntries(own);
            var _ = (subscriber.resolves ? plan.resolved() : plan)
                    .as(Identity.of(subscriber.id))
                    .start(subscriber);
            subscribers.add(subscriber);
        }
        awaitOnly(first);
    }

    private static ConfigPlan allEntries(StoreClient client) {
        return client.config()
                .follow()
                .group("pay")
                .group("web")
                .group("shared")
                .group("vault");
    }

    void expect(Candidate next) {
        permit(next.commit());
        candidate = next;
    }

    void permit(MarkedCommit commit) {
        permitted.add(commit);
    }

    /** Requires that a commit is the newest one, and waits until all subscribers have it. After that, they may get no other. */
    void awaitOnly(MarkedCommit commit) {
        try (LiveConfig fresh = allEntries(client).as(Identity.of("")).open()) {
            fresh.ready().join();
            Map<String, String> newest = new TreeMap<>();
            fresh.snapshot().forEach((name, version) -> newest.put(name.toString(), version.text()));
            assertThat(newest).as("the newest versions").isEqualTo(commit.entries());
        }
        for (Subscriber subscriber : subscribers) {
            Await.until(
                    Duration.ofMinutes(1),
                    "'" + subscriber.id + "' to have commit " + commit.number(),
                    () -> commit.equals(subscriber.current) || !violations.isEmpty());
        }
        candidate = null;
        permitted.retainAll(Set.of(commit));
        assertThat(violations).isEmpty();
    }

    /** One subscription. Only its listener thread uses the plain fields. */
    private final class Subscriber implements ConfigListener {
        final String id;
        final boolean resolves;
        final Map<String, String> entries = new TreeMap<>();
        long appVersion;
        volatile @Nullable MarkedCommit current;

        Subscriber(String id, boolean resolves) {
            this.id = id;
            this.resolves = resolves;
        }

        @Override
        public void onChange(ConfigChange change) {
            String name = change.name().toString();
            entries.compute(
                    name,
                    (_, _) ->
                            change.version().deleted() ? null : change.version().text());
            Candidate next = candidate;
            if (name.equals(MarkedCommit.APP)) {
                appVersion = change.version().number();
                if (next != null
                        && change.version().text().equals(view(next.commit()).get(name))) {
                    next.beforeResponse().run();
                    if (next.rejecting().contains(id)) {
                        throw new IllegalStateException(
                                "cannot use " + change.version().text());
                    }
                }
            }
        }

        @Override
        public void onBatchComplete() {
            MarkedCommit found = permitted.stream()
                    .filter(commit -> view(commit).equals(entries))
                    .findFirst()
                    .orElse(null);
            Candidate next = candidate;
            if (found == null) {
                violations.add("'" + id + "' has a state of no current commit: " + entries);
            } else if (next != null && found.equals(next.commit())) {
                next.onArrival().accept(id, appVersion);
            }
            current = found;
        }

        @Override
        public void onUnresolved(ConfigName name, StoreException cause) {
            violations.add("'" + id + "' cannot resolve " + name + ": " + cause);
        }

        @Override
        public void onClosed(@Nullable StoreException cause) {
            violations.add("the subscription of '" + id + "' has closed: " + cause);
        }

        private Map<String, String> view(MarkedCommit commit) {
            Map<String, String> all = resolves ? commit.resolved() : commit.entries();
            return id.isEmpty() ? Map.of(MarkedCommit.SITE, all.get(MarkedCommit.SITE)) : all;
        }
    }
}
