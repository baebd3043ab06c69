package dev.store.jepsen.nemesis;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;
import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.NodeClient;
import dev.store.harness.PreparedState;
import dev.store.harness.StableEndpoints;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;

/**
 * Faults that delete very many keys at once, by one request or by the expiry of one lease.
 *
 * <p>A deletion must either complete or be rejected before it changes anything. It is in the Raft log, so a deletion
 * that crashed one member would crash all members, and again at every restart.
 */
final class BulkDeleteFaults {
    private static final Duration CALL = Duration.ofSeconds(60);
    private static final int KEYS = 20_000;
    private static final int PUTS_PER_REQUEST = 100;
    private static final String PREFIX = "filler/bulk/";
    private static final ByteString VALUE = ByteString.copyFrom(new byte[1_000]);
    private static final int LEASE_MS = 15_000;

    private BulkDeleteFaults() {}

    /** Deletes the whole prepared state. If there is none, or it was already deleted, writes keys to delete first. */
    static String delete(FaultContext context) {
        String prefix = PreparedState.PREFIX;
        if (count(context, prefix) == 0) {
            prefix = PREFIX;
            put(context, KEYS, 0);
        }
        long before = count(context, prefix);
        DeleteRequest request = DeleteRequest.newBuilder()
                .setDelete(Delete.newBuilder().setKeys(selector(prefix)))
                .build();
        String response = Await.value(
                FaultContext.RECOVERY_TIMEOUT, "a response to the deletion of " + before + " entries", () -> {
                    try {
                        return Optional.of("deleted: "
                                + client(context)
                                        .kv(CALL)
                                        .delete(request)
                                        .getResult()
                                        .getDeleted());
                    } catch (StatusRuntimeException e) {
                        ErrorCode code = GrpcErrors.fromGrpc(e).code();
                        return code.retryable() || code.outcome() != ErrorCode.Outcome.DEFINITE
                                ? Optional.empty()
                                : Optional.of("rejected: " + code);
                    }
                });
        long after = count(context, prefix);
        if (after != 0 && after != before) {
            throw new HarnessException(
                    "a deletion of " + before + " entries was " + response + ", and " + after + " remain");
        }
        return "a deletion of " + before + " entries was " + response;
    }

    static String expire(FaultContext context) {
        long lease = Await.value(
                FaultContext.RECOVERY_TIMEOUT,
                "a lease",
                () -> Optional.of(client(context)
                        .lease(CALL)
                        .grant(LeaseGrantRequest.newBuilder().setTtlMs(LEASE_MS).build())
                        .getLeaseId()));
        // Keep the lease alive: when other workloads are running, the puts take longer than its TTL.
        try (StableEndpoints endpoints = new StableEndpoints(context.cluster().nodes());
                StoreClient owner = endpoints.client().build()) {
            var _ = owner.leases().keepAlive(lease);
            put(context, Limits.LEASE_KEYS, lease);
        }
        Await.until(
                FaultContext.RECOVERY_TIMEOUT,
                "the expiry of a lease with the maximum number of keys",
                () -> count(context, PREFIX) == 0);
        return Limits.LEASE_KEYS + " entries expired with their lease";
    }

    private static void put(FaultContext context, int keys, long lease) {
        for (int from = 0; from < keys; from += PUTS_PER_REQUEST) {
            Txn.Builder txn = Txn.newBuilder();
            for (int i = from; i < from + PUTS_PER_REQUEST; i++) {
                txn.addThen(TxnOp.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8(PREFIX + i))
                                .setValue(VALUE)
                                .setLeaseId(lease)));
            }
            TxnRequest request = TxnRequest.newBuilder().setTxn(txn).build();
            try {

                Await.until(
                        FaultContext.RECOVERY_TIMEOUT,
                        "the write of the entries from " + from,
                        () -> client(context).kv(CALL).txn(request).isInitialized());
            } catch (HarnessException e) {
                throw new IneffectiveFaultException("cannot write enough entries for the fault: " + e.getMessage());
            }
        }
    }

    private static long count(FaultContext context, String prefix) {
        Range range =
                Range.newBuilder().setKeys(selector(prefix)).setCountOnly(true).build();
        return Await.value(
                FaultContext.RECOVERY_TIMEOUT,
                "a count of " + prefix,
                () -> Optional.of(client(context)
                        .kv(CALL)
                        .range(RangeRequest.newBuilder().setRange(range).build())
                        .getResult()
                        .getCount()));
    }

    private static KeySelector selector(String prefix) {
        return KeySelector.newBuilder()
                .setPrefix(ByteString.copyFromUtf8(prefix))
                .build();
    }

    private static NodeClient client(FaultContext context) {
        return context.anyNode().client();
    }
}
