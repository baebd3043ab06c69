package dev.store.server.testing;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * The seeds of random tests. Each test has a fixed seed. {@code -Dstore.seed=random} replaces it with a new one, and
 * {@code -Dstore.seed=N} with N. As a JUnit extension, this class adds that flag to the failure of a test.
 */
public final class Seeds implements TestExecutionExceptionHandler {
    // RandomSeed has replaced "random" with a number before any test runs.
    private static final @Nullable Long OVERRIDE = Long.getLong("store.seed");

    /** Returns the seed from {@code store.seed}, or the fixed seed if that property is not set. */
    public static long orElse(long fixed) {
        return OVERRIDE == null ? fixed : OVERRIDE;
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        if (OVERRIDE == null) {
            throw failure;
        }
        throw new AssertionError("repeat with -Dstore.seed=" + OVERRIDE + ": " + failure, failure);
    }
}
