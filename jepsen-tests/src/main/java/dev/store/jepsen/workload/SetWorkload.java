package dev.store.jepsen.workload;

import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RangeResponse;
import dev.store.harness.Node;
import dev.store.harness.NodeClient;
import dev.store.harness.Shim;
import dev.store.jepsen.checker.MajoritySyncChecker;
import dev.store.jepsen.history.HistoryRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/** The {@code set} workload: adds unique elements, one key each, and reads the whole set. */
public final class SetWorkload extends AbstractWorkload {
    private static final String PREFIX = "set/";
    private static final int CLIENTS = 5;
    private static final int READ_PERCENT = 8;

    private final AtomicLong elements = new AtomicLong();

    public SetWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        super(nodes, recorder, random, ClientGroup.of("set", CLIENTS, 15));
    }

    @Override
    Runnable client(Random mine) {
        RandomNodeClient caller = newCaller(mine);
        return () -> turn(caller, mine);
    }

    @Override
    public void finish() {
        finalReads("read-set", SetWorkload::read);
    }

    private void turn(RandomNodeClient caller, Random mine) {
        if (mine.nextInt(100) < READ_PERCENT) {
            caller.read("read-set", null, Map.of(), SetWorkload::read);
            return;
        }
        long element = elements.incrementAndGet();
        Put put = Put.newBuilder()
                .setKey(RandomNodeClient.bytes(PREFIX + element))
                .setValue(RandomNodeClient.bytes(Shim.marker(element)))
                .build();
        caller.write("add", element, Map.of(), client -> {
            long revision = client.kv(RandomNodeClient.DEADLINE)
                    .put(PutRequest.newBuilder().setPut(put).build())
                    .getHeader()
                    .getRevision();
            return RandomNodeClient.Completion.of(element, facts(element, revision));
        });
    }

    /**
     * The history fields of a write that was just acknowledged. With shims, they include the nodes that have synced it.
     */
    private Map<String, Object> facts(long element, long revision) {
        if (!nodes.stream().allMatch(Node::hasShim)) {
            return Map.of("revision", revision);
        }
        List<String> synced = nodes.stream()
                .filter(node -> node.shim().hasSynced(element))
                .map(Node::name)
                .toList();
        return Map.of("revision", revision, MajoritySyncChecker.SYNCED_ON, synced, MajoritySyncChecker.VOTERS, (long)
                nodes.size());
    }

    private static RandomNodeClient.Completion read(NodeClient client) {
        Range range = Range.newBuilder()
                .setKeys(KeySelector.newBuilder().setPrefix(RandomNodeClient.bytes(PREFIX)))
                .setKeysOnly(true)
                .build();
        RangeResponse response = client.kv(RandomNodeClient.DEADLINE)
                .range(RangeRequest.newBuilder().setRange(range).build());
        if (response.getResult().getMore()) {
            return RandomNodeClient.Completion.rejected("the set does not fit in one page");
        }
        List<Object> found = new ArrayList<>();
        for (KeyValue entry : response.getResult().getEntriesList()) {
            found.add(Long.parseLong(entry.getKey().toStringUtf8().substring(PREFIX.length())));
        }
        return RandomNodeClient.Completion.at(found, response.getHeader().getRevision());
    }
}
