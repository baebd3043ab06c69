package dev.store.server.events;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.EventFilter;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.ListEventsRequest;
import dev.store.api.v1.ListEventsResponse;
import dev.store.api.v1.WatchEventsRequest;
import dev.store.api.v1.WatchEventsResponse;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.read.BulkReads;
import dev.store.server.kernel.read.Reads;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The {@code store.v1.Events} service: lists recent change events, and streams new ones. */
final class EventsService implements BindableService {
    private static final int DEFAULT_PAGE = 50;
    private static final int MAX_PAGE = 500;

    /** Each stream filters every event of its namespace, so a member allows far fewer of them than watches of keys. */
    private static final int MAX_STREAMS = 1_000;

    private final ServerContext context;
    private final RetainedEvents changes;
    private final BulkReads reads;
    private final Set<EventStream> streams = ConcurrentHashMap.newKeySet();

    EventsService(ServerContext context, RetainedEvents changes) {
        this.changes = changes;
        this.context = context;
        this.reads = new BulkReads(context.reads());
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(EventsGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(
                        EventsGrpc.getListMethod(),
                        MethodPermission.<ListEventsRequest>reads((permissions, caller, request) ->
                                EventSelection.authorize(permissions, caller.namespace(), request.getFilter())),
                        this::list)
                .serve(
                        EventsGrpc.getWatchMethod(),
                        MethodPermission.<WatchEventsRequest>reads((permissions, caller, request) ->
                                EventSelection.authorize(permissions, caller.namespace(), request.getFilter())),
                        this::watch)
                .as(WorkClass.SUBSCRIPTION)
                .bound();
    }

    private CompletableFuture<ListEventsResponse> list(Caller caller, ListEventsRequest request) {
        Requests.between("limit", request.getLimit(), 0, MAX_PAGE);
        Requests.between("skip", request.getSkip(), 0, Integer.MAX_VALUE);
        Requests.revision("before_revision", request.getBeforeRevision());
        EventSelection selection =
                select(caller, EventsGrpc.getListMethod(), request.getNamespace(), request.getFilter());
        int limit = request.getLimit() == 0 ? DEFAULT_PAGE : request.getLimit();
        return reads.read(request.hasRead() ? request.getRead() : Reads.LOCAL, view -> {
            long newest = request.getBeforeRevision() == 0
                    ? view.revision()
                    : Math.min(view.revision(), request.getBeforeRevision() - 1);
            EventPage page = new EventPage(selection, limit, newest, request.getSkip());
            History history = context.replica().history();
            boolean retainedOnly = request.getFilter().getRetainedOnly();
            if (!retainedOnly) {
                new RecentEvents(history, page).search();
            }
            if (!page.isFull() && page.next() > 0 && (retainedOnly || page.next() <= history.compactRevision())) {
                changes.search(page);
            }
            return page.response()
                    .setHeader(context.headers().at(view.revision()))
                    .build();
        });
    }

    private void watch(Caller caller, WatchEventsRequest request, ServerCallStreamObserver<WatchEventsResponse> call) {
        Requests.revision("start_revision", request.getStartRevision());
        EventSelection selection =
                select(caller, EventsGrpc.getWatchMethod(), request.getNamespace(), request.getFilter());
        if (streams.size() >= MAX_STREAMS) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "event streams on this member: " + MAX_STREAMS + " (expected: fewer; try another member)");
        }
        context.quotas().countCallAsWatch(caller.namespace());
        EventStream stream = new EventStream(
                call, context.threads().watches(), context.replica().watchHub(), selection, request.getStartRevision());
        streams.add(stream);
        var _ = stream.whenClosed().thenRun(() -> streams.remove(stream));
        stream.listen();
        stream.wake();
    }

    private EventSelection select(Caller caller, MethodDescriptor<?, ?> method, String named, EventFilter filter) {
        if (filter.getAllNamespaces() && !named.isEmpty()) {
            throw Requests.invalid(
                    "namespace: \"" + named + "\" (expected: none, because filter.all_namespaces is set)");
        }
        return new EventSelection(
                caller.namespace(), filter, context.authorizer().filter(caller, method.getFullMethodName())::allows);
    }

    /** Closes the open streams, so that their clients resume on another member. */
    void closeStreams(StoreException cause) {
        streams.forEach(stream -> stream.fail(cause));
    }
}
