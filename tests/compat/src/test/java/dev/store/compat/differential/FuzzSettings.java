package dev.store.compat.differential;

/** The seed and length of random request sequences. {@code tests/compat/differential} runs the long form. */
public final class FuzzSettings {
    private static final long DEFAULT_SEED = 20_261_227L;

    private FuzzSettings() {}

    public static long seed() {
        return Long.getLong("store.seed", DEFAULT_SEED);
    }

    /** Whether this is the long form, which also runs scenarios that wait for timeouts of many seconds. */
    public static boolean isLong() {
        return Boolean.getBoolean("differential.long");
    }

    /** Chooses a count for the form that is running. */
    public static int count(int shortForm, int longForm) {
        return isLong() ? longForm : shortForm;
    }
}
