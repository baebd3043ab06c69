package dev.store.server.kernel.concurrent;

/**
 * Escalates an {@link Error} that a library would otherwise swallow, such as running out of memory for socket buffers.
 * The error goes to the default uncaught exception handler, which exits the process.
 */
public final class FatalErrors {
    private FatalErrors() {}

    /** Reports the error. Returns only if the handler does not exit the process. */
    public static void escalate(Error error) {
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        if (handler != null) {
            handler.uncaughtException(Thread.currentThread(), error);
        }
    }
}
