package dev.store.server.node;

import dev.store.raft.NamedThreads;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.consensus.datadir.DamagedFiles;
import dev.store.raft.consensus.recovery.FatalHandler;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.node.DataDirectoryCheck;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.kernel.node.StartFailure;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.kernel.settings.OptionalPort;
import dev.store.server.kernel.settings.RedactedSettings;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.kernel.settings.SettingsPrinter;
import dev.store.server.kernel.settings.TlsProvider;
import dev.store.server.kernel.tls.TlsException;
import dev.store.server.node.runtime.DeserializationFilter;
import dev.store.server.node.runtime.DirectMemoryWatchdog;
import dev.store.server.node.runtime.ProcessLog;
import dev.store.server.node.runtime.ServerVersion;
import dev.store.server.node.runtime.YoungGeneration;
import dev.store.server.node.warmup.WarmUp;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node as a standalone process: sets up the JVM, starts the node, and exits when the node stops or fails. */
public final class NodeProcess implements FatalHandler {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

    private final ServerSettings settings;
    private final ServerModule settingsReport;
    private final Duration timeout;
    /** Null until the node has started. Guarded by this. */
    private @Nullable StoreServer server;

    /** Guarded by this. */
    private @Nullable Thread warmUp;

    private NodeProcess(ServerSettings settings) {
        this.settings = settings;
        this.settingsReport =
                (context, ports) -> context.statusReporter().reportSettings(RedactedSettings.of(settings));
        this.timeout = settings.node().shutdownTimeout();
    }

    /**
     * Starts the node and returns. The node's threads keep the process alive.
     *
     * @throws StartFailure if it cannot start
     */
    public static void start(ServerSettings settings, PrintStream out) {
        ProcessLog.open(settings.log().level(), NodeProcess::outOfMemory);
        DeserializationFilter.install();
        Thread.setDefaultUncaughtExceptionHandler(NodeProcess::uncaught);
        // Netty would make each start wait for Java Flight Recorder, which is rarely running. Set the property to get
        // Netty's events.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        limitBufferArenas();
        long pid = ProcessHandle.current().pid();
        LOG.info(
                "starting: member={} cluster={} version={} commit={} java={} pid={} set=[{}]",
                settings.node().name(),
                settings.cluster().name(),
                ServerVersion.current(),
                ServerVersion.commit(),
                Runtime.version(),
                pid,
                SettingsPrinter.settings(settings));
        PortCheck.check("client.listen", settings.client().listen());
        PortCheck.check("raft.listen", settings.raft().listen());
        for (OptionalPort port : settings.optionalPorts()) {
            if (port.chosen()) {
                port.listen()
                        .ifPresent(
                                listen -> PortCheck.check(port.listenSetting().name(), listen, port.hasUdp()));
            }
        }
        DataDirectoryCheck.check(settings.node().data());
        if (settings.tls().provider() == TlsProvider.BORINGSSL) {
            // Netty unpacks the library for a moment. In a container, the temporary directory may be read-only.
            System.getProperties()
                    .putIfAbsent(
                            "io.netty.native.workdir",
                            settings.node().data().resolve("native").toString());
        }
        NodeProcess process = new NodeProcess(settings);
        process.open();
        Runtime.getRuntime().addShutdownHook(new Thread(process::stop, "store-stop"));
        long leases = process.leases();
        Thread keepAlive = new Thread(() -> watchMemory(leases), "store-main");
        keepAlive.setDaemon(false);
        keepAlive.start();
        out.println("store: " + settings.node().name() + " serves clients on "
                + settings.client().advertise() + " (raft " + settings.raft().advertise() + ", data "
                + settings.node().data().toAbsolutePath().normalize() + ", pid " + pid + ")");
        out.flush();
        SystemdReadiness.report(process::info);
    }

    private synchronized long leases() {
        return server == null
                ? 0
                : server.replica().leaseCounts().values().stream().reduce(0L, Long::sum);
    }

    private synchronized Optional<ReplicaInfo> info() {
        return Optional.ofNullable(server).map(running -> running.replica().info());
    }

    /**
     * Gives each allocator of both copies of Netty one arena per event loop, and chunks of 1 MiB. Netty's default is four times
     * as many arenas, and each keeps a chunk resident.
     */
    private static void limitBufferArenas() {
        String arenas = String.valueOf(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
        for (String netty : List.of("io.netty", "org.apache.ratis.thirdparty.io.netty")) {
            System.getProperties().putIfAbsent(netty + ".allocator.numDirectArenas", arenas);
            System.getProperties().putIfAbsent(netty + ".allocator.maxOrder", "7");
        }
    }

    /** Exits immediately, without shutdown hooks, because continuing could lose or damage data. */
    static void halt(String reason, @Nullable Throwable cause) {
        halt(ExitCode.FATAL, reason, cause);
    }

    private static void outOfMemory(OutOfMemoryError error) {
        halt(
                ExitCode.OUT_OF_MEMORY,
                "memory ran out (raise STORE_HEAP_PERCENT, or -Xmx and -XX:MaxDirectMemorySize, or the"
                        + " thread limit if the error is about threads)",
                error);
    }

    private static void halt(ExitCode code, String reason, @Nullable Throwable cause) {
        try {
            LOG.error("FATAL: stopping at once: {} exit={}", reason, code.code(), cause);
        } finally {
            Runtime.getRuntime().halt(code.code());
        }
    }

    @Override
    public void fatal(String reason, @Nullable Throwable cause) {
        if (cause instanceof StartFailure refusal) {
            halt(refusal.exitCode(), reason, null);
        }
        halt(reason, cause);
    }

    @Override
    public void restart(String reason) {
        LOG.info("restarting in the same process: {}", reason);
        new Thread(this::reopen, "store-restart").start();
    }

    private synchronized void reopen() {
        try {
            close();
            open();
        } catch (StartFailure e) {
            halt(e.exitCode(), String.valueOf(e.getMessage()), e);
        } catch (RuntimeException e) {
            halt(ExitCode.FAILED, "the restart failed", e);
        }
    }

    private synchronized void close() {
        if (warmUp != null) {
            warmUp.interrupt();
        }
        if (server != null) {
            server.close();
            server = null;
        }
    }

    private synchronized void open() {
        Instant startedAt = Instant.now();
        try {
            server = startServer();
            if (settings.node().warmUp()) {
                warmUp = new NamedThreads("store-warm-up").newThread(new WarmUp(Features.ALL, server));
                warmUp.start();
            }
        } catch (TlsException e) {
            boolean temporary = settings.tls()
                    .certificate()
                    .filter(file -> LateClock.precedes(file, startedAt))
                    .isPresent();
            throw new StartFailure(
                    temporary ? ExitCode.FAILED : ExitCode.BAD_SETTINGS, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new StartFailure(
                    ExitCode.ADDRESS_UNAVAILABLE,
                    e.getMessage()
                            + "; give each of client.listen, raft.listen, http.listen, dns.listen, nacos.listen and zookeeper.listen a free port",
                    e);
        }
    }

    /** A start that fails on damaged files leaves a report, with which the next start repairs the member. */
    private StoreServer startServer() throws IOException {
        try {
            return StoreServer.start(Features.ALL, settings, this, List.of(settingsReport));
        } catch (StartFailure e) {
            if (!new DamagedFiles(settings.node().data()).hasReport()) {
                throw e;
            }
            return StoreServer.start(Features.ALL, settings, this, List.of(settingsReport));
        }
    }

    private void stop() {
        Thread watchdog = new Thread(this::haltAfterTimeout, "store-stop-watchdog");
        watchdog.setDaemon(true);
        watchdog.start();
        try {
            close();
        } catch (RuntimeException e) {
            LOG.error("stopping failed: exit={}", ExitCode.FAILED.code(), e);
            Runtime.getRuntime().halt(ExitCode.FAILED.code());
        }
        // Otherwise the exit code would be 143, as if the process had not shut down cleanly.
        Runtime.getRuntime().halt(ExitCode.OK.code());
    }

    private void haltAfterTimeout() {
        try {
            Thread.sleep(timeout.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        LOG.error("stopping took longer than node.shutdown-timeout: exit={}", ExitCode.STOP_TIMEOUT.code());
        Runtime.getRuntime().halt(ExitCode.STOP_TIMEOUT.code());
    }

    private static void uncaught(Thread thread, Throwable failure) {
        if (failure instanceof Error) {
            halt("thread " + thread.getName() + " died", failure);
        }
        LOG.error("thread died: thread={}", thread.getName(), failure);
    }

    /** Runs the direct memory watchdog. This non-daemon thread also keeps the process alive. */
    private static void watchMemory(long leases) {
        YoungGeneration young = YoungGeneration.ofProcess();
        young.expectOwnersOf(leases);
        DirectMemoryWatchdog memoryWatchdog = DirectMemoryWatchdog.ofProcess(NodeProcess::outOfMemory);
        try {
            while (true) {
                memoryWatchdog.check();
                young.check();
                Thread.sleep(1_000);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
