package dev.store.compat.differential.zookeeper;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A sequence of random steps of four sessions in a subtree of its own. The round ends at its first mismatch, because the trees may
 * differ from then on, and prints its steps.
 */
final class RandomRound {
    private static final int STEPS = 150;
    private static final List<String> CLIENTS = List.of("A", "B", "C", "D");
    private static final Pattern CREATED = Pattern.compile("created='([^']*)'");
    private static final Pattern OUTCOME = Pattern.compile("(?:: |\\[|, )(event \\w+|[A-Z][A-Z_2]+ [A-Z_]+)");

    private final Mirror mirror;
    private final Random random;
    private final String base;
    private final RandomRequests requests;
    private final Map<String, Integer> outcomes;
    private final Set<String> disconnected = new HashSet<>();
    private final List<String> history = new ArrayList<>();
    private boolean failed;

    private RandomRound(Mirror mirror, Random random, String base, Map<String, Integer> outcomes) {
        this.mirror = mirror;
        this.random = random;
        this.base = base;
        this.requests = new RandomRequests(random, base);
        this.outcomes = outcomes;
    }

    /** Runs rounds, and returns how often the real server gave each kind of result, such as {@code DELETE NOT_EMPTY}. */
    static Map<String, Integer> run(Mirror mirror, long seed, int rounds) {
        Random seeds = new Random(seed);
        Map<String, Integer> outcomes = new TreeMap<>();
        for (int round = 0; round < rounds; round++) {
            new RandomRound(mirror, new Random(seeds.nextLong()), "/r" + seed + "-" + round, outcomes).run();
            mirror.closeClients();
        }
        return outcomes;
    }

    private void run() {
        CLIENTS.forEach(mirror::connect);
        call("A", Requests.createNode(base));
        call("A", Requests.auth("digest", RandomRequests.CREDENTIALS.get(0)));
        for (int step = 0; step < STEPS && !failed; step++) {
            randomStep(CLIENTS.get(random.nextInt(CLIENTS.size())));
        }
        if (!failed) {
            readTree();
        }
        if (failed) {
            System.out.println("the steps of " + base + ", with ZooKeeper's results:\n" + String.join("\n", history));
        }
    }

    private void randomStep(String client) {
        int choice = random.nextInt(100);
        if (disconnected.contains(client)) {
            if (choice < 50) {
                resume(client);
            }
        } else if (choice < 2) {
            closeSession(client);
        } else if (choice < 5) {
            disconnected.add(client);
            step(client + " disconnects", server -> {
                server.client(client).close();
                return List.of();
            });
        } else if (choice < 8) {
            call(client, requests.auth());
        } else if (choice < 13) {
            call(client, requests.setAcl());
        } else if (choice < 28) {
            call(
                    client,
                    Stream.generate(requests::next).limit(2 + random.nextInt(7)).toArray(Request[]::new));
        } else if (choice < 34) {
            compareStats(client);
        } else {
            call(client, requests.next());
        }
    }

    /** ZooKeeper deletes a session's nodes in the order of a hash set, so the events are sorted. */
    private void closeSession(String client) {
        step(
                client + " closes its session",
                server -> server.call(client, Requests.withoutBody(Opcode.CLOSE_SESSION)).stream()
                        .sorted()
                        .toList());
        mirror.connect(client);
    }

    private void resume(String client) {
        disconnected.remove(client);
        List<List<String>> watches = requests.watches();
        step(client + " resumes with the watches " + watches, server -> {
            Handshake handshake = server.client(client).resumption();
            List<String> lines = new ArrayList<>(List.of(server.connect(client, handshake)));
            lines.addAll(server.call(client, Requests.setWatches(handshake.lastZxid(), watches)));
            return lines;
        });
    }

    /** Compares the Stat of every known node, and drops the deleted ones from the known nodes. */
    private void compareStats(String client) {
        List<String> paths =
                Stream.concat(requests.nodes().stream(), Stream.of(base)).toList();
        List<String> lines = call(client, paths.stream().map(Requests::exists).toArray(Request[]::new));
        for (int i = 0; i < paths.size(); i++) {
            if (lines.get(i).endsWith("NO_NODE")) {
                requests.nodes().remove(paths.get(i));
            }
        }
    }

    /** Reads all known nodes with all identities. */
    private void readTree() {
        mirror.connect("R");
        RandomRequests.CREDENTIALS.forEach(credential -> call("R", Requests.auth("digest", credential)));
        call(
                "R",
                Stream.concat(Stream.of(base), requests.nodes().stream())
                        .flatMap(path ->
                                Stream.of(Requests.getData(path), Requests.getChildren(path), Requests.getAcl(path)))
                        .toArray(Request[]::new));
    }

    private List<String> call(String client, Request... pipeline) {
        return step(client + ": " + Arrays.toString(pipeline), server -> server.call(client, pipeline));
    }

    private List<String> step(String description, Function<Server, List<String>> action) {
        Mirror.Results<List<String>> results = mirror.run(action);
        history.add(description);
        for (String line : results.real()) {
            history.add("    " + line);
            OUTCOME.matcher(line).results().forEach(outcome -> outcomes.merge(outcome.group(1), 1, Integer::sum));
            for (Matcher created = CREATED.matcher(line); created.find(); ) {
                requests.nodes().add(created.group(1).replace("\\u00e9", "é"));
            }
        }
        requests.nodes().remove(base);
        failed |= !mirror.same(description, results);
        return results.real();
    }
}
