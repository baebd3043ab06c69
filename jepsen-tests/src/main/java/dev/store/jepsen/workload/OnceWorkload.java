package dev.store.jepsen.workload;

import dev.store.harness.Node;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@code once} workload: writes that are retried with the same operation id at different nodes, sometimes even
 * after they were acknowledged.
 */
public final class OnceWorkload extends AbstractWorkload {
    private static final int CLIENTS = 6;
    private static final int ATTEMPTS = 6;
    private static final Duration DEADLINE = Duration.ofMillis(800);

    private final AtomicLong values = new AtomicLong();

    public OnceWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        super(nodes, recorder, random, ClientGroup.of("once", CLIENTS, 15));
    }

    @Override
    Runnable client(Random mine) {
        KvProcess process = new KvProcess(recorder, DEADLINE);
        return () -> {
            String value = "v" + values.incrementAndGet();
            String key = "once/" + mine.nextInt(5);
            List<Node> order = new ArrayList<>(nodes);
            Collections.shuffle(order, mine);
            boolean acknowledged = process.once(order, key, value, ATTEMPTS).isPresent();
            if (acknowledged && mine.nextInt(3) == 0) {
                process.resendLast(order.get(0), key, value);
            }
        };
    }
}
