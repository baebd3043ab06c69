package dev.store.api.client;

import dev.store.api.v1.CompactRequest;
import dev.store.api.v1.CompactResponse;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.DeleteResponse;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.PutResponse;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResponse;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.TxnResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The key-value API of one namespace: reads, writes and transactions.
 *
 * <p>Immutable: methods such as {@link #serializable()} return a new view. Futures fail with
 * {@link dev.store.api.error.StoreException}. Reads and writes are retried until the timeout. A retried write is
 * applied exactly once; see {@link #exactlyOnce(boolean)}.
 */
public final class KvClient {
    private final CallScope scope;

    KvClient(CallScope scope) {
        this.scope = scope;
    }

    /**
     * Returns a view with this timeout per call, including retries: more than 0, at most 5 minutes. The default is 5 s.
     */
    public KvClient timeout(Duration timeout) {
        return new KvClient(scope.with(scope.settings.withTimeout(timeout)));
    }

    /** Returns a view whose reads reflect every write that was acknowledged before they began. This is the default. */
    public KvClient linearizable() {
        return new KvClient(scope.with(scope.settings.withSerializable(false)));
    }

    /**
     * Returns a view that reads a member's local state. This is fast and needs no leader, but the data may be stale.
     */
    public KvClient serializable() {
        return new KvClient(scope.with(scope.settings.withSerializable(true)));
    }

    /** Returns a view whose reads wait until the member has reached this revision; 0 means do not wait. */
    public KvClient atLeast(long revision) {
        return new KvClient(scope.with(scope.settings.withAtLeast(revision)));
    }

    /**
     * Sets whether writes carry an operation id, which makes them idempotent. With an id, a write with an unknown
     * outcome is retried and still applied only once. Without one, it fails with its outcome unknown. On by default.
     */
    public KvClient exactlyOnce(boolean wanted) {
        return new KvClient(scope.with(scope.settings.withExactlyOnce(wanted)));
    }

    /** Reads one key. */
    public CompletableFuture<GetAnswer> get(String key) {
        return get(Bytes.of(key), 0);
    }

    /** Reads one key. */
    public CompletableFuture<GetAnswer> get(Bytes key) {
        return get(key, 0);
    }

    /** Reads one key as it was at a revision; 0 means the current one. */
    public CompletableFuture<GetAnswer> get(Bytes key, long revision) {
        return new RetryingCall<GetRequest, GetResponse, GetAnswer>(scope, KVGrpc.getGetMethod(), RetryPolicy.READ) {
            @Override
            GetRequest request(@Nullable OperationId operation) {
                return GetRequest.newBuilder()
                        .setNamespace(scope.namespace())
                        .setKey(key.toByteString())
                        .setRead(scope.read(revision))
                        .setRevision(revision)
                        .build();
            }

            @Override
            GetAnswer toResult(GetResponse response) {
                return GetAnswer.of(response);
            }
        }.start();
    }

    /** Puts a key. */
    public CompletableFuture<PutAnswer> put(String key, String value) {
        return put(Op.put(key, value));
    }

    /** Puts a key. */
    public CompletableFuture<PutAnswer> put(Bytes key, Bytes value) {
        return put(Op.put(key, value));
    }

    /** Puts a key. */
    public CompletableFuture<PutAnswer> put(PutOp put) {
        return new RetryingCall<PutRequest, PutResponse, PutAnswer>(
                scope, KVGrpc.getPutMethod(), RetryingCall.mutation(scope)) {
            @Override
            PutRequest request(@Nullable OperationId operation) {
                PutRequest.Builder request =
                        PutRequest.newBuilder().setNamespace(scope.namespace()).setPut(put.toProto());
                return operation == null
                        ? request.build()
                        : request.setOperation(operation).build();
            }

            @Override
            ResponseHeader header(PutResponse response) {
                return response.getHeader();
            }

            @Override
            PutAnswer toResult(PutResponse response) {
                return PutAnswer.of(Header.of(response.getHeader()), response.getResult());
            }
        }.start();
    }

    /** Deletes one key. */
    public CompletableFuture<DeleteAnswer> delete(String key) {
        return delete(Op.delete(key));
    }

    /** Deletes keys. */
    public CompletableFuture<DeleteAnswer> delete(Keys keys) {
        return delete(Op.delete(keys));
    }

    /** Deletes keys. */
    public CompletableFuture<DeleteAnswer> delete(DeleteOp delete) {
        return new RetryingCall<DeleteRequest, DeleteResponse, DeleteAnswer>(
                scope, KVGrpc.getDeleteMethod(), RetryingCall.mutation(scope)) {
            @Override
            DeleteRequest request(@Nullable OperationId operation) {
                DeleteRequest.Builder request = DeleteRequest.newBuilder()
                        .setNamespace(scope.namespace())
                        .setDelete(delete.toProto());
                return operation == null
                        ? request.build()
                        : request.setOperation(operation).build();
            }

            @Override
            ResponseHeader header(DeleteResponse response) {
                return response.getHeader();
            }

            @Override
            DeleteAnswer toResult(DeleteResponse response) {
                return DeleteAnswer.of(Header.of(response.getHeader()), response.getResult());
            }
        }.start();
    }

    /** Reads the first page of some keys: at most 10,000 entries, about 1 MiB. */
    public CompletableFuture<RangeAnswer> range(Keys keys) {
        return range(Op.range(keys));
    }

    /** Reads one page of keys. */
    public CompletableFuture<RangeAnswer> range(RangeOp range) {
        return new RetryingCall<RangeRequest, RangeResponse, RangeAnswer>(
                scope, KVGrpc.getRangeMethod(), RetryPolicy.READ) {
            @Override
            RangeRequest request(@Nullable OperationId operation) {
                return RangeRequest.newBuilder()
                        .setNamespace(scope.namespace())
                        .setRead(scope.read(range.toProto().getRevision()))
                        .setRange(range.toProto())
                        .build();
            }

            @Override
            RangeAnswer toResult(RangeResponse response) {
                return RangeAnswer.of(Header.of(response.getHeader()), response.getResult());
            }
        }.start();
    }

    /** Streams a range of any size at one revision, with backpressure. */
    public EntryStream stream(Keys keys) {
        return stream(Op.range(keys));
    }

    /**
     * Streams a range of any size at one revision, with backpressure.
     *
     * @throws IllegalArgumentException if the range is not in ascending key order, requests a count, or has a
     *     continuation token
     */
    public EntryStream stream(RangeOp range) {
        return new RangeStream(scope, range.toProto());
    }

    /** Runs a transaction. A read-only transaction has the same consistency as the other reads of this view. */
    public CompletableFuture<TxnAnswer> txn(Transaction txn) {
        RetryPolicy retry = txn.writes() ? RetryingCall.mutation(scope) : RetryPolicy.READ;
        return new RetryingCall<TxnRequest, TxnResponse, TxnAnswer>(scope, KVGrpc.getTxnMethod(), retry) {
            @Override
            TxnRequest request(@Nullable OperationId operation) {
                TxnRequest.Builder request =
                        TxnRequest.newBuilder().setNamespace(scope.namespace()).setTxn(txn.toProto());
                if (retry == RetryPolicy.READ) {
                    request.setRead(scope.read(0));
                }
                return operation == null
                        ? request.build()
                        : request.setOperation(operation).build();
            }

            @Override
            ResponseHeader header(TxnResponse response) {
                return response.getHeader();
            }

            @Override
            TxnAnswer toResult(TxnResponse response) {
                return TxnAnswer.of(Header.of(response.getHeader()), response.getResult());
            }
        }.start();
    }

    /** Compacts the history: discards versions that were overwritten or deleted at or before this revision. */
    public CompletableFuture<CompactAnswer> compact(long revision) {
        return compact(revision, false);
    }

    /**
     * Compacts the history: discards versions that were overwritten or deleted at or before this revision.
     *
     * @param waitPhysical whether to wait until the member has also removed them from the live data in its files
     */
    public CompletableFuture<CompactAnswer> compact(long revision, boolean waitPhysical) {
        return new RetryingCall<CompactRequest, CompactResponse, CompactAnswer>(
                scope, KVGrpc.getCompactMethod(), RetryingCall.mutation(scope)) {
            @Override
            CompactRequest request(@Nullable OperationId operation) {
                CompactRequest.Builder request = CompactRequest.newBuilder()
                        .setNamespace(scope.namespace())
                        .setRevision(revision)
                        .setWaitPhysical(waitPhysical);
                return operation == null
                        ? request.build()
                        : request.setOperation(operation).build();
            }

            @Override
            CompactAnswer toResult(CompactResponse response) {
                return new CompactAnswer(Header.of(response.getHeader()));
            }
        }.start();
    }
}
