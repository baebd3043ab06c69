package dev.store.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.cli.CommandRun;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code store cluster} commands, with shell scripts in place of real nodes. */
@Timeout(60)
class LocalClusterTest {
    @TempDir
    Path directory;

    @AfterEach
    void killNodes() throws IOException {
        if (ClusterLayout.read(directory).isPresent()) {
            for (LocalNode node : ClusterLayout.read(directory).get().nodes()) {
                new NodeProcess(node, List.of("true")).kill(10_000);
            }
        }
    }

    /** Writes a shell script that stands in for the launcher of a node. */
    private Path script(String body) throws IOException {
        Path script = directory.resolve("launcher.sh");
        Files.writeString(script, "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        return script;
    }

    /**
     * Returns a free base port for a cluster of one or two nodes. The ports are below the kernel's ephemeral range,
     * because an outgoing connection could otherwise take a node's second port. The tests of other modules run at the
     * same time, and use the ports from 2000 up.
     */
    private int freePorts() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(1_100, 1_980);
            try {
                new ClusterLayout(directory, 2, port).nodes().forEach(PortCheck::requireFree);
                return port;
            } catch (LocalFailure e) {
                // A port is in use. Try another base port.
            }
        }
    }

    private CommandRun cluster(Path launcher, String... args) {
        String[] line = new String[args.length + 3];
        line[0] = "cluster";
        System.arraycopy(args, 0, line, 1, args.length);
        line[args.length + 1] = "--dir";
        line[args.length + 2] = directory.toString();
        return new CommandRun().with("STORE_LAUNCHER", launcher.toString()).run(line);
    }

    @Test
    void onlyAnEmptyCommandLineOrTheNodesOwnMatches() {
        LocalNode node = new LocalNode(1, directory.resolve("node1"), 17_400);

        assertThat(PidFile.mayBelongTo("", node)).isTrue();
        assertThat(PidFile.mayBelongTo("java ServerMain server --config " + node.config(), node))
                .isTrue();
        assertThat(PidFile.mayBelongTo("java ServerMain server --config /elsewhere/store.yaml", node))
                .isFalse();
        assertThat(PidFile.mayBelongTo("java ServerMain server --config /original" + node.config(), node))
                .as("the node of the cluster that this one was copied from")
                .isFalse();
    }

    @Test
    void theSettingsOfEachNodeListAllMembers() throws IOException {
        new ClusterLayout(directory, 3, 17_400).write();

        assertThat(ClusterLayout.read(directory)).contains(new ClusterLayout(directory, 3, 17_400));
        assertThat(Files.readString(directory.resolve("node2/store.yaml")))
                .isEqualTo("""
                # Written by `store cluster start`; later starts leave it as it is.
                node:
                  name: node2
                  data: '%s'
                client:
                  listen: 127.0.0.1:17410
                raft:
                  listen: 127.0.0.1:17411
                zookeeper:
                  listen: auto
                  service-paths: [/services, /dubbo]
                secrets:
                  key-file: ../master.key
                cluster:
                  name: local
                  members:
                    - node1=127.0.0.1:17401/127.0.0.1:17400
                    - node2=127.0.0.1:17411/127.0.0.1:17410
                    - node3=127.0.0.1:17421/127.0.0.1:17420
                """.formatted(directory.resolve("node2/data")));
    }

    @Test
    void aCopiedClusterUsesItsOwnDataAndKeepsACustomPath() throws IOException {
        ClusterLayout original = new ClusterLayout(directory.resolve("it's the original"), 2, freePorts());
        original.write();
        Path copy = directory.resolve("copy");
        for (LocalNode node : original.nodes()) {
            Files.createDirectories(copy.resolve(node.name()));
            Files.copy(node.config(), copy.resolve(node.name()).resolve("store.yaml"));
        }
        ClusterLayout copied = new ClusterLayout(copy, 2, original.basePort());
        Path chosen = copied.node(2).config();
        Files.writeString(
                chosen, Files.readString(chosen).replaceFirst("  data: .*", "  data: '/mnt/fast/node2/data'"));

        List<String> launcher =
                List.of(script("exec tail -f -- /dev/null \"$@\"").toString());
        for (LocalNode node : copied.nodes()) {
            NodeProcess process = new NodeProcess(node, launcher);
            process.start();
            process.kill(10_000);
        }

        assertThat(Files.readString(copied.node(1).config()))
                .contains("  data: '" + copy.resolve("node1/data") + "'\n")
                .doesNotContain("original");
        assertThat(Files.readString(chosen)).contains("  data: '/mnt/fast/node2/data'\n");
    }

    @Test
    void nodeCountAndBasePortAreValidated() {
        assertThatThrownBy(() -> new ClusterLayout(directory, 10, 7400))
                .hasMessageContaining("--nodes: 10 (expected: 1 to 9)");
        assertThatThrownBy(() -> new ClusterLayout(directory, 3, 65_520)).hasMessageContaining("--base-port: 65520");
        assertThatThrownBy(() -> new ClusterLayout(directory, 3, 80)).hasMessageContaining("--base-port: 80");
    }

    @Test
    void aZooKeeperPortThatIsInUseIsReported() throws IOException {
        int base = freePorts();
        try (ServerSocket sync = new ServerSocket(base + 4, 1, InetAddress.getLoopbackAddress())) {
            CommandRun run = cluster(script("exit 1"), "start", "--nodes", "1", "--base-port", "" + base);

            assertThat(run.err())
                    .contains("node1 runs without its ZooKeeper port, because port " + sync.getLocalPort());
        }
    }

    @Test
    void aStartedNodeIsFoundAndStopped() throws IOException {
        ClusterLayout layout = new ClusterLayout(directory, 1, freePorts());
        layout.write();
        NodeProcess process = new NodeProcess(
                layout.node(1),
                List.of(script("exec tail -f -- /dev/null \"$@\"").toString()));

        ProcessHandle started = process.start();

        assertThat(process.running()).map(ProcessHandle::pid).contains(started.pid());
        assertThat(process.stop(10_000)).isTrue();
        assertThat(started.isAlive()).isFalse();
        assertThat(process.running()).isEmpty();
        assertThat(process.stop(10_000)).isFalse();
    }

    @Test
    void aNodeIsFoundWhileItsLauncherCallsExec() throws IOException {
        ClusterLayout layout = new ClusterLayout(directory, 1, freePorts());
        layout.write();
        // The argument is as long as a class path, which takes several reads with a buffer of the usual size.
        List<String> launcher = List.of(script("exec \"$0\" \"$@\"").toString(), "x".repeat(40_000));
        NodeProcess process = new NodeProcess(layout.node(1), launcher);

        ProcessHandle started = process.start();
        try {
            for (int i = 0; i < 1_000; i++) {
                assertThat(process.running()).as("lookup %d", i).isPresent();
            }
        } finally {
            started.destroyForcibly();
        }
    }

    @Test
    void aPidThatNowBelongsToAnotherProcessIsLeftAlone() throws IOException {
        ClusterLayout layout = new ClusterLayout(directory, 1, 17_400);
        layout.write();
        LocalNode node = layout.node(1);
        Process stranger = new ProcessBuilder("tail", "-f", "/dev/null").start();
        // This process has the node's command line, but a different start time.
        Process reused =
                new ProcessBuilder("tail", "-f", "/dev/null", node.config().toString()).start();
        try {
            Instant start = stranger.toHandle().info().startInstant().orElseThrow();
            Files.writeString(node.pidFile(), stranger.pid() + "\n" + start + "\n");
            assertThat(PidFile.find(node)).as("a different command line").isEmpty();

            Files.writeString(node.pidFile(), reused.pid() + "\n" + start.minusSeconds(60) + "\n");
            assertThat(PidFile.find(node)).as("a different start time").isEmpty();
            String ticks = ProcessStart.of(reused.pid());
            Files.writeString(node.pidFile(), reused.pid() + "\n" + start.minusSeconds(60) + "\n" + ticks + "\n");
            assertThat(PidFile.find(node))
                    .as("the same start ticks after the clock was changed")
                    .isPresent();
            Files.writeString(node.pidFile(), reused.pid() + "\n" + start + "\n1" + ticks + "\n");
            assertThat(PidFile.find(node)).as("different start ticks").isEmpty();
            assertThat(new NodeProcess(node, List.of("true")).kill(1_000)).isFalse();
            assertThat(reused.isAlive()).isTrue();
        } finally {
            stranger.destroyForcibly();
            reused.destroyForcibly();
        }
    }

    @Test
    void proxyCertificatesAreRefusedWhereTheyWouldHaveNoEffect() throws IOException {
        String option = "--proxy-certificates=" + directory;

        assertThat(cluster(script("exit 1"), "start", option).err()).contains("and --secure");
        assertThat(cluster(script("exit 1"), "start", "--secure", option + "/missing")
                        .err())
                .contains("an existing directory");
        new ClusterLayout(directory, 1, 17_400, true, null, "").write();
        assertThat(cluster(script("exit 1"), "start", "--secure", option).err())
                .contains("created without these proxy certificates");
    }

    @Test
    void aTruncatedPidFileIsIgnored() throws IOException {
        ClusterLayout layout = new ClusterLayout(directory, 1, 17_400);
        layout.write();
        Files.writeString(layout.node(1).pidFile(), "12");

        assertThat(PidFile.find(layout.node(1))).isEmpty();
    }

    @Test
    void aPortInUseIsNamedWithItsNodeAndNothingIsStarted() throws IOException {
        int base = freePorts();
        try (ServerSocket taken = new ServerSocket(base + 10, 1, InetAddress.getLoopbackAddress())) {
            CommandRun run = cluster(script("exit 1"), "start", "--nodes", "2", "--base-port", Integer.toString(base));

            assertThat(run.exitCode()).isEqualTo(ExitCode.CONFLICT);
            assertThat(run.err())
                    .contains("port " + taken.getLocalPort() + ", which node2 needs for clients, is in use")
                    .contains("process " + ProcessHandle.current().pid())
                    .contains("--base-port");
            assertThat(directory.resolve("node1/store.log")).doesNotExist();
        }
    }

    @Test
    void aNodeThatExitsDuringStartupShowsItsLogTail() throws IOException {
        CommandRun run = cluster(
                script("echo the disk is on fire; exit 1"),
                "start",
                "--nodes",
                "1",
                "--base-port",
                Integer.toString(freePorts()));

        assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(run.err()).contains("node1 exited during startup").contains("    the disk is on fire");
    }

    @Test
    void aNodeThatIsKilledBeforeItLogsShowsItsExitCode() throws IOException {
        new ClusterLayout(directory, 1, freePorts()).write();

        assertThat(cluster(script("kill -KILL $$"), "restart", "1").err()).contains("Its exit code was 137.");
    }

    @Test
    void theLogTailLeavesOutEarlierRuns() throws IOException {
        ClusterLayout layout = new ClusterLayout(directory, 1, freePorts());
        layout.write();
        Files.writeString(layout.node(1).log(), "an earlier run\n");

        CommandRun run = cluster(script("echo a wrong setting; exit 2"), "restart", "1");

        assertThat(run.err()).contains("    a wrong setting").doesNotContain("an earlier run");
    }

    @Test
    void nodesInheritTheAdapterSwitchesButNoOtherSettings() {
        assertThat(List.of("PATH", "STORE_JIT", "STORE_ADAPTERS_ETCD")).allMatch(NodeProcess::isInherited);
        assertThat(List.of("STORE_NODE_NAME", "STORE_CLIENT_LISTEN", "STORE_TOKEN"))
                .noneMatch(NodeProcess::isInherited);
    }

    @Test
    void aClusterThatRunsIsNotStartedTwice() throws IOException {
        Path launcher = script("exec tail -f -- /dev/null \"$@\"");
        ClusterLayout layout = new ClusterLayout(directory, 1, freePorts());
        layout.write();
        new NodeProcess(layout.node(1), List.of(launcher.toString())).start();

        CommandRun again = cluster(launcher, "start");
        CommandRun other = cluster(launcher, "start", "--nodes", "5");

        assertThat(again.exitCode()).isEqualTo(ExitCode.CONFLICT);
        assertThat(again.err()).contains("is already running").contains("store cluster status");
        assertThat(other.exitCode()).isEqualTo(ExitCode.CONFLICT);
        assertThat(other.err()).contains("has 1 nodes");
    }

    @Test
    void destroyAsksForConfirmationAndKeepsOtherFiles() throws IOException {
        Path launcher = script("exec tail -f -- /dev/null \"$@\"");
        ClusterLayout layout = new ClusterLayout(directory, 1, freePorts());
        layout.write();
        ProcessHandle node = new NodeProcess(layout.node(1), List.of(launcher.toString())).start();

        CommandRun unsure = new CommandRun()
                .with("STORE_LAUNCHER", "x")
                .withInput("\n")
                .run("cluster", "destroy", "--dir", directory.toString());
        assertThat(unsure.exitCode()).isEqualTo(ExitCode.NO);
        assertThat(node.isAlive()).isTrue();

        CommandRun sure = cluster(launcher, "destroy", "--yes");
        assertThat(sure.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(node.isAlive()).isFalse();
        assertThat(directory).isDirectoryContaining(file -> file.endsWith("launcher.sh"));
        assertThat(directory.resolve("node1")).doesNotExist();
        assertThat(ClusterLayout.read(directory)).isEmpty();
    }

    @Test
    void anUnusableDirectoryIsNamedInTheError() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "");

        CommandRun run = new CommandRun()
                .with("STORE_LAUNCHER", "x")
                .run("cluster", "start", "--dir", file.resolve("below").toString());

        assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(run.err()).contains(file.toString()).contains("--dir");
    }

    @Test
    void commandsWithoutAClusterSayHowToStartOne() {
        for (List<String> command : List.of(List.of("status"), List.of("stop"), List.of("kill", "1"))) {
            CommandRun run = cluster(Path.of("x"), command.toArray(new String[0]));

            assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(run.err())
                    .contains("there is no cluster in " + directory)
                    .contains("store cluster start");
        }
    }

    @Test
    void nacosPortsAreAddedOnceAndOnlyToStoppedNodes() throws IOException {
        ClusterLayout layout = new ClusterLayout(directory, 2, 17_400);
        layout.write();
        LocalNacosPorts nacos = new LocalNacosPorts(layout, 18_848);
        assertThatThrownBy(() -> nacos.check(List.of())).hasMessageContaining("running without Nacos' ports");

        nacos.write();
        nacos.write();
        nacos.check(List.of());

        assertThat(Files.readString(layout.node(2).config())).containsOnlyOnce("nacos:\n  listen: 127.0.0.1:18858\n");
        assertThatThrownBy(() -> new LocalNacosPorts(layout, 18_849).check(List.of()))
                .hasMessageContaining("other settings for Nacos");
        assertThatThrownBy(() -> new LocalNacosPorts(layout, 64_600)).hasMessageContaining("--nacos-port: 64600");
    }
}
