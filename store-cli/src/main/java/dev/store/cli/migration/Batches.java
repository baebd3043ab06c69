package dev.store.cli.migration;

import dev.store.api.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Groups changes into batches that fit one request. */
final class Batches {
    /** A change can write a key and its companion key. */
    private static final int BATCH_CHANGES = Limits.IMPORT_ENTRIES / 2;

    /** A larger entry is written alone. */
    private static final int BATCH_BYTES = 256 * 1024;

    private final Consumer<List<Target.Change>> receiver;
    private final List<Target.Change> batch = new ArrayList<>();
    private int bytes;

    Batches(Consumer<List<Target.Change>> receiver) {
        this.receiver = receiver;
    }

    void add(Target.Change change) {
        if (batch.size() == BATCH_CHANGES || bytes + change.bytes() > BATCH_BYTES) {
            flush();
        }
        batch.add(change);
        bytes += change.bytes();
    }

    void flush() {
        if (!batch.isEmpty()) {
            receiver.accept(batch);
            batch.clear();
            bytes = 0;
        }
    }
}
