package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.Keyspace;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the gate while a new cluster applies its first entry. */
class FeatureLevelGateTest {
    private final FeatureLevelGate gate = new FeatureLevelGate(new KeyspaceHolder(), () -> {});

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void theFirstEntryNeverClosesTheGate(int readsBeforeIt) {
        assertThat(gate.admits(firstEntryAfter(readsBeforeIt, FeatureLevel.MINIMUM)))
                .isTrue();
    }

    @Test
    void aFirstEntryOfAnOlderLevelClosesTheGate() {
        assertThat(gate.admits(firstEntryAfter(0, FeatureLevel.MINIMUM - 1))).isFalse();
    }

    /** An empty keyspace that applies an entry of the given level after some reads. */
    private static Keyspace firstEntryAfter(int reads, int level) {
        AtomicInteger done = new AtomicInteger();
        return (Keyspace) Proxy.newProxyInstance(
                Keyspace.class.getClassLoader(), new Class<?>[] {Keyspace.class}, (_, method, _) -> {
                    boolean applied = done.getAndIncrement() >= reads;
                    return switch (method.getName()) {
                        case "featureLevel" -> applied ? level : 1;
                        case "revision", "wallTimeMs" -> applied ? 1L : 0L;
                        default -> throw new UnsupportedOperationException(method.getName());
                    };
                });
    }
}
