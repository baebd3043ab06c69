package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import dev.store.harness.TlsConfig;
import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Starts secured regions, and runs the manual's commands against them in a directory. */
record RegionShell(Path directory) {
    static Cluster startSecured(Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(TlsConfig.settings());
        settings.putAll(more);
        return Cluster.start(1, settings);
    }

    static Path caOf(Cluster cluster) {
        return Path.of(cluster.nodes().get(0).setting("tls.authorities"));
    }

    static Map<String, String> connection(Cluster cluster) {
        return new HashMap<>(Map.of(
                "STORE_ENDPOINTS",
                cluster.endpoints(),
                "STORE_CA",
                caOf(cluster).toString()));
    }

    /** Enforces access control, and returns the command with an administrator's token. */
    StoreCommand administrator(Cluster cluster) {
        Map<String, String> environment = connection(cluster);
        Path token = cluster.directory().resolve("administrator.token");
        run(store(environment), "store token create admin --role administrator > " + token);
        environment.put("STORE_TOKEN", "@" + token);
        StoreCommand store = store(environment);
        run(store, "store access mode enforce");
        return store;
    }

    StoreCommand store(Map<String, String> connection) {
        Distribution distribution = Distribution.find();
        Map<String, String> environment = new HashMap<>(connection);
        environment.put("PATH", distribution.command().getParent() + File.pathSeparator + System.getenv("PATH"));
        environment.put("STORE_LOCAL_DIR", directory.resolve("cluster").toString());
        environment.put(
                "STORE_CONTEXTS_FILE", directory.resolve("contexts.yaml").toString());
        environment.put("STORE_NODE_WARM_UP", "false");
        // The nodes run too briefly to gain from the optimizing compiler.
        environment.put("STORE_SERVER_JVM_OPTS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        return new StoreCommand(distribution, directory, environment);
    }

    /** The commands of a page's first block that starts with this text. */
    static List<String> block(String page, String start) {
        return Snippet.of(page).stream()
                .map(snippet -> snippet.withLines(String::strip))
                .filter(snippet -> snippet.lines().get(0).startsWith(start))
                .findFirst()
                .map(TypedCommand::of)
                .orElseThrow(() -> new AssertionError(page + " has no block that starts with: " + start))
                .stream()
                .map(TypedCommand::text)
                .filter(text -> !text.isEmpty())
                .toList();
    }

    static String run(StoreCommand store, String command) {
        StoreCommand.Result result = store.shell(command);
        assertThat(result.exitCode()).as("%s: %s", command, result.output()).isZero();
        return result.output();
    }
}
