package dev.store.server.keys.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.Caller;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the rate limits on denials in the audit log. */
class DenialLimiterTest {
    private static final int FILE_BYTES = 64 << 10;
    private static final int FLOOD = 5_000;

    private final AtomicLong nanos = new AtomicLong();
    private final DenialLimiter limiter = new DenialLimiter(FILE_BYTES, nanos::get);

    @Test
    void aFloodIsBoundedAndCountedHoweverItVaries() throws IOException {
        List<IntFunction<AuditLine>> floods = List.of(
                i -> denial("", "10.0.0.1", "same"),
                i -> denial("", "10.0." + i / 256 + "." + i % 256, "same"),
                i -> denial("user" + i, "10.0.0.1", "same"),
                i -> denial("user" + i, "::" + i, i + "\u0001".repeat(2_000)));
        for (IntFunction<AuditLine> flood : floods) {
            nanos.addAndGet(DenialLimiter.WINDOW.toNanos());

            List<AuditLine> written = IntStream.range(0, FLOOD)
                    .mapToObj(flood)
                    .filter(limiter::admit)
                    .toList();
            List<JsonNode> summary = parse(limiter.takeSummary());

            assertThat(written.stream().mapToInt(line -> line.text().length()).sum())
                    .isBetween(1, FILE_BYTES / 2);
            assertThat(summary).hasSizeBetween(1, DenialLimiter.MAX_NAMED_SOURCES + 1);
            assertThat(summary.stream()
                            .mapToInt(line -> line.get("count").asInt())
                            .sum())
                    .isEqualTo(FLOOD - written.size());
        }
    }

    @Test
    void oneNoisySourceDoesNotHideAnother() {
        IntStream.range(0, FLOOD).forEach(i -> limiter.admit(denial("", "10.0.0.1", "name" + i)));

        assertThat(limiter.admit(denial("", "10.0.0.1", "one more"))).isFalse();
        assertThat(limiter.admit(denial("alice", "10.0.0.1", "why"))).isTrue();
    }

    @Test
    void aRepeatedDenialDoesNotHideADifferentOneOfTheSameSource() {
        DenialLimiter roomy = new DenialLimiter(100 << 20, nanos::get);

        assertThat(IntStream.range(0, FLOOD).filter(i -> roomy.admit(denial("", "10.0.0.1", "same"))))
                .hasSize(DenialLimiter.MAX_IDENTICAL);
        assertThat(roomy.admit(denial("", "10.0.0.1", "other"))).isTrue();
    }

    @Test
    void aSummaryNamesItsSourceAndIsDueOnceAfterItsInterval() throws IOException {
        IntStream.range(0, FLOOD).forEach(i -> limiter.admit(denial("alice", "10.0.0.1", "why")));
        assertThat(limiter.takeDueSummary()).isEmpty();

        nanos.addAndGet(DenialLimiter.SUMMARY_INTERVAL.toNanos());

        assertThat(parse(limiter.takeDueSummary()))
                .singleElement()
                .asString()
                .contains(
                        "\"event\":\"suppressed\",\"of\":\"refused\",\"principal\":\"alice\",\"address\":\"10.0.0.1\"");
        assertThat(limiter.takeDueSummary()).isEmpty();
    }

    private static AuditLine denial(String principal, String address, String reason) {
        Caller caller = Caller.anonymous(address, "dns").as(principal, 0);
        return AuditLine.refused(AuditLine.Event.REFUSED, caller, "query", reason);
    }

    private static List<JsonNode> parse(String lines) throws IOException {
        return new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(lines)
                .readAll();
    }
}
