package dev.store.server.core.grpc;

/**
 * What is left to do about an {@link Error} that somebody below would catch and forget, such as that no memory is left for
 * sockets: it goes where errors go that nobody catches, which ends the process.
 */
public final class LastResort {
    private LastResort() {}

    /** Tells of the error; returns only where the process does not end by it. */
    public static void failed(Error error) {
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        if (handler != null) {
            handler.uncaughtException(Thread.currentThread(), error);
        }
    }
}
