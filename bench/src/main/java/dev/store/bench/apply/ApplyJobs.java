package dev.store.bench.apply;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.stats.ProcessStats;
import dev.store.harness.Shell;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * A cluster of one installation, and the jobs that are timed on it. An apply runs that installation's {@code store} command. A
 * publication is one gRPC call to the leader, because starting the command would take longer than the call.
 */
public final class ApplyJobs implements AutoCloseable {
    private static final int ENTRY_BYTES = 1024;
    private static final int LATER_PUBLICATIONS = 3;
    private static final ConfigKey SHARED =
            ConfigKey.newBuilder().setGroup("shared").setName("db.yaml").build();

    /** The wall time of a job, and the CPU time of all nodes during it. */
    public record Timing(double millis, double cpuMillis) {}

    private final LocalCluster cluster;
    private final ManagedChannel channel;
    private final String group;
    private final int entries;

    /** Starts three nodes. */
    public ApplyJobs(Path installation, String group, int entries) {
        this.group = group;
        this.entries = entries;
        System.err.print(Shell.run(installation.resolve("bin/store").toString(), "server", "prepare"));
        cluster = LocalCluster.start(installation, 3, 0, false);
        channel = NettyChannelBuilder.forTarget(cluster.endpoints().get(cluster.leader()))
                .usePlaintext()
                .build();
    }

    /** Runs all jobs in new namespaces, and reports each with its name. */
    public void round(int round, BiConsumer<String, Timing> results) {
        String plain = "plain-" + round;
        results.accept("apply: create", apply(plain, 1, url(0)));
        results.accept("apply: update", apply(plain, 2, url(0)));
        requireContent(plain, url(0));

        String using = "placeholders-" + round;
        publish(using, 0);
        results.accept("apply with placeholders: create", apply(using, 1, "${shared/db.yaml:url}"));
        results.accept("apply with placeholders: update", apply(using, 2, "${shared/db.yaml:url}"));
        // The first publication after an apply also indexes the references of the new versions.
        results.accept("publish the used value: first", timed(() -> publish(using, 1)));
        for (int i = 2; i < 2 + LATER_PUBLICATIONS; i++) {
            int value = i;
            results.accept("publish the used value: again", timed(() -> publish(using, value)));
        }
        requireContent(using, url(1 + LATER_PUBLICATIONS));
    }

    private Timing apply(String namespace, int version, String url) {
        Path source = cluster.directory().resolve("source");
        try {
            Path directory = Files.createDirectories(source.resolve(group));
            for (int i = 0; i < entries; i++) {
                Files.writeString(directory.resolve(name(i)), content(i, version, url));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return timed(
                () -> cluster.store("config", "apply", source.toString(), "--layout=groups", "--yes", "-n", namespace));
    }

    private static String name(int entry) {
        return "app-" + entry + ".yaml";
    }

    private static String content(int entry, int version, String url) {
        StringBuilder yaml = new StringBuilder("""
                spring:
                  application:
                    name: app-%d
                  datasource:
                    url: %s
                release: %d
                settings:
                """.formatted(entry, url, version));
        for (int i = 0; yaml.length() < ENTRY_BYTES; i++) {
            yaml.append("  setting-%d: value-%d-of-app-%d\n".formatted(i, i, entry));
        }
        return yaml.toString();
    }

    private static String url(int value) {
        return "jdbc:postgresql://db-" + value + ".internal:5432/shop";
    }

    private void publish(String namespace, int value) {
        var _ = config().publish(ConfigPublishRequest.newBuilder()
                .setNamespace(namespace)
                .addDrafts(ConfigDraft.newBuilder()
                        .setKey(SHARED)
                        .setType(ConfigType.CONFIG_TYPE_YAML)
                        .setContent(ByteString.copyFromUtf8("url: " + url(value) + "\npool: 10\n")))
                .build());
    }

    /** Fails unless the jobs have had their effect on the last entry. */
    private void requireContent(String namespace, String url) {
        String found = config().get(ConfigGetRequest.newBuilder()
                        .setNamespace(namespace)
                        .setKey(ConfigKey.newBuilder().setGroup(group).setName(name(entries - 1)))
                        .setResolve(true)
                        .build())
                .getEntry()
                .getContent()
                .toStringUtf8();
        if (!found.contains("url: " + url + "\nrelease: 2\n")) {
            throw new IllegalStateException("the last entry of " + namespace + " is not up to date:\n" + found);
        }
    }

    private ConfigGrpc.ConfigBlockingStub config() {
        return ConfigGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    private Timing timed(Runnable job) {
        ProcessStats before = ProcessStats.of(cluster.pids());
        long start = System.nanoTime();
        job.run();
        double millis = (System.nanoTime() - start) / 1e6;
        return new Timing(millis, ProcessStats.of(cluster.pids()).since(before).cpuMicros() / 1e3);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        cluster.close();
    }
}
