package dev.store.raft.watch;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The queue of outputs that wait for one watcher's consumer, in delivery order. Guarded by the watcher. */
final class WatchBuffer {
    private final Deque<Buffered> waiting = new ArrayDeque<>(2);
    private int deliveries;
    private int bytes;

    // The number of events or key-value pairs of the first element that the consumer has already taken.
    private int taken;

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    int deliveries() {
        return deliveries;
    }

    int bytes() {
        return bytes;
    }

    void add(Buffered element) {
        // Of two consecutive progress notifications, only the later one is needed.
        if (isProgress(element) && !waiting.isEmpty() && isProgress(waiting.getLast())) {
            waiting.removeLast();
        }
        waiting.addLast(element);
        bytes += element.bytes();
        if (element instanceof Delivery) {
            deliveries++;
        }
    }

    /** Whether more deliveries fit. A single delivery always fits into an empty buffer, however large it is. */
    boolean fits(int moreDeliveries, long moreBytes, WatchOptions options) {
        if (bytes == 0 && moreDeliveries <= 1) {
            return true;
        }
        return deliveries + moreDeliveries <= options.bufferRevisions() && bytes + moreBytes <= options.bufferBytes();
    }

    void clear() {
        waiting.clear();
        deliveries = 0;
        bytes = 0;
        taken = 0;
    }

    /**
     * Drops all events, progress notifications and lagging notifications, and keeps the other outputs. A revision that
     * the consumer may have partly taken is also kept, with everything before it.
     */
    Dropped dropEvents() {
        long firstRevision = 0;
        boolean progress = false;
        List<Buffered> kept = new ArrayList<>();
        int begun = begun();
        int at = 0;
        for (Buffered element : waiting) {
            if (at++ < begun) {
                kept.add(element);
            } else if (element instanceof Delivery delivery) {
                firstRevision = firstRevision == 0 ? delivery.revision() : firstRevision;
            } else if (isProgress(element)) {
                progress = true;
            } else if (!(element instanceof Buffered.Mark mark && mark.output() instanceof WatchOutput.Lagging)) {
                kept.add(element);
            }
        }
        int takenOfHead = taken;
        clear();
        kept.forEach(this::add);
        taken = takenOfHead;
        return new Dropped(firstRevision, progress);
    }

    /** The number of elements up to the last one that belongs to a fragmented or partly taken revision. */
    private int begun() {
        int begun = taken > 0 ? 1 : 0;
        int at = 0;
        for (Buffered element : waiting) {
            at++;
            begun = element instanceof Delivery delivery && delivery.extent() != Delivery.Extent.WHOLE ? at : begun;
        }
        return begun;
    }

    /** Removes the elements of the next output; null if the buffer is empty. */
    @Nullable
    Taken take(int maxBytes, boolean fragment) {
        return switch (waiting.peekFirst()) {
            case null -> null;
            case Buffered.Mark mark -> {
                removeFirst();
                yield mark::output;
            }
            case Buffered.Entries entries -> takeEntries(entries, maxBytes);
            case Delivery delivery
            when fragment && (taken > 0 || delivery.bytes() > maxBytes) -> takePart(delivery, maxBytes);
            case Delivery delivery ->
                delivery.extent() == Delivery.Extent.WHOLE ? takeWhole(maxBytes) : takeAlone(delivery);
        };
    }

    private Taken takeEntries(Buffered.Entries entries, int maxBytes) {
        int from = taken;
        int to = from;
        int size = 0;
        while (to < entries.encoded().size()
                && (to == from || size + entries.encoded().get(to).size() <= maxBytes)) {
            size += entries.encoded().get(to).size();
            to++;
        }
        advance(to, entries.encoded().size());
        List<ByteString> part = entries.encoded().subList(from, to);
        return () -> new WatchOutput.SnapshotEntries(entries.revision(), EncodedList.of(part));
    }

    private Taken takePart(Delivery delivery, int maxBytes) {
        int from = taken;
        int to = from;
        int size = 0;
        while (to < delivery.size() && (to == from || size + delivery.bytes(to) <= maxBytes)) {
            size += delivery.bytes(to);
            to++;
        }
        int end = to;
        boolean more = end < delivery.size() || delivery.extent() == Delivery.Extent.PART;
        advance(end, delivery.size());
        return () -> new WatchOutput.Events(
                delivery.revision(), EncodedList.of(delivery.encoded().subList(from, end)), more);
    }

    private Taken takeAlone(Delivery part) {
        removeFirst();
        return () -> new WatchOutput.Events(
                part.revision(), EncodedList.of(part.encoded()), part.extent() == Delivery.Extent.PART);
    }

    private Taken takeWhole(int maxBytes) {
        List<Delivery> whole = new ArrayList<>();
        int size = 0;
        while (waiting.peekFirst() instanceof Delivery next
                && next.extent() == Delivery.Extent.WHOLE
                && (whole.isEmpty() || size + next.bytes() <= maxBytes)) {
            whole.add(next);
            size += next.bytes();
            removeFirst();
        }
        long revision = whole.get(whole.size() - 1).revision();
        return () -> new WatchOutput.Events(revision, whole.get(0).together(whole), false);
    }

    private void advance(int to, int size) {
        if (to == size) {
            removeFirst();
        } else {
            taken = to;
        }
    }

    private void removeFirst() {
        Buffered removed = waiting.removeFirst();
        bytes -= removed.bytes();
        if (removed instanceof Delivery) {
            deliveries--;
        }
        taken = 0;
    }

    private static boolean isProgress(Buffered element) {
        return element instanceof Buffered.Mark mark && mark.output() instanceof WatchOutput.Progress;
    }

    /**
     * Elements that were removed from the buffer. They are converted to an output outside any lock, because that may
     * need encoding.
     */
    interface Taken {
        WatchOutput output();
    }

    /**
     * A summary of the dropped elements.
     *
     * @param firstRevision the revision of the first dropped events; 0 if there were none
     * @param progress whether a progress notification was dropped
     */
    record Dropped(long firstRevision, boolean progress) {}
}
