package dev.store.jepsen.nemesis;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.harness.Await;
import dev.store.harness.Node;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;

/** A fault that forces a follower to catch up from a snapshot, and kills it while it does. */
final class SnapshotTransferFault {
    private static final Duration CALL = Duration.ofSeconds(5);
    private static final int VALUE = 64 * 1024;
    private static final int KEYS = 40;

    private SnapshotTransferFault() {}

    static String killInTheMiddle(FaultContext context) {
        List<Node> followers = context.cluster().followers();
        Node follower = followers.get(context.random().nextInt(followers.size()));
        long applied = follower.client().status().getLog().getAppliedIndex();
        follower.kill();
        Node leader = context.cluster().awaitLeader(FaultContext.RECOVERY_TIMEOUT);
        long first = writeUntilLogIsPurged(leader, applied);
        int kills = 1 + context.random().nextInt(3);
        for (int i = 0; i < kills; i++) {
            follower.start();
            context.sleepBetween(300, 2_500);
            follower.kill();
        }
        follower.start();
        return follower.name() + " had applied index " + applied + ", the log of " + leader.name() + " starts at index "
                + first + ", killed " + kills + " times while catching up";
    }

    /** Writes until the leader has purged entries that the follower lacks, which makes a snapshot necessary. */
    private static long writeUntilLogIsPurged(Node leader, long applied) {
        ByteString value = ByteString.copyFrom(new byte[VALUE]);
        int[] number = {0};
        Await.until(FaultContext.RECOVERY_TIMEOUT, "the log of " + leader + " to start after index " + applied, () -> {
            for (int i = 0; i < 10; i++) {
                put(leader, "filler/" + number[0]++ % KEYS, value);
            }
            return leader.client().status().getLog().getFirstIndex() > applied + 1;
        });
        return leader.client().status().getLog().getFirstIndex();
    }

    private static void put(Node leader, String key, ByteString value) {
        PutRequest request = PutRequest.newBuilder()
                .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value))
                .build();
        try {
            var _ = leader.client().kv(CALL).put(request);
        } catch (StatusRuntimeException e) {
            // These writes only fill the log, so failures do not matter.
        }
    }
}
