package dev.store.server.keys.audit;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes audit lines on its own thread, so that calls never wait for the disk. Lines that do not fit into the queue or onto the disk
 * are lost. Their number is reported in the log, in the node's status, and in the file once it can be written again.
 */
final class AuditLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    /** Lines are dropped when this many are queued. Administrative actions are dropped only at twice this number. */
    static final int QUEUE = 10_000;

    private static final int BATCH_SIZE = 500;

    private final RotatedFile file;
    private final DenialLimiter limiter;
    private final BlockingQueue<AuditLine> queue = new ArrayBlockingQueue<>(2 * QUEUE);
    private final AtomicLong lost = new AtomicLong();
    private final Thread writer = new Thread(this::run, "store-audit");
    private volatile boolean closed;
    private volatile @Nullable String failure;

    /** @param limiter supplies the summaries of suppressed denials */
    AuditLog(RotatedFile file, DenialLimiter limiter) {
        this.limiter = limiter;
        this.file = file;
        writer.setDaemon(true);
    }

    void start() {
        writer.start();
    }

    void add(AuditLine line) {
        boolean hasRoom = line.event() == AuditLine.Event.ACT || queue.size() < QUEUE;
        if (!hasRoom || !queue.offer(line)) {
            lost.incrementAndGet();
        }
    }

    /** The problem to report in the node's status, if any. */
    Optional<String> problem() {
        long count = lost.get();
        String why = failure;
        if (why == null && count == 0) {
            return Optional.empty();
        }
        return Optional.of("audit: " + count + " lines were lost"
                + (why == null
                        ? " because they arrived faster than they could be written"
                        : ", the file cannot be written: " + why));
    }

    private void run() {
        List<AuditLine> lines = new ArrayList<>();
        while (!closed || !queue.isEmpty()) {
            try {
                AuditLine first = queue.poll(200, TimeUnit.MILLISECONDS);
                if (first != null) {
                    lines.add(first);
                    queue.drainTo(lines, BATCH_SIZE - 1);
                    write(lines);
                }
                append(limiter.takeDueSummary());
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                LOG.error("audit: failed to format lines", e);
            }
            lines.clear();
        }
        append(limiter.takeSummary());
    }

    void write(List<AuditLine> lines) {
        append(lines.stream().map(AuditLine::text).collect(Collectors.joining()));
    }

    private void append(String lines) {
        if (lines.isEmpty()) {
            return;
        }
        long before = lost.get();
        String loss = before == 0
                ? ""
                : JsonLine.of(Instant.now(), "lost", json -> json.writeNumberProperty("lines", before));
        try {
            file.append(loss + lines);
            lost.addAndGet(-before);
            if (failure != null || before > 0) {
                LOG.warn("audit: writing has resumed; {} lines were lost", before);
            }
            failure = null;
        } catch (IOException e) {
            lost.addAndGet(lines.lines().count());
            if (failure == null) {
                LOG.error(
                        "audit: cannot write the file, so the node continues without an audit log:"
                                + " cause={} (expected: free disk space, and write permission on audit.file)",
                        e.toString());
            }
            failure = e.toString();
        }
    }

    /** Flushes the queue, waiting at most a few seconds. */
    @Override
    public void close() {
        closed = true;
        try {
            writer.join(3_000);
            file.close();
        } catch (IOException e) {
            LOG.warn("audit: the file could not be closed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
