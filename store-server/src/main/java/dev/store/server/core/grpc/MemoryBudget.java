package dev.store.server.core.grpc;

import dev.store.api.v1.MemoryShare;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory for all that clients add to a member, together: records that it must have at hand, leases, open calls. Each has a share,
 * but the shares add up to more, so that any of them can be used well. Past the whole no records are added, and calls get what the
 * records leave. The rest of the heap is for what can be done without, and for the work itself.
 *
 * <p>Tells of shares that are nearly used up: in the log, once each time, and in the status.
 */
public final class MemoryBudget {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryBudget.class);
    private static final String TOGETHER = "all of these together";

    private final long maxBytes;
    private final Supplier<List<MemoryUse>> records;
    private final OpenCalls calls;
    private final Set<String> told = new HashSet<>();
    private volatile List<MemoryUse> shares = List.of();

    /**
     * Makes the budget of two fifths of the heap.
     *
     * @param records what is held by all members alike
     * @param calls what is open at this one
     */
    public MemoryBudget(Supplier<List<MemoryUse>> records, OpenCalls calls) {
        this(Runtime.getRuntime().maxMemory() / 5 * 2, records, calls);
    }

    MemoryBudget(long maxBytes, Supplier<List<MemoryUse>> records, OpenCalls calls) {
        this.maxBytes = maxBytes;
        this.records = records;
        this.calls = calls;
    }

    /** Adds up anew; to be done every now and then. */
    public void look() {
        List<MemoryUse> all = new ArrayList<>(records.get());
        long held = all.stream().mapToLong(MemoryUse::heldBytes).sum();
        calls.within(maxBytes - held);
        all.add(calls.memory());
        all.add(new MemoryUse(TOGETHER, held + calls.memory().heldBytes(), maxBytes));
        shares = List.copyOf(all);
        for (MemoryUse share : all) {
            if (!share.isShort()) {
                told.remove(share.of());
            } else if (told.add(share.of())) {
                LOG.warn("{} (past it nothing is added; remove some, or raise -Xmx on all members)", share);
            }
        }
    }

    /** Whether no records may be added, although their own share may have room. */
    public boolean isFull() {
        List<MemoryUse> last = shares;
        return !last.isEmpty() && last.get(last.size() - 1).isFull();
    }

    /** What is short, in words. */
    List<String> problems() {
        return shares.stream()
                .filter(MemoryUse::isShort)
                .map(MemoryUse::toString)
                .toList();
    }

    List<MemoryShare> toProto() {
        return shares.stream()
                .map(share -> MemoryShare.newBuilder()
                        .setOf(share.of())
                        .setHeldBytes(share.heldBytes())
                        .setMaxBytes(share.maxBytes())
                        .build())
                .toList();
    }
}
