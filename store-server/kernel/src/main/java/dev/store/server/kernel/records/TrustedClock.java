package dev.store.server.kernel.records;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock of all jobs that delete by age. It counts only time that this member has observed: a revision is as old as the member
 * has run since it applied that revision, by the monotonic clock. Thread-safe.
 *
 * <p>No wall clock can prove an age. A clock may start years ahead, more than once, and it stamps the log while it is wrong. Time that
 * is not counted, such as a stop or the time before the member joined, only keeps data longer. A file carries the count across
 * restarts, so its loss is harmless too.
 */
public final class TrustedClock implements RecordAge {
    /** The file's name in the data directory. */
    public static final String FILE = "uptime";

    private static final Logger LOG = LoggerFactory.getLogger(TrustedClock.class);

    /** Thinning the samples underestimates an age by at most this fraction. Their number grows with the logarithm of the uptime. */
    private static final int RESOLUTION = 64;

    private final Path file;
    private final LongSupplier nanoTime;
    private final LongSupplier wallTimeMs;
    private final LongSupplier revision;
    private final long startNanos;
    private final long earlierUptimeMs;
    private final Object saving = new Object();

    /** The uptime at which each sampled revision had been applied. Both rise together. */
    @GuardedBy("this")
    private final NavigableMap<Long, Long> samples = new TreeMap<>();

    /**
     * Continues the count in a file, if it is intact.
     *
     * @param revision the member's revision; 0 while it has not caught up
     */
    public TrustedClock(Path file, LongSupplier nanoTime, LongSupplier wallTimeMs, LongSupplier revision) {
        this.file = file;
        this.nanoTime = nanoTime;
        this.wallTimeMs = wallTimeMs;
        this.revision = revision;
        this.startNanos = nanoTime.getAsLong();
        ByteBuffer saved = read(file);
        this.earlierUptimeMs = saved.getLong();
        while (saved.hasRemaining()) {
            samples.put(saved.getLong(), saved.getLong());
        }
    }

    /** Starts to count the age of the revisions that were applied since the last call. */
    public synchronized void observe() {
        long current = revision.getAsLong();
        if (current <= 0 || (!samples.isEmpty() && current == samples.lastKey())) {
            return;
        }
        if (!samples.isEmpty() && current < samples.lastKey()) {
            // The state was replaced, so the sampled revisions may come to mean other writes.
            samples.clear();
        }
        long nowMs = uptimeMs();
        samples.put(current, nowMs);
        thin(nowMs);
    }

    /** Drops each sample whose revisions lose little of their age if they count from the next one. */
    @GuardedBy("this")
    private void thin(long nowMs) {
        long keptMs = samples.firstEntry().getValue();
        Iterator<Map.Entry<Long, Long>> rest = samples.subMap(samples.firstKey(), false, samples.lastKey(), false)
                .entrySet()
                .iterator();
        while (rest.hasNext()) {
            Map.Entry<Long, Long> sample = rest.next();
            long nextMs = samples.higherEntry(sample.getKey()).getValue();
            if (nextMs - keptMs <= (nowMs - nextMs) / RESOLUTION) {
                rest.remove();
            } else {
                keptMs = sample.getValue();
            }
        }
    }

    /** The wall clock must confirm the observed age, because an import can store a record under an old revision. */
    @Override
    public synchronized long ageMs(long timestampMs, long written) {
        Map.Entry<Long, Long> seen = samples.ceilingEntry(written);
        return Math.min(wallTimeMs.getAsLong() - timestampMs, seen == null ? 0 : uptimeMs() - seen.getValue());
    }

    /** The newest revision that is known to have been applied at least this long ago; 0 if there is none. */
    public synchronized long revisionOlderThan(Duration age) {
        long latestMs = uptimeMs() - age.toMillis();
        return samples.reversed().entrySet().stream()
                .filter(sample -> sample.getValue() <= latestMs)
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    private long uptimeMs() {
        return earlierUptimeMs + TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos);
    }

    /** Writes the file, which blocks. It is not synced, because an older or a damaged file only delays deletions. */
    public void save() {
        synchronized (saving) {
            Path partial = file.resolveSibling(file.getFileName() + ".tmp");
            try {
                Files.write(partial, encode());
                Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                LOG.warn("cannot write {}, so old data is kept longer after a restart: {}", file, e.toString());
            }
        }
    }

    /** The uptime, the samples and a checksum, each number in eight bytes. */
    private synchronized byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES * (samples.size() + 1));
        bytes.putLong(uptimeMs());
        samples.forEach((sampled, atMs) -> bytes.putLong(sampled).putLong(atMs));
        return bytes.putLong(checksum(bytes.array())).array();
    }

    /** The file without its checksum; an uptime of 0 if it is missing or damaged. */
    private static ByteBuffer read(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            int end = bytes.length - Long.BYTES;
            if (end > 0
                    && bytes.length % (2 * Long.BYTES) == 0
                    && ByteBuffer.wrap(bytes).getLong(end) == checksum(bytes)) {
                return ByteBuffer.wrap(bytes, 0, end);
            }
            LOG.warn("{} is damaged, so the ages of all data count from now", file);
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist yet", file);
        } catch (IOException e) {
            LOG.warn("cannot read {}, so the ages of all data count from now: {}", file, e.toString());
        }
        return ByteBuffer.allocate(Long.BYTES);
    }

    private static long checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - Long.BYTES);
        return crc.getValue();
    }
}
