package dev.store.server.regions;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.GroupHome;
import dev.store.api.v1.RegionExchangeRequest;
import dev.store.api.v1.RegionExchangeResponse;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionsGrpc;
import dev.store.server.discovery.regions.GroupHomes;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Calls {@code Regions.Exchange} over one link while this member leads. It does so whether or not anything is imported, because a former
 * home may learn of a detach in either direction. One call is in flight at a time. It has a connection of its own, because it would time out behind a large copy on a slow network.
 */
final class LinkExchange implements AutoCloseable {
    private static final long PERIOD_NANOS = Duration.ofSeconds(2).toNanos();

    /** The source audits each denial. */
    private static final long DENIED_PERIOD_NANOS = Duration.ofSeconds(30).toNanos();

    private final RegionContext context;
    private final RegionLink link;
    private final Supplier<StoreClient> connect;

    // Guarded by this.
    private CompletableFuture<?> call = CompletableFuture.completedFuture(true);
    private @Nullable StoreClient source;
    private @Nullable Set<GroupHome> sent;
    private long sentNanos;

    private volatile @Nullable StoreException failure;

    LinkExchange(RegionContext context, RegionLink link, Supplier<StoreClient> connect) {
        this.context = context;
        this.connect = connect;
        this.link = link;
    }

    /** Why the last call failed; null if it did not. */
    @Nullable
    StoreException failure() {
        return failure;
    }

    /** Starts a call if the period has passed, or a home has changed. */
    synchronized void tick() {
        Set<GroupHome> homes = context.regions().moved().stream()
                .filter(home -> GroupHomes.names(home, link.getRegion()))
                .collect(Collectors.toSet());
        StoreException last = failure;
        long period = last != null && last.code() == ErrorCode.PERMISSION_DENIED ? DENIED_PERIOD_NANOS : PERIOD_NANOS;
        if (call.isDone() && (!homes.equals(sent) || System.nanoTime() - sentNanos > period)) {
            sent = homes;
            sentNanos = System.nanoTime();
            call = CompletableFuture.completedFuture(homes)
                    .thenCompose(_ -> source().calls()
                            .repeatable(
                                    RegionsGrpc.getExchangeMethod(), request(homes), RegionExchangeResponse::getHeader))
                    .thenCompose(this::merge)
                    .whenComplete((_, error) -> failure = error == null ? null : GrpcErrors.fromGrpc(error));
        }
    }

    private StoreClient source() {
        source = Objects.requireNonNullElseGet(source, connect);
        return source;
    }

    @Override
    public synchronized void close() {
        if (source != null) {
            source.close();
        }
    }

    private RegionExchangeRequest request(Set<GroupHome> homes) {
        return RegionExchangeRequest.newBuilder()
                .setRegion(context.regions().own())
                .setHistory(context.history())
                .setSource(link.getRegion())
                .addAllImports(context.imports().stream()
                        .filter(one -> one.getRegion().equals(link.getRegion()))
                        .toList())
                .addAllHomes(homes)
                .build();
    }

    private CompletableFuture<Void> merge(RegionExchangeResponse response) {
        if (!response.getHistory().equals(link.getHistory())) {
            throw RegionContext.otherHistory(link.getRegion());
        }
        return new HomeRecords(context).merge(HomeRecords.JOB, HomeRecords.validated(response.getHomesList()));
    }
}
