package dev.store.server.keys.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Bounds the bytes that denials and failed logins add to the audit file, and counts the ones that it suppresses. Thread-safe.
 *
 * <p>There are three limits per minute: for identical denials, for one source, and for all sources together. The last one holds
 * however many addresses, principals or names a flood uses. It also bounds this class's memory, because only a line that is written
 * adds an entry to the maps.
 */
final class DenialLimiter {
    static final Duration WINDOW = Duration.ofMinutes(1);
    static final Duration SUMMARY_INTERVAL = Duration.ofSeconds(10);
    static final int MAX_IDENTICAL = 100;

    /** Further sources share one summary line. */
    static final int MAX_NAMED_SOURCES = 10;

    private static final long MAX_WINDOW_BYTES = 1 << 20;

    /**
     * The divisor for the size limits. The denials of one time window may fill a quarter of an audit file, and one
     * source may use a quarter of that amount.
     */
    private static final int SHARES = 4;

    private final long maxBytes;
    private final LongSupplier nanos;

    private final Map<Source, Long> bytesBySource = new HashMap<>();
    private final Map<Denial, Integer> repetitions = new HashMap<>();
    private long bytes;
    private long windowStartNanos;

    private final Map<Source, Long> suppressed = new LinkedHashMap<>();
    private long suppressedOfOthers;
    private long firstSuppressedNanos;

    private record Source(AuditLine.Event event, String principal, String address, String via) {}

    private record Denial(Source source, String method, String reason) {}

    /** @param maxFileBytes the size at which the audit file is rotated */
    DenialLimiter(long maxFileBytes, LongSupplier nanos) {
        this.maxBytes = Math.min(MAX_WINDOW_BYTES, maxFileBytes / SHARES);
        this.nanos = nanos;
        this.windowStartNanos = nanos.getAsLong();
    }

    /** Whether a denial is to be written. Otherwise it is counted in the next summary. */
    synchronized boolean admit(AuditLine line) {
        long now = nanos.getAsLong();
        if (now - windowStartNanos >= WINDOW.toNanos()) {
            windowStartNanos = now;
            bytes = 0;
            bytesBySource.clear();
            repetitions.clear();
        }
        Source source = new Source(
                line.event(),
                line.principal(),
                line.caller().address(),
                line.caller().via());
        Denial denial = new Denial(source, line.method(), line.reason());
        if (bytes >= maxBytes
                || bytesBySource.getOrDefault(source, 0L) >= maxBytes / SHARES
                || repetitions.getOrDefault(denial, 0) >= MAX_IDENTICAL) {
            suppress(source, now);
            return false;
        }
        long length = line.text().length();
        bytes += length;
        bytesBySource.merge(source, length, Long::sum);
        repetitions.merge(denial, 1, Integer::sum);
        return true;
    }

    private void suppress(Source source, long now) {
        if (suppressed.isEmpty()) {
            firstSuppressedNanos = now;
        }
        if (suppressed.size() < MAX_NAMED_SOURCES || suppressed.containsKey(source)) {
            suppressed.merge(source, 1L, Long::sum);
        } else {
            suppressedOfOthers++;
        }
    }

    /** The summary lines if the oldest uncounted denial has waited for {@link #SUMMARY_INTERVAL}; otherwise empty. */
    synchronized String takeDueSummary() {
        return nanos.getAsLong() - firstSuppressedNanos >= SUMMARY_INTERVAL.toNanos() ? takeSummary() : "";
    }

    /** The lines that count the denials suppressed since the last summary; empty if there were none. */
    synchronized String takeSummary() {
        Instant now = Instant.now();
        StringBuilder lines = new StringBuilder();
        suppressed.forEach((source, count) -> lines.append(JsonLine.of(now, "suppressed", json -> {
            json.writeStringProperty("of", source.event.word());
            json.writeStringProperty("principal", source.principal);
            json.writeStringProperty("address", source.address);
            json.writeStringProperty("interface", source.via);
            json.writeNumberProperty("count", count);
        })));
        if (suppressedOfOthers > 0) {
            lines.append(JsonLine.of(now, "suppressed", json -> json.writeNumberProperty("count", suppressedOfOthers)));
        }
        suppressed.clear();
        suppressedOfOthers = 0;
        return lines.toString();
    }
}
