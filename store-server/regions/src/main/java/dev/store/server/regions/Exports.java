package dev.store.server.regions;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.RegionDescribeRequest;
import dev.store.api.v1.RegionDescribeResponse;
import dev.store.api.v1.RegionExportRequest;
import dev.store.api.v1.RegionExportResponse;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.read.ReadPool;
import dev.store.server.regions.copy.CopiedData;
import dev.store.server.regions.copy.WentBack;
import io.grpc.Context;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves the calls of other clusters. It reads only after a majority has confirmed this member, so it never looks empty or old. */
final class Exports {

    /** How long a response waits for a change. An idle copy is confirmed this often. */
    private static final long WAIT_NANOS = Duration.ofSeconds(2).toNanos();

    /** The changes of this time share a response. */
    private static final long POLL_MILLIS = 40;

    static final int KNOWN_PER_REQUEST = 4_000;

    private static final int STREAM_BYTES = 100_000;
    private static final int ITEM_BYTES = 150;
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private final RegionContext context;
    private final ReadPool pool;
    private final Set<Export> open = ConcurrentHashMap.newKeySet();

    Exports(RegionContext context, ReadPool pool) {
        this.context = context;
        this.pool = pool;
    }

    /** A role must cover the whole selection. A part that it silently left out would look like a deletion. */
    static <Q> MethodPermission<Q> permission(Function<Q, RegionSelection> selection) {
        return MethodPermission.reads((permissions, caller, request) -> {
            Selections.toRead(caller.namespace(), selection.apply(request)).forEach(permissions::require);
            permissions.requireAny();
        });
    }

    CompletableFuture<RegionDescribeResponse> describe(Caller caller, RegionDescribeRequest request) {
        RegionSelection selection = Selections.validated(request.getSelection());
        if (request.getCheckOnly()) {
            return context.fresh()
                    .thenApply(revision -> RegionDescribeResponse.newBuilder()
                            .setHeader(context.server().headers().at(revision))
                            .build());
        }
        return context.fresh()
                .thenCompose(revision -> pool.submit(() -> {
                    requireOwn(caller.namespace(), selection);
                    RegionDescribeResponse.Builder response = RegionDescribeResponse.newBuilder()
                            .setHeader(context.server().headers().at(revision))
                            .setRegion(context.regions().own())
                            .setHistory(context.history());
                    context.parts()
                            .forEach((part, data) -> data.describe(caller.namespace(), part.of(selection), response));
                    return response.build();
                }));
    }

    /** A copy is never exported, so no group can travel in a circle. */
    private void requireOwn(String namespace, RegionSelection selection) {
        for (String group : selection.getGroupsList()) {
            context.regions().home(namespace, group).ifPresent(home -> {
                throw RegionContext.failed("group " + group + " is itself a copy in region "
                        + context.regions().own() + "; its home is region " + home
                        + ". An import stops until it detaches that group");
            });
        }
    }

    /** The handler of the current call. */
    ServiceMethods.UnaryHandler<RegionExportRequest, RegionExportResponse> open() {
        return new Export(Context.current())::respond;
    }

    /** One stream. It has one request in flight at a time. */
    private final class Export {
        private final Context call;
        private @Nullable RegionExportRequest scope;
        private CopiedData.@Nullable Exporter exporter;
        private boolean inRound;
        private boolean first = true;
        private volatile int items;

        Export(Context call) {
            this.call = call;
        }

        CompletableFuture<RegionExportResponse> respond(Caller caller, RegionExportRequest request) {
            Requests.between("known", request.getKnownCount(), 0, KNOWN_PER_REQUEST);
            Requests.between("releases", request.getReleasesCount(), 0, Limits.CONFIG_STAGED_RELEASES);
            CopiedData.Exporter data = exporter(caller, request);
            long deadline = System.nanoTime() + WAIT_NANOS;
            return context.fresh().thenCompose(revision -> {
                requireSource(request, revision);
                RegionExportResponse.Builder response = RegionExportResponse.newBuilder()
                        .setHeader(context.server().headers().at(revision));
                return poll(data, request, response, deadline);
            });
        }

        private CopiedData.Exporter exporter(Caller caller, RegionExportRequest request) {
            RegionExportRequest wanted = request.toBuilder()
                    .clearKnown()
                    .clearMoreKnown()
                    .clearSeenRevision()
                    .clearReleases()
                    .build();
            if (exporter == null) {
                RegionSelection selection = Selections.validated(request.getSelection());
                boolean services = ImportId.Part.SERVICES.isIn(selection);
                if (services == ImportId.Part.CONFIGURATION.isIn(selection)) {
                    throw Requests.invalid("selection: both or neither of services and groups (expected: one of them)");
                }
                // Only an authorized stream takes room, and counts against its namespace.
                Runnable release = context.server().quotas().watch(caller.namespace());
                open.add(this);
                call.addListener(
                        ended -> {
                            open.remove(this);
                            release.run();
                        },
                        Runnable::run);
                scope = wanted;
                exporter = context.part(services ? ImportId.Part.SERVICES : ImportId.Part.CONFIGURATION)
                        .exporter(caller, selection);
            } else if (!wanted.equals(scope) || (!first && request.getKnownCount() > 0)) {
                throw Requests.invalid(
                        "request: differs from the first one (expected: the same selection, and no later known)");
            }
            long bytes = open.stream()
                    .mapToLong(one -> STREAM_BYTES + (long) ITEM_BYTES * one.items)
                    .sum();
            if (first && bytes > MAX_BYTES) {
                throw new StoreException(ErrorCode.OVERLOADED, "this member has no memory for another export");
            }
            return exporter;
        }

        private void requireSource(RegionExportRequest request, long revision) {
            if (!request.getRegion().equals(context.regions().own())) {
                throw RegionContext.failed("the link's endpoints lead to a member whose cluster.region is \""
                        + context.regions().own() + "\"");
            }
            if (!request.getHistory().equals(context.history())) {
                throw RegionContext.otherHistory(context.regions().own());
            }
            if (request.getSeenRevision() > revision) {
                throw WentBack.error(context.regions().own());
            }
        }

        private CompletableFuture<RegionExportResponse> poll(
                CopiedData.Exporter data,
                RegionExportRequest request,
                RegionExportResponse.Builder response,
                long deadline) {
            return pool.submit(() -> fill(data, request, response)).thenCompose(ready -> {
                if (ready || call.isCancelled() || System.nanoTime() - deadline > 0) {
                    return CompletableFuture.completedFuture(
                            response.setEvacuated(context.regions().isEvacuated())
                                    .build());
                }
                CompletableFuture<Boolean> pause = new CompletableFuture<>();
                var _ = context.server()
                        .threads()
                        .timer()
                        .schedule(() -> pause.complete(true), POLL_MILLIS, TimeUnit.MILLISECONDS);
                return pause.thenCompose(over -> poll(data, request, response, deadline));
            });
        }

        /** Returns whether the response must be sent now. */
        private boolean fill(
                CopiedData.Exporter data, RegionExportRequest request, RegionExportResponse.Builder response) {
            requireOwn(Requests.namespace(request.getNamespace()), request.getSelection());
            if (first) {
                data.know(request.getKnownList(), response);
                items = data.size();
                if (request.getMoreKnown()) {
                    response.setMore(true);
                    return true;
                }
            }
            data.noteReleases(request.getCopyRegion(), request.getReleasesMap());
            boolean ready = inRound || data.compare() || first;
            first = false;
            inRound = data.fill(response);
            response.setMore(inRound);
            items = data.size();
            return ready;
        }
    }
}
