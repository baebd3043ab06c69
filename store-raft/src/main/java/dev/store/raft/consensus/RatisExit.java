package dev.store.raft.consensus;

import org.apache.ratis.util.ExitUtils;

/** Controls whether Ratis may call {@link System#exit}, as it does when it cannot bind its port. */
public final class RatisExit {
    private RatisExit() {}

    /** Makes Ratis throw an exception instead of exiting. For a member that does not own its JVM. */
    public static void disable() {
        // On first use, ExitUtils installs a default handler that exits the JVM on any uncaught exception.
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);
    }
}
