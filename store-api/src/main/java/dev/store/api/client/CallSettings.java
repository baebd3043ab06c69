package dev.store.api.client;

import dev.store.api.Limits;
import java.time.Duration;

/**
 * The options of calls. Immutable; views such as {@link KvClient#serializable()} have modified copies.
 *
 * @param namespace namespace of the keys; empty means "default"
 * @param timeoutNanos timeout of a call including retries, in ns
 * @param serializable whether a member may serve reads from its local state
 * @param atLeast minimum revision of reads; 0 means none
 * @param exactlyOnce whether writes carry an operation id
 * @param readYourWrites whether serializable reads reflect at least the highest revision that this client has seen
 */
record CallSettings(
        String namespace,
        long timeoutNanos,
        boolean serializable,
        long atLeast,
        boolean exactlyOnce,
        boolean readYourWrites) {

    /**
     * Far below {@link Limits#OPERATION_MEMORY}, so that the members can still deduplicate the last retry of a write.
     */
    static final Duration LONGEST_TIMEOUT = Limits.OPERATION_MEMORY.dividedBy(2);

    static final CallSettings DEFAULT = new CallSettings("", 5_000_000_000L, false, 0, true, true);

    CallSettings withNamespace(String name) {
        return new CallSettings(name, timeoutNanos, serializable, atLeast, exactlyOnce, readYourWrites);
    }

    CallSettings withTimeout(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
            throw new IllegalArgumentException(
                    "timeout: " + timeout + " (expected: more than 0 and at most " + LONGEST_TIMEOUT + ")");
        }
        return new CallSettings(namespace, timeout.toNanos(), serializable, atLeast, exactlyOnce, readYourWrites);
    }

    CallSettings withSerializable(boolean wanted) {
        return new CallSettings(namespace, timeoutNanos, wanted, atLeast, exactlyOnce, readYourWrites);
    }

    CallSettings withAtLeast(long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException("revision: " + revision + " (expected: >= 0)");
        }
        return new CallSettings(namespace, timeoutNanos, serializable, revision, exactlyOnce, readYourWrites);
    }

    CallSettings withExactlyOnce(boolean wanted) {
        return new CallSettings(namespace, timeoutNanos, serializable, atLeast, wanted, readYourWrites);
    }

    CallSettings withReadYourWrites(boolean wanted) {
        return new CallSettings(namespace, timeoutNanos, serializable, atLeast, exactlyOnce, wanted);
    }
}
