package dev.store.server.etcd.kv;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.Txn;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.request.TxnRequests;
import dev.store.raft.keyspace.request.TxnRules;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.Compact;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.protocol.EtcdMethodPermissions;
import dev.store.server.etcd.protocol.EtcdTxnTranslator;
import dev.store.server.etcd.v3.CompactionRequest;
import dev.store.server.etcd.v3.CompactionResponse;
import dev.store.server.etcd.v3.DeleteRangeRequest;
import dev.store.server.etcd.v3.DeleteRangeResponse;
import dev.store.server.etcd.v3.KVGrpc;
import dev.store.server.etcd.v3.PutRequest;
import dev.store.server.etcd.v3.PutResponse;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RangeStreamResponse;
import dev.store.server.etcd.v3.TxnRequest;
import dev.store.server.etcd.v3.TxnResponse;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.read.BulkReads;
import dev.store.server.kernel.read.CallDeadline;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.InitialRevision;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** etcd's KV service. */
public final class EtcdKv implements BindableService {
    private static final ReadOptions LINEARIZABLE = ReadOptions.getDefaultInstance();

    private final EtcdContext context;
    private final Replica replica;
    private final Reads reads;
    private final BulkReads bulk;
    private final EtcdHeaders headers;
    private final InitialRevision initialRevision;

    public EtcdKv(EtcdContext context) {
        this.context = context;
        this.replica = context.replica();
        this.reads = context.reads();
        this.bulk = new BulkReads(reads);
        this.headers = context.headers();
        this.initialRevision = context.initialRevision();
    }

    /** Range responses are encoded while the keys are read. */
    private CompletableFuture<ByteString> range(Caller caller, RangeRequest request) {
        EtcdTxnTranslator.check(request);
        return initialRevision.beforeRead(
                request.getSerializable(),
                () -> RangeReads.isPlainGet(request)
                        ? get(caller, request)
                        : read(
                                caller,
                                request.getSerializable(),
                                (view, budget) ->
                                        RangeReads.encoded(view, request, headers.at(view.revision()), budget)));
    }

    private <T> CompletableFuture<T> read(
            Caller caller, boolean serializable, BiFunction<KeyspaceView, RangeBudget, T> read) {
        return bulk.read(options(serializable), view -> {
            try (RangeBudget budget = RangeBudget.of(caller)) {
                return read.apply(view, budget);
            }
        });
    }

    private void rangeStream(Caller caller, RangeRequest request, ServerCallStreamObserver<RangeStreamResponse> call) {
        EtcdRangeStream.check(request);
        EtcdRangeStream stream = new EtcdRangeStream(context, request, call);
        stream.listen();
        var _ = initialRevision
                .beforeRead(request.getSerializable(), () -> reads.fresh(options(request.getSerializable())))
                .whenComplete((revision, failure) -> {
                    if (failure == null) {
                        stream.start();
                    } else {
                        stream.fail(failure);
                    }
                });
    }

    private CompletableFuture<ByteString> get(Caller caller, RangeRequest request) {
        ByteString key = Requests.key(caller.namespace(), request.getKey());
        return reads.newest(key, options(request.getSerializable())).thenApply(newest -> {
            RangeResponseEncoder response = new RangeResponseEncoder();
            KeyRecord found = newest.keyRecord();
            if (found != null) {
                response.add(request.getKey(), found, !request.getKeysOnly());
            }
            return response.finish(headers.at(newest.revision()), false, found == null ? 0 : 1);
        });
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(KVGrpc.getServiceDescriptor(), Caller.ETCD)
                .unary(KVGrpc.getPutMethod(), EtcdMethodPermissions.PUT, this::put)
                .unary(KVGrpc.getDeleteRangeMethod(), EtcdMethodPermissions.DELETE, this::deleteRange)
                .unary(KVGrpc.getTxnMethod(), EtcdMethodPermissions.TXN, this::txn)
                .unary(KVGrpc.getCompactMethod(), EtcdMethodPermissions.manage(), this::compact)
                .unaryEncoded(KVGrpc.getRangeMethod(), EtcdMethodPermissions.RANGE, this::range)
                .serve(KVGrpc.getRangeStreamMethod(), EtcdMethodPermissions.RANGE, this::rangeStream)
                .bound();
    }

    private CompletableFuture<PutResponse> put(Caller caller, PutRequest request) {
        return propose(caller.command().setPut(EtcdTxnTranslator.put(request)))
                .thenApply(result -> EtcdTxnResponses.put(result.getPut(), headers.at(result.getRevision())));
    }

    private CompletableFuture<DeleteRangeResponse> deleteRange(Caller caller, DeleteRangeRequest request) {
        return propose(caller.command().setDelete(EtcdTxnTranslator.delete(request)))
                .thenApply(result -> EtcdTxnResponses.delete(result.getDelete(), headers.at(result.getRevision())));
    }

    private CompletableFuture<TxnResponse> txn(Caller caller, TxnRequest request) {
        Txn txn = EtcdTxnTranslator.txn(request);
        if (TxnRequests.check(txn, TxnRules.ETCD)) {
            return propose(caller.command().setTxn(txn))
                    .thenApply(result -> EtcdTxnResponses.txn(
                            request, result.getTxn(), result.getRevision(), headers.at(result.getRevision())));
        }
        return initialRevision.beforeRead(
                EtcdTxnTranslator.isSerializable(request),
                () -> read(
                        caller,
                        EtcdTxnTranslator.isSerializable(request),
                        (view, budget) ->
                                new ReadOnlyTxn(view, budget).evaluate(request, headers.at(view.revision()))));
    }

    private CompletableFuture<CompactionResponse> compact(Caller caller, CompactionRequest request) {
        if (request.getRevision() <= 0) {
            // There is nothing before revision 1, so that range always counts as compacted.
            throw EtcdErrors.compacted();
        }
        Compact compact =
                Compact.newBuilder().setRevision(request.getRevision()).build();
        return propose(caller.command().setCompact(compact))
                .thenCompose(result -> removed(request)
                        .thenApply(done -> CompactionResponse.newBuilder()
                                .setHeader(headers.at(result.getRevision()))
                                .build()));
    }

    private CompletableFuture<Void> removed(CompactionRequest request) {
        return request.getPhysical()
                ? replica.awaitPhysicalCompaction(request.getRevision())
                : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<CommandResult> propose(Command.Builder command) {
        Command built = command.setEtcdRules(true).build();
        Duration left = CallDeadline.remaining();
        return initialRevision.before(() -> replica.propose(built, left)).thenApply(UnaryResponses::successful);
    }

    private static ReadOptions options(boolean serializable) {
        return serializable ? Reads.LOCAL : LINEARIZABLE;
    }
}
