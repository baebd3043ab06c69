package dev.store.server.regions;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.store.api.client.Calls;
import dev.store.api.client.StoreClient;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.MemberRole;
import dev.store.raft.NamedThreads;
import dev.store.raft.ReplicaInfo;
import dev.store.server.discovery.regions.CopyProgress;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.discovery.regions.ImportId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's job that keeps one {@link ImportSession} running for each part of each import, and a {@link LinkExchange} for each link. It has its own threads, which start with the
 * first link, so neither a dead link nor a large copy delays anything else. One run is active at a time, and only it uses the maps.
 */
final class Imports implements AutoCloseable {

    static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(Imports.class);
    private static final long RESTART_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int RUNS_PER_TICK = 4;

    /** A session is replaced when any of this changes. */
    private record Key(
            ImportId id,
            ImportId.Part part,
            long settingsRevision,
            SourceClients.Source source,
            long term,
            boolean exposesSecrets) {}

    private record Running(ImportSession session, long startedNanos) {}

    private final RegionContext context;
    private final SourceClients sources;
    private final ExecutorService threads = Executors.newCachedThreadPool(new NamedThreads("store-regions"));
    private final AtomicBoolean running = new AtomicBoolean();
    private final Map<Key, Running> sessions = new ConcurrentHashMap<>();
    private final Map<SourceClients.Source, StoreClient> clients = new ConcurrentHashMap<>();
    private final Map<SourceClients.Source, LinkExchange> exchanges = new ConcurrentHashMap<>();
    private long runs;

    /** The state of the imports when their leftovers were last deleted; null if a new leader has not looked yet. */
    private volatile @Nullable Object swept;

    Imports(RegionContext context, SourceClients sources) {
        this.context = context;
        this.sources = sources;
    }

    /** Runs on the timer. */
    void tick() {
        ReplicaInfo info = context.server().replica().info();
        boolean leads = info.role() == MemberRole.MEMBER_ROLE_LEADER
                && info.ready()
                && context.server().records().reached() >= 0;
        Object state = leads ? List.of(info.term(), Map.copyOf(context.regions().imports())) : null;
        boolean idle = sessions.isEmpty() && exchanges.isEmpty() && clients.isEmpty() && Objects.equals(state, swept);
        if ((!idle || (leads && !context.regions().links().isEmpty()))
                && !threads.isShutdown()
                && running.compareAndSet(false, true)) {
            threads.execute(() -> {
                try {
                    Map<String, SourceClients.Source> links = leads
                            ? Map.copyOf(Maps.transformValues(
                                    context.regions().links(), link -> sources.source(link.value())))
                            : Map.of();
                    run(wanted(links, info.term()), Set.copyOf(links.values()));
                    sweep(state);
                } catch (RuntimeException e) {
                    LOG.debug("could not update the imports yet", e);
                } finally {
                    running.set(false);
                }
            });
        }
    }

    private Set<Key> wanted(Map<String, SourceClients.Source> links, long term) {
        boolean open = context.server().authorizer().table().mode() != AccessMode.ACCESS_MODE_ENFORCE;
        Set<Key> wanted = new HashSet<>();

        context.regions().imports().forEach((id, settings) -> {
            SourceClients.Source link = links.get(id.region());
            for (ImportId.Part part : ImportId.Part.values()) {
                boolean paused =
                        part == ImportId.Part.CONFIGURATION && settings.value().getPaused();
                if (link != null && !paused && part.isIn(settings.value().getSelection())) {
                    wanted.add(new Key(
                            id,
                            part,
                            settings.revision(),
                            link,
                            term,
                            open
                                    && part == ImportId.Part.CONFIGURATION
                                    && settings.value().getSelection().getSecretGroupsCount() > 0));
                }
            }
        });
        return wanted;
    }

    /** Why the last exchange with each region failed. Only the leader knows. */
    Map<String, StoreException> exchangeFailures() {
        Map<String, StoreException> failures = new HashMap<>();
        exchanges.forEach(
                (source, exchange) -> failures.computeIfAbsent(source.link().getRegion(), _ -> exchange.failure()));
        return failures;
    }

    private void run(Set<Key> wanted, Set<SourceClients.Source> links) {
        Set<Key> known = Set.copyOf(sessions.keySet());
        long now = System.nanoTime();
        sessions.forEach((key, old) -> {
            if (!wanted.contains(key) || (old.session.hasEnded() && now - old.startedNanos > RESTART_NANOS)) {
                old.session.close();
                sessions.remove(key);
            }
        });
        Set.copyOf(Sets.difference(exchanges.keySet(), links))
                .forEach(link -> Objects.requireNonNull(exchanges.remove(link)).close());
        Set.copyOf(Sets.difference(clients.keySet(), links))
                .forEach(link -> Objects.requireNonNull(clients.remove(link)).close());
        // A member that has lost the leadership knows nothing of later proofs.
        context.progress()
                .retain((id, part) -> !wanted.isEmpty()
                        && part.isIn(context.regions().imported(id).value().getSelection()));
        Sets.difference(wanted, sessions.keySet())
                .immutableCopy()
                .forEach(key -> start(key, !known.contains(key), now));
        for (SourceClients.Source link : links) {
            exchanges
                    .computeIfAbsent(link, _ -> new LinkExchange(context, link.link(), () -> sources.open(link)))
                    .tick();
        }
        if (++runs % RUNS_PER_TICK == 0) {
            sessions.values().forEach(one -> one.session.tick());
        }
    }

    /** @param changed whether the settings or the leader are new, so that an earlier error says nothing */
    private void start(Key key, boolean changed, long now) {
        ImportFence fence = new ImportFence(context.server(), context.regions(), key.id, key.part);
        CopyProgress.Tracker progress = context.progress().track(key.id, key.part, fence.selection());
        if (key.exposesSecrets) {
            progress.failed(
                    "the import has secrets, but this cluster no longer enforces access control; enforce it, or detach those groups");
            return;
        }
        try {
            Calls source = clients.computeIfAbsent(key.source, sources::open).calls();
            if (changed) {
                progress.failed("");
            }
            ImportSession session =
                    new ImportSession(key.source.link(), source, context.part(key.part), fence, progress, threads);
            sessions.put(key, new Running(session, now));
            threads.execute(session::start);
        } catch (StoreException e) {
            progress.failed(String.valueOf(e.getMessage()));
            if (progress.isOverdue() && !fence.sync().getStale()) {
                // No session records this, and failover goes by the record. The next run repeats a write that fails.
                var _ = context.server()
                        .records()
                        .commit(fence.command()
                                .put(
                                        key.id.syncKey(key.part),
                                        fence.sync().toBuilder().setStale(true).build())
                                .build());
            }
        }
    }

    /** A failed deletion leaves the state unswept, so the next run repeats it. */
    private void sweep(@Nullable Object state) {
        if (state != null && !state.equals(swept)) {
            context.parts()
                    .values()
                    .forEach(part -> part.deleteLeftovers(context.server().records()));
        }
        swept = state;
    }

    @Override
    public void close() {
        sessions.values().forEach(one -> one.session.close());
        threads.shutdownNow();
        clients.values().forEach(StoreClient::close);
        exchanges.values().forEach(LinkExchange::close);
    }
}
