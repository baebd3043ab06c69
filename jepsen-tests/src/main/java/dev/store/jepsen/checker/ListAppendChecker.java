package dev.store.jepsen.checker;

import static dev.store.jepsen.checker.DependencyGraph.Kind.RT;
import static dev.store.jepsen.checker.DependencyGraph.Kind.RW;
import static dev.store.jepsen.checker.DependencyGraph.Kind.WR;
import static dev.store.jepsen.checker.DependencyGraph.Kind.WW;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that transactions which append unique elements to lists, and read those lists, are strictly serializable.
 *
 * <p>The method is from Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations"
 * (VLDB 2020). A list reveals the order of its writes, so the reads determine the dependencies between transactions. A
 * dependency cycle is an anomaly: G0 with only write dependencies, G1c with read dependencies, G-single with one
 * anti-dependency, and G2 with several. A cycle that needs real-time edges violates strictness only.
 *
 * <p>The checker reads the {@code txn} operations, and handles histories of any length.
 */
public final class ListAppendChecker {
    private static final String NAME = "list-append";

    /** Checks the transactions in a history. */
    public Verdict check(List<Operation> calls) {
        List<AppendTxn> txns = new ArrayList<>();
        for (Operation call : calls) {
            if (call.f().equals("txn")) {
                txns.add(AppendTxn.of(call));
            }
        }
        Analysis analysis = new Analysis(txns);
        analysis.reads();
        analysis.lost();
        if (analysis.problems.isEmpty()) {
            analysis.cycles();
        }
        return Verdict.of(NAME, analysis.problems);
    }

    private record Element(String key, long value) {}

    private static final class Analysis {
        private final List<AppendTxn> txns;
        private final List<String> problems = new ArrayList<>();
        /** The index of the transaction that appends each element. */
        private final Map<Element, Integer> writers = new HashMap<>();

        private final Map<String, List<Long>> longest = new LinkedHashMap<>();

        Analysis(List<AppendTxn> txns) {
            this.txns = txns;
            for (int i = 0; i < txns.size(); i++) {
                int writer = i;
                txns.get(i)
                        .appends()
                        .forEach((key, values) -> values.forEach(value -> {
                            if (writers.put(new Element(key, value), writer) != null) {
                                throw new IllegalArgumentException(
                                        key + " " + value + " (expected: an element that is appended once)");
                            }
                        }));
            }
            for (AppendTxn txn : txns) {
                txn.reads().forEach((key, read) -> {
                    if (read.size() > longest.getOrDefault(key, List.of()).size()) {
                        longest.put(key, read);
                    }
                });
            }
        }

        /**
         * Checks each read for elements that are unknown, aborted (G1a), intermediate (G1b), duplicated or out of
         * order.
         */
        void reads() {
            for (AppendTxn txn : txns) {
                txn.reads().forEach((key, read) -> {
                    List<Long> order = longest.getOrDefault(key, List.of());
                    if (!read.equals(order.subList(0, read.size()))) {
                        problems.add("incompatible orders of " + key + ", " + order + " and that of " + txn);
                    }
                    if (new HashSet<>(read).size() != read.size()) {
                        problems.add("a duplicate element in " + key + ": " + txn);
                    }
                    read.forEach(value -> origin(key, value, txn));
                    intermediate(key, read, txn);
                });
            }
        }

        private void origin(String key, long value, AppendTxn reader) {
            Integer writer = writers.get(new Element(key, value));
            if (writer == null) {
                problems.add("element " + value + " of " + key + " was never appended: " + reader);
            } else if (txns.get(writer).call().outcome() == OpType.FAIL) {
                problems.add(
                        "G1a, aborted read of " + value + " of " + key + ": " + reader + " saw " + txns.get(writer));
            }
        }

        private void intermediate(String key, List<Long> read, AppendTxn reader) {
            if (read.isEmpty()) {
                return;
            }
            Integer writer = writers.get(new Element(key, read.get(read.size() - 1)));
            if (writer == null) {
                return;
            }
            List<Long> appended = txns.get(writer).appends().getOrDefault(key, List.of());
            if (!appended.get(appended.size() - 1).equals(read.get(read.size() - 1))) {
                problems.add("G1b, intermediate read of " + key + ": " + reader + " saw a part of " + txns.get(writer));
            }
        }

        /** Finds acknowledged appends that are missing from later reads. */
        void lost() {
            Map<String, Long> lastRead = new HashMap<>();
            for (AppendTxn txn : txns) {
                txn.reads()
                        .keySet()
                        .forEach(key -> lastRead.merge(key, txn.call().begin().index(), Math::max));
            }
            Map<String, Set<Long>> seen = new HashMap<>();
            longest.forEach((key, order) -> seen.put(key, new HashSet<>(order)));
            for (AppendTxn txn : txns) {
                if (txn.call().outcome() == OpType.OK) {
                    txn.appends().forEach((key, values) -> {
                        boolean readLater =
                                lastRead.getOrDefault(key, -1L) > txn.call().endIndex();
                        if (readLater && !seen.getOrDefault(key, Set.of()).containsAll(values)) {
                            problems.add("a lost append to " + key + ": " + txn);
                        }
                    });
                }
            }
        }

        void cycles() {
            DependencyGraph graph = new DependencyGraph(txns.size());
            for (int i = 0; i < txns.size(); i++) {
                int reader = i;
                txns.get(i).reads().forEach((key, read) -> dependencies(graph, reader, key, read));
            }
            longest.forEach((key, order) -> {
                for (int i = 1; i < order.size(); i++) {
                    graph.add(writer(key, order.get(i - 1)), writer(key, order.get(i)), WW);
                }
            });
            if (!cycle(graph, "", EnumSet.noneOf(DependencyGraph.Kind.class))) {
                realTime(graph);
                boolean _ = cycle(graph, " with real time", EnumSet.of(RT));
            }
        }

        private void dependencies(DependencyGraph graph, int reader, String key, List<Long> read) {
            List<Long> order = longest.getOrDefault(key, List.of());
            if (!read.isEmpty()) {
                graph.add(writer(key, read.get(read.size() - 1)), reader, WR);
            }
            if (read.size() < order.size()) {
                graph.add(reader, writer(key, order.get(read.size())), RW);
            }
        }

        private int writer(String key, long value) {
            return writers.getOrDefault(new Element(key, value), 0);
        }

        private boolean cycle(DependencyGraph graph, String how, EnumSet<DependencyGraph.Kind> always) {
            EnumSet<DependencyGraph.Kind> kinds = EnumSet.copyOf(always);
            for (DependencyGraph.Kind kind : List.of(WW, WR, RW)) {
                kinds.add(kind);
                var found = graph.cycle(kinds);
                if (found.isPresent()) {
                    problems.add(describe(graph, found.get(), how));
                    return true;
                }
            }
            return false;
        }

        private String describe(DependencyGraph graph, List<Integer> cycle, String how) {
            int anti = 0;
            boolean reads = false;
            StringBuilder path = new StringBuilder();
            for (int i = 0; i < cycle.size(); i++) {
                int from = cycle.get(i);
                Set<DependencyGraph.Kind> why = graph.between(from, cycle.get((i + 1) % cycle.size()));
                boolean antiOnly = why.contains(RW) && !why.contains(WW) && !why.contains(WR) && !why.contains(RT);
                anti += antiOnly ? 1 : 0;
                reads |= why.contains(WR) && !why.contains(WW);
                path.append(txns.get(from)).append(" -").append(why).append("-> ");
            }
            String name = anti > 1 ? "G2" : anti == 1 ? "G-single" : reads ? "G1c" : "G0";
            return name + how + ": " + path + "the first transaction";
        }

        /**
         * Adds real-time edges from each transaction to those that began after it completed. Transitively implied edges
         * are omitted: only the transactions that completed last before a given start need an edge.
         */
        private void realTime(DependencyGraph graph) {
            record Point(long at, int txn, boolean begins) {}
            List<Point> points = new ArrayList<>();
            for (int i = 0; i < txns.size(); i++) {
                Operation call = txns.get(i).call();
                if (call.outcome() != OpType.FAIL) {
                    points.add(new Point(call.begin().index(), i, true));
                    if (call.endIndex() < Long.MAX_VALUE) {
                        points.add(new Point(call.endIndex(), i, false));
                    }
                }
            }
            points.sort(Comparator.comparingLong(Point::at));
            Set<Integer> frontier = new HashSet<>();
            Map<Integer, List<Integer>> before = new HashMap<>();
            for (Point point : points) {
                if (point.begins()) {
                    before.put(point.txn(), List.copyOf(frontier));
                    frontier.forEach(earlier -> graph.add(earlier, point.txn(), RT));
                } else {
                    before.getOrDefault(point.txn(), List.of()).forEach(frontier::remove);
                    frontier.add(point.txn());
                }
            }
        }
    }
}
