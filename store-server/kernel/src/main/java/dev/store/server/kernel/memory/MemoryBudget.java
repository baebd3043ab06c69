package dev.store.server.kernel.memory;

import dev.store.api.v1.MemoryShare;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The overall memory budget for everything that clients add to a member: in-memory records, leases and open calls.
 *
 * <p>Each of these kinds also has its own limit. Those limits add up to more than the overall budget, so that any one
 * kind can use a large part of it. When the overall budget is full no records are added, and open calls get only the
 * memory that the records do not use. The rest of the heap is for caches and working memory.
 *
 * <p>A budget that is nearly full is reported in the status, and logged once each time it crosses the threshold.
 */
public final class MemoryBudget {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryBudget.class);
    private static final String TOGETHER = "all of these together";

    private final long maxBytes;
    private final Supplier<List<MemoryUse>> records;
    private final OpenCalls calls;
    private final Set<String> warned = new HashSet<>();
    private volatile List<MemoryUse> shares = List.of();

    /**
     * Creates a budget of two fifths of the heap.
     *
     * @param records the memory of replicated data, which is the same on all members
     * @param calls the calls that are open on this member
     */
    public MemoryBudget(Supplier<List<MemoryUse>> records, OpenCalls calls) {
        this(Runtime.getRuntime().maxMemory() / 5 * 2, records, calls);
    }

    MemoryBudget(long maxBytes, Supplier<List<MemoryUse>> records, OpenCalls calls) {
        this.maxBytes = maxBytes;
        this.records = records;
        this.calls = calls;
    }

    /** Recomputes the totals. Call it periodically. */
    public void refresh() {
        List<MemoryUse> all = new ArrayList<>(records.get());
        long held = all.stream().mapToLong(MemoryUse::heldBytes).sum();
        calls.setAvailableBytes(maxBytes - held);
        all.add(calls.memory());
        all.add(new MemoryUse(TOGETHER, held + calls.memory().heldBytes(), maxBytes));
        shares = List.copyOf(all);
        ResponseMemory.ofProcess().setClientDataBytes(held + calls.memory().heldBytes());
        for (MemoryUse share : all) {
            if (!share.isNearlyFull()) {
                warned.remove(share.of());
            } else if (warned.add(share.of())) {
                LOG.warn(
                        "{} (at the limit nothing more can be added; delete some, or raise -Xmx on all members)",
                        share);
            }
        }
    }

    /** Whether the overall budget is full. No records may be added then, even if their own budget has room. */
    public boolean isFull() {
        List<MemoryUse> last = shares;
        return !last.isEmpty() && last.get(last.size() - 1).isFull();
    }

    /** The unused part of the overall budget. */
    public long spareBytes() {
        List<MemoryUse> last = shares;
        return last.isEmpty() ? 0 : maxBytes - last.get(last.size() - 1).heldBytes();
    }

    /** Describes the budgets that are nearly full. */
    public List<String> problems() {
        return shares.stream()
                .filter(MemoryUse::isNearlyFull)
                .map(MemoryUse::toString)
                .toList();
    }

    public List<MemoryShare> toProto() {
        return shares.stream()
                .map(share -> MemoryShare.newBuilder()
                        .setOf(share.of())
                        .setHeldBytes(share.heldBytes())
                        .setMaxBytes(share.maxBytes())
                        .build())
                .toList();
    }
}
