package dev.store.server.zookeeper;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.raft.v1.ZnodeResult;
import dev.store.raft.v1.ZnodeTxn;
import dev.store.raft.v1.ZnodeTxnResult;
import dev.store.raft.v1.ZnodeWrites;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.records.RecordFeed;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The writes at the head of a connection's queue that share one command. */
final class WriteBatch {
    private static final int MAX_REQUESTS = 256;
    private static final int MAX_BYTES = 256 << 10;

    /** The failures of a command that changed nothing, and that concern its requests and not the connection. */
    private static final Set<ErrorCode> REFUSALS = EnumSet.of(
            ErrorCode.OVERLOADED,
            ErrorCode.QUOTA_RATE,
            ErrorCode.QUOTA_EXCEEDED,
            ErrorCode.NO_SPACE,
            ErrorCode.TOO_LARGE,
            ErrorCode.PERMISSION_DENIED);

    private final Caller caller;
    private final List<Request> requests = new ArrayList<>();
    private final ZnodeWrites.Builder writes = ZnodeWrites.newBuilder();

    /** What to do after the command has failed. */
    enum Recovery {
        /** Send it again after a pause. */
        RETRY,
        /** Send its requests one by one, because only some of them may be refused. */
        SPLIT,
        /** Respond that the caller lacks a permission. */
        DENY,
        /** Respond that a limit is exceeded. */
        REFUSE,
        /** Close the connection. The outcome may be unknown. */
        DISCONNECT
    }

    /**
     * Takes the first request, which must be an authorized write, and those after it that fit.
     *
     * @param alone whether to take only the first
     * @param permitted whether a later request passes the permission checks at once
     */
    WriteBatch(Iterable<Request> queue, ClientIdentity client, boolean alone, Predicate<Request> permitted) {
        caller = client.caller();
        writes.addAllIdentities(client.identities());
        long bytes = 0;
        for (Request request : queue) {
            if (!(request.body() instanceof Request.Write write) || requests.size() == (alone ? 1 : MAX_REQUESTS)) {
                break;
            }
            ZnodeTxn txn = AclRequests.resolve(write.txn(), writes.getIdentitiesList());
            bytes += txn.getSerializedSize();
            if (!requests.isEmpty() && (bytes > MAX_BYTES || !permitted.test(request))) {
                break;
            }
            requests.add(request);
            writes.addTxns(txn);
        }
    }

    int size() {
        return requests.size();
    }

    /** Commits the command. The writes are audited even if their connection closes meanwhile. */
    CompletableFuture<ZnodeResult> commit(Session session, ZnodeStore store, Authorizer authorizer) {
        return store.commit(caller, session.command().setWrites(writes)).whenComplete((result, failure) -> {
            if (failure == null) {
                audit(authorizer, result);
            } else if (failure.getCause() instanceof StoreException known) {
                audit(authorizer, known);
            }
        });
    }

    Recovery recovery(StoreException failure) {
        ErrorCode code = failure.code();
        if (!REFUSALS.contains(code)) {
            return Recovery.DISCONNECT;
        } else if (code == ErrorCode.OVERLOADED && !failure.details().containsKey(RecordFeed.FULL_VIEW)) {
            return Recovery.RETRY;
        } else if (requests.size() > 1) {
            return Recovery.SPLIT;
        }
        return code == ErrorCode.QUOTA_RATE
                ? Recovery.RETRY
                : code == ErrorCode.PERMISSION_DENIED ? Recovery.DENY : Recovery.REFUSE;
    }

    private void audit(Authorizer authorizer, ZnodeResult result) {
        for (int i = 0; i < result.getTxnsCount(); i++) {
            ZnodeTxnResult txn = result.getTxns(i);
            String error =
                    txn.getError() == 0 ? null : ZnodeError.of(txn.getError()).name();
            authorizer.recordWrite(caller, method(i), writes.getTxns(i), txn.getRevision(), error, true);
        }
    }

    private void audit(Authorizer authorizer, StoreException failure) {
        Recovery recovery = recovery(failure);
        for (int i = 0; i < requests.size(); i++) {
            switch (recovery) {
                case DENY -> authorizer.reportDenial(caller, method(i), failure, true);
                case REFUSE, DISCONNECT ->
                    authorizer.recordWrite(
                            caller,
                            method(i),
                            writes.getTxns(i),
                            0,
                            String.valueOf(failure.getMessage()),
                            recovery == Recovery.REFUSE);
                case RETRY, SPLIT -> {}
            }
        }
    }

    private String method(int index) {
        return requests.get(index).op().method();
    }
}
