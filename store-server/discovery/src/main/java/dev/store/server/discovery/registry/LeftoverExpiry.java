package dev.store.server.discovery.registry;

import com.google.common.collect.Lists;
import dev.store.api.v1.MemberRole;
import dev.store.raft.Caller;
import dev.store.raft.ReplicaInfo;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.Records;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Deletes one kind of {@link Leftover} after a day. Their number is limited as well, because names can change quickly. Above
 * the limit, the namespace that has the most loses its oldest, so one team's turnover does not shorten the retention of another's.
 *
 * <p>Every member times them with a monotonic clock, and the leader deletes them. Only a restart therefore delays an expiry, and no
 * wrong wall clock causes one. One thread calls {@link #run}.
 */
public final class LeftoverExpiry {
    static final Duration RETENTION = Duration.ofHours(24);

    private static final int SERVICES_PER_512_MIB = 1_000;
    private static final int OVERRIDES_PER_512_MIB = 5_000;
    private static final int NODES = 1_000;
    private static final int PER_COMMAND = 50;
    private static final int MAX_COMMANDS = 400;
    private static final Caller JOB = Caller.job("instances");

    private final Supplier<List<Leftover>> leftovers;
    private final long maxKept;
    private Map<Leftover, Long> seenNanos = Map.of();

    LeftoverExpiry(Supplier<List<Leftover>> leftovers, long maxKept) {
        this.leftovers = leftovers;
        this.maxKept = maxKept;
    }

    /** The jobs for all kinds. */
    public static List<LeftoverExpiry> of(ServiceView view) {
        long scale = Math.max(1, Math.round(Runtime.getRuntime().maxMemory() / (double) (512 << 20)));
        return List.of(
                new LeftoverExpiry(() -> Leftover.services(view), scale * SERVICES_PER_512_MIB),
                new LeftoverExpiry(() -> Leftover.nodes(view), NODES),
                new LeftoverExpiry(() -> Leftover.overrides(view), scale * OVERRIDES_PER_512_MIB));
    }

    public CompletableFuture<?> run(ReplicaInfo member, Records records, long nowNanos) {
        List<List<Leftover>> due = due(nowNanos);
        boolean leads = member.role() == MemberRole.MEMBER_ROLE_LEADER && member.ready();
        return CompletableFuture.allOf(due.stream()
                .limit(leads ? MAX_COMMANDS : 0)
                .map(batch -> {
                    RecordCommand command = RecordCommand.by(JOB.in(batch.get(0).namespace()));
                    batch.forEach(leftover -> leftover.delete(command));
                    // If one of them is used again, the next run deletes the others.
                    return records.commitAndAwaitViews(command.build());
                })
                .toArray(CompletableFuture<?>[]::new));
    }

    /** The leftovers to delete now, in batches that each belong to one namespace. */
    List<List<Leftover>> due(long nowNanos) {
        Map<Leftover, Long> seen = new HashMap<>();
        Map<String, List<Leftover>> byNamespace = new HashMap<>();
        for (Leftover leftover : leftovers.get()) {
            seen.put(leftover, seenNanos.getOrDefault(leftover, nowNanos));
            byNamespace
                    .computeIfAbsent(leftover.namespace(), name -> new ArrayList<>())
                    .add(leftover);
        }
        seenNanos = seen;
        List<List<Leftover>> namespaces = new ArrayList<>(byNamespace.values());
        namespaces.forEach(own ->
                own.sort(Comparator.<Leftover>comparingLong(one -> seen.getOrDefault(one, nowNanos) - nowNanos)
                        .thenComparingLong(Leftover::revision)));
        namespaces.sort(Comparator.<List<Leftover>>comparingInt(List::size)
                .thenComparingLong(own -> own.get(0).revision()));
        List<List<Leftover>> due = new ArrayList<>();
        long room = maxKept;
        for (int i = 0; i < namespaces.size(); i++) {
            List<Leftover> own = namespaces.get(i);
            long recent = own.stream()
                    .filter(one -> nowNanos - seen.getOrDefault(one, nowNanos) < RETENTION.toNanos())
                    .count();
            int kept = (int) Math.min(recent, room / (namespaces.size() - i));
            room -= kept;
            due.addAll(Lists.partition(own.subList(0, own.size() - kept), PER_COMMAND));
        }
        return due;
    }
}
