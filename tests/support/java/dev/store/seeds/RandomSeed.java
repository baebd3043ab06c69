package dev.store.seeds;

import java.util.concurrent.ThreadLocalRandom;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Replaces {@code -Dstore.seed=random} with a number before the first test runs. A random test reads its seed with {@code
 * Long.getLong("store.seed", FIXED)}, and reports it when it fails.
 */
public final class RandomSeed implements LauncherSessionListener {
    static final String PROPERTY = "store.seed";

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        String seed = System.getProperty(PROPERTY, "0");
        if (seed.equals("random")) {
            System.setProperty(
                    PROPERTY, Integer.toString(ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE)));
        } else if (Long.getLong(PROPERTY) == null && !seed.equals("0")) {
            throw new IllegalArgumentException(PROPERTY + ": " + seed + " (expected: random, or a number)");
        }
    }
}
