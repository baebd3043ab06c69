package dev.store.raft.consensus.ratis;

import java.lang.invoke.MethodHandles;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.util.ExitUtils;

/**
 * Prevents Ratis from changing JVM-wide state, such as system properties and the default exception handler, and from
 * exiting the JVM. The JVM may belong to a program that embeds Store.
 */
public final class RatisIsolation {
    private static final String ALLOCATOR_PROPERTY =
            "org.apache.ratis.thirdparty.io.netty.allocator.useCacheForAllThreads";

    /** Held here, because java.util.logging drops the level of a logger that nothing refers to. */
    private static final Logger SHADED_GRPC = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

    private RatisIsolation() {}

    /** Call this before the first member starts. Afterwards Ratis throws an exception where it would exit the JVM. */
    public static void apply() {
        // On first use, ExitUtils installs a default handler that exits the JVM on any uncaught exception.
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);

        // On first use, GrpcFactory sets a system property, to the value that is Netty's default anyway.
        boolean wasSet = System.getProperty(ALLOCATOR_PROPERTY) != null;
        try {
            MethodHandles.lookup().ensureInitialized(GrpcFactory.class);
        } catch (IllegalAccessException e) {
            throw new LinkageError("GrpcFactory is not public", e);
        }
        if (!wasSet) {
            System.clearProperty(ALLOCATOR_PROPERTY);
        }

        SHADED_GRPC.setLevel(Level.WARNING);
    }
}
