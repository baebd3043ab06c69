package dev.store.server.consul.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.CompactRequest;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.OneNode;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests blocking queries whose index is older than the history. */
@Tag("slow")
class CompactedIndexTest extends OneNode {
    private static final Duration AT_ONCE = Duration.ofMinutes(1);

    private ConsulClient consul;
    private String prefix;

    @BeforeEach
    void fill() {
        consul = new ConsulClient(node().server().clientPort());
        prefix = "kv/" + node().revision() + "x".repeat(300) + "/";
        consul.put(prefix + "a", "1");
        consul.put(prefix + "b", "2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"?recurse", "?keys", "a?stale"})
    void aCompactedDeletionEndsTheWait(String query) {
        long index = consul.get(prefix + query).index();
        consul.delete(prefix + "a");
        compact();

        // The second client finds the first one's read.
        assertWakes(query, index);
        assertWakes(query, index);
    }

    @Test
    void aMemberThatHasNeverReadThePrefixRaisesTheIndex() {
        long index = node().revision();
        consul.delete(prefix + "a");
        compact();

        assertWakes("?recurse", index);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeletionBeforeTheMembersFirstReadEndsTheWait(boolean readsBeforeCompaction) {
        long index = node().revision();
        consul.delete(prefix + "a");
        if (readsBeforeCompaction) {
            consul.get(prefix + "?recurse");
        }
        compact();
        consul.get(prefix + "?recurse");

        assertWakes("?recurse", index);
    }

    @Test
    void aDeletionBehindANewerPutEndsTheWait() {
        consul.get(prefix + "?recurse");
        consul.put(prefix + "c", "3");
        long index = node().revision();
        consul.delete(prefix + "a");
        consul.get(prefix + "?recurse");
        compact();
        consul.get(prefix + "?recurse");

        assertWakes("?recurse", index);
    }

    @Test
    void aPrefixThatAWatchFoundUnchangedKeepsItsIndexAfterACompaction() {
        consul.put("kv/other", "written before the first read");
        long index = consul.get(prefix + "?recurse").index();
        String poll = prefix + "?recurse&index=" + index + "&wait=500ms";
        assertThat(consul.get(poll).index()).isEqualTo(index);
        compact();

        assertThat(consul.get(poll).index()).isEqualTo(index);
    }

    @ParameterizedTest
    @ValueSource(strings = {"?recurse", "a?stale", "absent?stale"})
    void aQuietQueryKeepsItsIndexAndWaits(String query) {
        long index = consul.get(prefix + query).index();
        compact();
        String poll = prefix + query + "&index=" + index + "&wait=200ms";
        assertThat(consul.get(poll).index()).isEqualTo(index);

        long startNanos = System.nanoTime();
        assertThat(consul.get(poll).index()).isEqualTo(index);
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
    }

    private void assertWakes(String query, long index) {
        assertThat(consul.getAsync(prefix + query + "&wait=10m&index=" + index).thenApply(Response::index))
                .succeedsWithin(AT_ONCE)
                .matches(later -> later > index);
    }

    private void compact() {
        consul.put("kv/other", Long.toString(node().revision()));
        consul.put("kv/other", Long.toString(node().revision()));
        node().kv()
                .compact(CompactRequest.newBuilder()
                        .setRevision(node().revision())
                        .build());
    }
}
