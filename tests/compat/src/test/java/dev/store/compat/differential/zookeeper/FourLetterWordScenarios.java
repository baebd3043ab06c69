package dev.store.compat.differential.zookeeper;

import java.util.List;
import java.util.regex.Pattern;

/** Compares the four-letter words. Their values describe one process, so only the form of Store's lines is compared. */
final class FourLetterWordScenarios {
    private static final String VERSION = "3\\.10\\.\\d+-.*";
    private static final String MODE = "(standalone|leader|follower)";
    private static final List<String> STATUS = List.of(
            "Zookeeper version: " + VERSION,
            "Received: \\d+",
            "Connections: \\d+",
            "Zxid: 0x\\p{XDigit}+",
            "Mode: " + MODE,
            "Node count: \\d+");

    private final Mirror mirror;

    FourLetterWordScenarios(Mirror mirror) {
        this.mirror = mirror;
    }

    void run() {
        for (String word : List.of("ruok", "ruok\n", "isro", "RUOK")) {
            mirror.same(word, server -> Connection.ask(server.nextPort(), word));
        }
        hasLines("srvr", STATUS);
        hasLines("stat", STATUS);
        hasLines("stat", List.of("Clients:"));
        hasLines("envi", List.of("Environment:", "zookeeper\\.version=" + VERSION));
        hasLines("conf", List.of("clientPort=\\d+", "minSessionTimeout=4000", "maxSessionTimeout=3600000"));
        hasLines(
                "mntr",
                List.of(
                        "zk_version\t" + VERSION,
                        "zk_server_state\t" + MODE,
                        "zk_num_alive_connections\t\\d+",
                        "zk_znode_count\t\\d+",
                        "zk_watch_count\t\\d+"));
    }

    private void hasLines(String word, List<String> patterns) {
        Mirror.Results<List<String>> missing = mirror.run(server -> {
            List<String> lines = Connection.ask(server.nextPort(), word).lines().toList();
            return patterns.stream()
                    .filter(pattern ->
                            lines.stream().noneMatch(Pattern.compile(pattern).asMatchPredicate()))
                    .toList();
        });
        mirror.expect("the lines that ZooKeeper's " + word + " lacks", List.of(), missing.real());
        mirror.same("the lines that " + word + " lacks", missing);
    }
}
