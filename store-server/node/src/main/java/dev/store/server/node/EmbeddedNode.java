package dev.store.server.node;

import dev.store.api.Internal;
import dev.store.api.v1.MemberRole;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.consensus.ratis.RatisIsolation;
import dev.store.raft.consensus.recovery.FatalHandler;
import dev.store.server.kernel.node.LogSetup;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.SettingsException;
import dev.store.server.kernel.settings.SettingsSources;
import dev.store.server.node.runtime.ProcessLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A node in a JVM that belongs to another program. Internal: {@code store-testing} loads this class in an isolated class loader
 * and calls it by reflection, so its signatures use only JDK types.
 *
 * <p>Unlike {@link NodeProcess}, it reads no environment variables and changes no JVM-wide state. A fatal error stops only this
 * node. Thread-safe.
 */
@Internal
public final class EmbeddedNode {
    static {
        LogSetup.embed();
        RatisIsolation.apply();
    }

    private final ServerSettings settings;

    /** Null while the node is stopped. Written under the lock of this object. */
    private volatile @Nullable StoreServer server;

    private volatile @Nullable String failure;

    /**
     * Creates a stopped node.
     *
     * @param flags the settings by their dotted names
     * @throws IllegalArgumentException if a setting is unknown or invalid
     */
    public EmbeddedNode(Map<String, String> flags) {
        try {
            settings = Features.ALL.settings(new SettingsSources(null, Map.of(), flags));
        } catch (SettingsException e) {
            // The loader names the settings as flags of the command line.
            throw new IllegalArgumentException(
                    String.join("; ", e.problems()).replace("--", "").replace("unknown flag", "unknown setting"), e);
        }
        if (flags.containsKey("log.level")) {
            ProcessLog.setLevel(settings.log().level());
        }
    }

    /** Starts the node unless it is running. Returns when its ports are open, which is before a leader is known. */
    public synchronized void start() throws IOException {
        if (server == null) {
            failure = null;
            Run run = new Run();
            run.started = StoreServer.start(Features.ALL, settings, run, List.of());
            server = run.started;
        }
    }

    /** Stops the node gracefully if it is running. Its data stays. */
    public synchronized void stop() {
        StoreServer running = server;
        server = null;
        if (running != null) {
            running.close();
        }
    }

    /** Returns whether the node has been started and has not stopped since. */
    public boolean isRunning() {
        return server != null;
    }

    /** Returns whether the node knows a leader and has caught up with it. */
    public boolean isReady() {
        StoreServer running = server;
        return running != null && running.replica().info().ready();
    }

    /** Returns whether the node is the leader and is ready. */
    public boolean isLeader() {
        StoreServer running = server;
        ReplicaInfo info = running == null ? null : running.replica().info();
        return info != null && info.ready() && info.role() == MemberRole.MEMBER_ROLE_LEADER;
    }

    /** Returns the fatal error that stopped the node since its last start, or null. */
    public @Nullable String failure() {
        return failure;
    }

    /** Handles the errors of one run. A late error of an earlier run must not stop the current one. */
    private final class Run implements FatalHandler {
        private @Nullable StoreServer started;

        @Override
        public void fatal(String reason, @Nullable Throwable cause) {
            LoggerFactory.getLogger(EmbeddedNode.class)
                    .error("FATAL: stopping: member={} {}", settings.node().name(), reason, cause);
            ifCurrent(() -> {
                failure = reason;
                stop();
            });
        }

        @Override
        public void restart(String reason) {
            ifCurrent(() -> {
                try {
                    stop();
                    start();
                } catch (IOException | RuntimeException e) {
                    failure = "the restart failed (" + reason + "): " + e;
                }
            });
        }

        /** Runs on a new thread, because the caller may hold locks that stopping needs. */
        private void ifCurrent(Runnable action) {
            Runnable guarded = () -> {
                synchronized (EmbeddedNode.this) {
                    if (started != null && started == server) {
                        action.run();
                    }
                }
            };
            new Thread(guarded, "store-embedded-failure").start();
        }
    }
}
