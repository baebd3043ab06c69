package dev.store.server.keys.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.store.api.Limits;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.CompactRequest;
import dev.store.api.v1.CompactResponse;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.DeleteResponse;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyHistoryRequest;
import dev.store.api.v1.KeyHistoryResponse;
import dev.store.api.v1.KeyListRequest;
import dev.store.api.v1.KeyListResponse;
import dev.store.api.v1.KeySearchRequest;
import dev.store.api.v1.KeySearchResponse;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.PutResponse;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResponse;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.TxnResponse;
import dev.store.api.v1.TxnResult;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.access.NameRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.authz.RequestAuthorizer;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.request.TxnRequests;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.Compact;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.read.CallDeadline;
import dev.store.server.kernel.read.Reads;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The {@code store.v1.KV} service. It validates each request, then proposes a write or reads the keyspace. */
public final class KvService implements BindableService {
    private static final MethodPermission<RangeRequest> RANGE = MethodPermission.read(
            AccessKind.ACCESS_KIND_KEYS,
            request -> NameRange.of(request.getRange().getKeys()));

    private static final MethodPermission<TxnRequest> TXN = new MethodPermission<>(
            (permissions, caller, request) -> {
                RequestAuthorizer.require(permissions, caller.namespace(), request.getTxn());
                // An empty transaction names no key, but returns the revision.
                permissions.requireAny();
            },
            request -> !TxnRequests.writes(request.getTxn()),
            false);

    /** The rule of the methods that omit the keys that the caller may not read. */
    private static final MethodPermission<Object> SOME_KEYS = MethodPermission.reads(
            (permissions, caller, request) -> permissions.requireSome(AccessKind.ACCESS_KIND_KEYS, caller.namespace()));

    private final Replica replica;
    private final Reads reads;
    private final ResponseHeaders headers;
    private final RangeStreams streams;
    private final WholeDeletions wholeDeletions;

    KvService(
            Replica replica,
            Reads reads,
            ResponseHeaders headers,
            RangeStreams streams,
            WholeDeletions wholeDeletions) {
        this.wholeDeletions = wholeDeletions;
        this.replica = replica;
        this.reads = reads;
        this.headers = headers;
        this.streams = streams;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(KVGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(
                        KVGrpc.getGetMethod(),
                        MethodPermission.read(AccessKind.ACCESS_KIND_KEYS, request -> NameRange.of(request.getKey())),
                        this::get)
                .unary(KVGrpc.getRangeMethod(), RANGE, this::range)
                .serve(KVGrpc.getStreamRangeMethod(), RANGE, streams::start)
                .unary(KVGrpc.getListMethod(), SOME_KEYS, this::list)
                .unary(KVGrpc.getSearchMethod(), SOME_KEYS, this::search)
                .unary(
                        KVGrpc.getHistoryMethod(),
                        MethodPermission.read(AccessKind.ACCESS_KIND_KEYS, request -> NameRange.of(request.getKey())),
                        this::history)
                .unary(
                        KVGrpc.getPutMethod(),
                        MethodPermission.writes((permissions, caller, request) ->
                                RequestAuthorizer.require(permissions, caller.namespace(), request.getPut())),
                        this::put)
                .unary(
                        KVGrpc.getDeleteMethod(),
                        MethodPermission.writes((permissions, caller, request) ->
                                RequestAuthorizer.require(permissions, caller.namespace(), request.getDelete())),
                        this::delete)
                .unary(KVGrpc.getTxnMethod(), TXN, this::txn)
                .unary(
                        KVGrpc.getCompactMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE),
                        this::compact)
                .bound();
    }

    private CompletableFuture<GetResponse> get(Caller caller, GetRequest request) {
        ByteString key = Requests.key(caller.namespace(), request.getKey());
        Requests.revision("revision", request.getRevision());
        return request.getRevision() == 0
                ? reads.newest(key, request.getRead())
                        .thenApply(found -> getResponse(found.revision(), found.keyRecord(), request))
                : reads.brief(
                        request.getRead(),
                        view -> getResponse(
                                view.revision(),
                                view.get(key, request.getRevision()).orElse(null),
                                request));
    }

    private CompletableFuture<RangeResponse> range(Caller caller, RangeRequest request) {
        Requests.range(request.getRange());
        return reads.large(request.getRead(), view -> {
            RangeResult result = view.range(caller.namespace(), request.getRange());
            return RangeResponse.newBuilder()
                    .setHeader(headers.at(view.revision()))
                    .setResult(result)
                    .build();
        });
    }

    private CompletableFuture<KeyListResponse> list(Caller caller, KeyListRequest request) {
        KeyListing.validate(request);
        return reads.large(
                request.getRead(),
                view -> KeyListing.page(readable(caller, view), request)
                        .setHeader(headers.at(view.revision()))
                        .build());
    }

    private CompletableFuture<KeySearchResponse> search(Caller caller, KeySearchRequest request) {
        KeySearch.validate(request);
        return reads.large(
                request.getRead(),
                view -> KeySearch.page(readable(caller, view), request, Limits.SEARCHED_KEYS)
                        .setHeader(headers.at(view.revision()))
                        .build());
    }

    private CompletableFuture<KeyHistoryResponse> history(Caller caller, KeyHistoryRequest request) {
        KeyHistory.validate(request);
        return reads.large(
                request.getRead(),
                view -> KeyHistory.page(view, caller.namespace(), request)
                        .setHeader(headers.at(view.revision()))
                        .build());
    }

    /** Call this after the view was opened, so that the permissions are at least as new as the keys. */
    private ReadableKeys readable(Caller caller, KeyspaceView view) {
        return new ReadableKeys(view, caller.namespace(), replica.access().effectivePermissions(caller));
    }

    private CompletableFuture<PutResponse> put(Caller caller, PutRequest request) {
        Requests.put(request.getPut());
        return propose(caller.command().setPut(request.getPut()))
                .thenApply(result -> PutResponse.newBuilder()
                        .setHeader(headers.at(result.getRevision()))
                        .setResult(result.getPut())
                        .build());
    }

    private CompletableFuture<DeleteResponse> delete(Caller caller, DeleteRequest request) {
        Requests.delete(request.getDelete());
        return propose(
                        caller,
                        KVGrpc.getDeleteMethod(),
                        request,
                        caller.command().setDelete(request.getDelete()))
                .thenApply(result -> DeleteResponse.newBuilder()
                        .setHeader(headers.at(result.getRevision()))
                        .setResult(result.getDelete())
                        .build());
    }

    private CompletableFuture<TxnResponse> txn(Caller caller, TxnRequest request) {
        int maxOperations =
                caller.via().equals(ConsulKeys.INTERFACE) ? ConsulKeys.TXN_OPERATIONS : Limits.TXN_OPERATIONS;
        boolean writes = TxnRequests.check(request.getTxn(), maxOperations);
        MultiGet gets = writes ? null : MultiGet.of(request.getTxn());
        if (gets != null) {
            return gets.read(reads, headers, caller.namespace(), request.getRead());
        }
        if (!writes) {
            return reads.large(
                    request.getRead(),
                    view -> txnResponse(view.revision(), view.readOnlyTxn(caller.namespace(), request.getTxn())));
        }
        return propose(caller, KVGrpc.getTxnMethod(), request, caller.command().setTxn(request.getTxn()))
                .thenApply(result -> txnResponse(result.getRevision(), result.getTxn()));
    }

    private CompletableFuture<CompactResponse> compact(Caller caller, CompactRequest request) {
        Requests.compact(request.getRevision());
        return propose(caller.command().setCompact(Compact.newBuilder().setRevision(request.getRevision())))
                .thenCompose(result -> compacted(request, result));
    }

    private CompletableFuture<CompactResponse> compacted(CompactRequest request, CommandResult result) {
        CompletableFuture<Void> physical = request.getWaitPhysical()
                ? replica.awaitPhysicalCompaction(request.getRevision())
                : CompletableFuture.completedFuture(null);
        return physical.thenApply(done -> CompactResponse.newBuilder()
                .setHeader(headers.at(result.getRevision()))
                .build());
    }

    private CompletableFuture<CommandResult> propose(
            Caller caller, MethodDescriptor<?, ?> method, Message request, Command.Builder command) {
        return wholeDeletions.guard(caller, method, request, command, () -> propose(command));
    }

    private CompletableFuture<CommandResult> propose(Command.Builder command) {
        return replica.propose(command.build(), CallDeadline.remaining()).thenApply(UnaryResponses::successful);
    }

    private GetResponse getResponse(long revision, @Nullable KeyRecord found, GetRequest request) {
        GetResponse.Builder response = GetResponse.newBuilder().setHeader(headers.at(revision));
        if (found != null) {
            response.setEntry(found.toKeyValue(request.getKey(), true));
        }
        return response.build();
    }

    private TxnResponse txnResponse(long revision, TxnResult result) {
        return TxnResponse.newBuilder()
                .setHeader(headers.at(revision))
                .setResult(result)
                .build();
    }
}
