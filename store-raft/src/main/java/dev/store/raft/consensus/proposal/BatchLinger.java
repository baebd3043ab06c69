package dev.store.raft.consensus.proposal;

/**
 * Decides how long the next batch waits for more commands after the previous entry has completed, like Kafka's
 * {@code linger.ms}. The clients of the previous entry are about to send their next commands. Proposing at once, with
 * the few commands that were queued meanwhile, would split the clients into two groups that take turns. That doubles
 * the number of entries, and the fixed cost of an entry exceeds the cost of its commands. A batch waits only for
 * clients that were just active, so a single client never waits.
 *
 * <p>Not thread-safe: the proposer's lock guards it.
 */
final class BatchLinger {
    /** The wait is at most the latency of the last entry divided by this number. */
    static final int SHARE = 4;

    /**
     * The longest wait. A longer one saves some CPU under many clients, but raises the latency at moderate rates.
     */
    static final long MAX_NANOS = 1_000_000;

    /** While entries are saved, a batch waits this long for so many commands. */
    private static final long SAVING_NANOS = 20_000_000;

    private static final int SAVING_COMMANDS = 500;

    private volatile boolean saving;
    private int targetCommands = 1;
    private long until;

    /**
     * Records that an entry has completed.
     *
     * @param commands the number of commands in it
     * @param queued the number of commands that wait for the next entry
     * @param now the time in nanoseconds
     * @param took how long the entry was in flight, in nanoseconds
     */
    void completed(int commands, int queued, long now, long took) {
        // Some clients have no next command, and the slowest ones are not worth delaying all others for.
        targetCommands = saving ? SAVING_COMMANDS : Math.max(1, (commands + queued) * 3 / 4);
        until = now + (saving ? SAVING_NANOS : Math.min(MAX_NANOS, took / SHARE));
    }

    /** See {@link Proposer#saveEntries}. Any thread may call it. */
    void saveEntries(boolean save) {
        saving = save;
    }

    /** The number of commands that the next entry waits for. */
    int targetCommands() {
        return targetCommands;
    }

    /** The remaining wait in nanoseconds; 0 or less if the next entry is due. */
    long remaining(int queued, long now) {
        return queued >= targetCommands ? 0 : until - now;
    }
}
