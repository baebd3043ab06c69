package dev.store.jepsen.nemesis;

import com.google.protobuf.ByteString;
import dev.store.api.v1.DescribeLockRequest;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.LockHolder;
import dev.store.api.v1.LockMode;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LockResponse;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.UnlockRequest;
import dev.store.harness.Await;
import dev.store.harness.ClientProcess;
import dev.store.harness.HarnessException;
import dev.store.harness.IneffectiveFaultException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Faults that kill or pause client processes.
 *
 * <p>These clients are not in the history, so this class checks the results itself. A dead client's lock must pass to
 * the next owner, but not before its lease expires. A slow watcher must receive every event.
 */
final class ClientFaults {
    private static final Duration CALL = Duration.ofSeconds(5);
    private static final int TTL_SECONDS = 3;
    private static final Duration NEXT_OWNER_WAIT = Duration.ofSeconds(30);
    private static final String TIMEOUT = "1m";
    private static final String NEXT = "the-next";

    /**
     * The number of 64 KiB values to write. That is many times the 64 KiB which HTTP/2 flow control lets a server send
     * to a client that does not read.
     */
    private static final int UNREAD = 24;

    private static final ByteString VALUE = ByteString.copyFrom(new byte[64 * 1024]);
    private static final String KEY = "filler/slow";

    private ClientFaults() {}

    static String kill(FaultContext context) {
        String lock = "client/" + context.random().nextInt(1_000_000);
        try (ClientProcess owner = ClientProcess.start(
                        context.cluster(), "lock", lock, "--ttl", TTL_SECONDS + "s", "--timeout", TIMEOUT);
                ClientProcess watcher = ClientProcess.start(
                        context.cluster(), "watch", "", "--from-key", "-o", "json", "--timeout", TIMEOUT)) {
            owner.await(
                    FaultContext.RECOVERY_TIMEOUT,
                    lock + " to be held",
                    () -> holder(context, lock).isPresent());
            watcher.await(FaultContext.RECOVERY_TIMEOUT, "a watch", () -> WatchOutput.isCreated(watcher.lines()));
            LockHolder held =
                    Await.value(FaultContext.RECOVERY_TIMEOUT, "the owner of " + lock, () -> holder(context, lock));

            TimeLeft left = timeLeft(context, held);
            owner.kill();
            watcher.kill();

            LockResponse next = Await.value(
                    FaultContext.RECOVERY_TIMEOUT,
                    lock + " to be granted to another owner",
                    () -> lockNext(context, lock));
            Duration after = Duration.ofNanos(System.nanoTime() - left.requestedNanos());
            if (after.compareTo(left.time()) < 0) {
                throw new HarnessException(lock + " was granted to another owner after " + after.toMillis()
                        + " ms, although the lease of its dead owner " + held + " had "
                        + left.time().toMillis() + " ms left");
            }
            if (next.getToken() <= held.getToken()) {
                throw new HarnessException(lock + ": token " + next.getToken()
                        + " is not greater than the previous token " + held.getToken());
            }
            unlock(context, lock, next);
            return owner + " and " + watcher + " were killed; the lock, whose lease had "
                    + left.time().toMillis()
                    + " ms left, was granted to another owner after " + after.toMillis() + " ms";
        }
    }

    static String stall(FaultContext context) {
        try (ClientProcess watcher =
                ClientProcess.start(context.cluster(), "watch", KEY, "-o", "json", "--timeout", TIMEOUT)) {
            watcher.await(FaultContext.RECOVERY_TIMEOUT, "a watch", () -> WatchOutput.isCreated(watcher.lines()));
            List<Long> written = new ArrayList<>();
            written.add(put(context));
            watcher.await(
                    FaultContext.RECOVERY_TIMEOUT,
                    "revision " + written.get(0),
                    () -> !receivedRevisions(watcher).isEmpty());

            watcher.pause();
            int before = receivedRevisions(watcher).size();
            for (int i = 0; i < UNREAD; i++) {
                written.add(put(context));
            }
            context.sleepBetween(0, 2_000);
            if (receivedRevisions(watcher).size() != before) {
                throw new IneffectiveFaultException(watcher + " printed output while paused: the fault had no effect");
            }
            watcher.resume();

            long last = written.get(written.size() - 1);
            Await.until(
                    FaultContext.RECOVERY_TIMEOUT,
                    "revision " + last + " from " + watcher,
                    () -> WatchOutput.last(receivedRevisions(watcher)) >= last || !watcher.isRunning());
            return WatchOutput.check(watcher.toString(), written, watcher.lines())
                    + " after being paused during " + UNREAD + " writes of " + VALUE.size()
                    + " bytes";
        }
    }

    /** A lower bound on a lease's remaining time, counted from just before the request for it was sent. */
    private record TimeLeft(long requestedNanos, Duration time) {}

    private static TimeLeft timeLeft(FaultContext context, LockHolder held) {
        LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder()
                .setLeaseId(held.getLeaseId())
                .build();
        return Await.value(FaultContext.RECOVERY_TIMEOUT, "the remaining TTL of " + held, () -> {
            long requestedAt = System.nanoTime();
            try {
                long ms = context.anyNode()
                        .client()
                        .lease(CALL)
                        .timeToLive(request)
                        .getRemainingMs();
                return Optional.of(new TimeLeft(requestedAt, Duration.ofMillis(ms)));
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
                    throw new IneffectiveFaultException(held + " lost its lease before it was killed");
                }
                throw e;
            }
        });
    }

    private static List<Long> receivedRevisions(ClientProcess watcher) {
        return WatchOutput.revisions(watcher.lines());
    }

    private static long put(FaultContext context) {
        PutRequest request = PutRequest.newBuilder()
                .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(KEY)).setValue(VALUE))
                .build();
        return Await.value(
                FaultContext.RECOVERY_TIMEOUT,
                "a put of " + KEY,
                () -> Optional.of(context.anyNode()
                        .client()
                        .kv(CALL)
                        .put(request)
                        .getHeader()
                        .getRevision()));
    }

    private static Optional<LockHolder> holder(FaultContext context, String lock) {
        return locks(context, CALL)
                .describeLock(DescribeLockRequest.newBuilder().setName(lock).build())
                .getHoldersList()
                .stream()
                .findFirst();
    }

    private static Optional<LockResponse> lockNext(FaultContext context, String lock) {
        return Optional.of(locks(context, NEXT_OWNER_WAIT.plus(CALL))
                .lock(LockRequest.newBuilder()
                        .setName(lock)
                        .setOwner(NEXT)
                        .setMode(LockMode.LOCK_MODE_EXCLUSIVE)
                        .setTtlMs(NEXT_OWNER_WAIT.toMillis())
                        .setWaitMs(NEXT_OWNER_WAIT.toMillis())
                        .build()));
    }

    private static void unlock(FaultContext context, String lock, LockResponse held) {
        UnlockRequest request = UnlockRequest.newBuilder()
                .setName(lock)
                .setOwner(NEXT)
                .setLeaseId(held.getLeaseId())
                .setToken(held.getToken())
                .build();
        Await.until(
                FaultContext.RECOVERY_TIMEOUT,
                "a response to the unlock of " + lock,
                () -> locks(context, CALL).unlock(request).isInitialized());
    }

    private static LocksGrpc.LocksBlockingStub locks(FaultContext context, Duration deadline) {
        return LocksGrpc.newBlockingStub(context.anyNode().client().channel())
                .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }
}
