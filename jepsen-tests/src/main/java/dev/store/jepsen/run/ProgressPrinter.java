package dev.store.jepsen.run;

import dev.store.harness.Await;
import dev.store.jepsen.history.OpType;
import java.io.PrintStream;
import java.time.Duration;
import java.util.function.ToLongFunction;

/** Prints operation counts and the current fault every five seconds. */
final class ProgressPrinter implements AutoCloseable {
    private static final int EVERY_SECONDS = 5;

    private final ToLongFunction<OpType> count;
    private final PrintStream out;
    private final Thread thread = new Thread(this::run, "jepsen-progress");
    private volatile String fault = "";
    private volatile boolean stopped;

    ProgressPrinter(ToLongFunction<OpType> count, PrintStream out) {
        this.count = count;
        this.out = out;
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Sets the name of the current fault, or an empty string for none. */
    void during(String name) {
        fault = name;
    }

    @Override
    public void close() {
        stopped = true;
    }

    private void run() {
        for (int second = EVERY_SECONDS; ; second += EVERY_SECONDS) {
            Await.sleep(Duration.ofSeconds(EVERY_SECONDS));
            if (stopped) {
                return;
            }
            out.println("  " + second + " s: " + count.applyAsLong(OpType.OK) + " ok, " + count.applyAsLong(OpType.FAIL)
                    + " failed, " + count.applyAsLong(OpType.INFO) + " unknown"
                    + (fault.isEmpty() ? "" : "; injecting " + fault));
        }
    }
}
