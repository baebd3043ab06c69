package dev.store.jepsen.report;

import dev.store.jepsen.history.History;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of a history that shows a violation: the operations that the first problem names, and the concurrent
 * operations on the same keys.
 *
 * @param calls the operations, in order of invocation
 * @param named the invocation indexes of the operations that the problem names
 */
public record Witness(List<Operation> calls, Set<Long> named) {
    /** An empty witness. */
    public static final Witness NONE = new Witness(List.of(), Set.of());

    private static final Pattern PLACE = Pattern.compile("#(\\d+)");
    private static final int MAX_OPERATIONS = 40;
    private static final int ROW = 22;
    private static final int LEFT = 90;
    private static final int WIDTH = 1000;

    public Witness {
        calls = List.copyOf(calls);
        named = Set.copyOf(named);
    }

    /** Builds the witness for the first of these reasons that names operations. */
    public static Witness of(History history, List<String> reasons) {
        List<Operation> all = history.calls();
        for (String reason : reasons) {
            // A verdict lists one problem per line. Showing the first is enough.
            for (String problem : reason.split("\n", -1)) {
                Set<Long> places = new HashSet<>();
                Matcher matcher = PLACE.matcher(problem);
                while (matcher.find()) {
                    places.add(Long.parseLong(matcher.group(1)));
                }
                List<Operation> named = all.stream()
                        .filter(call -> places.contains(call.begin().index()))
                        .toList();
                if (!named.isEmpty()) {
                    return around(all, named);
                }
            }
        }
        return NONE;
    }

    private static Witness around(List<Operation> all, List<Operation> named) {
        long from = named.stream().mapToLong(call -> call.begin().index()).min().orElse(0);
        long until = named.stream()
                .mapToLong(call -> call.end() == null ? from : call.end().index())
                .max()
                .orElse(from);
        Set<String> keys = new HashSet<>();
        Set<Long> places = new HashSet<>();
        for (Operation call : named) {
            keys.add(call.key());
            places.add(call.begin().index());
        }
        List<Operation> shown = new ArrayList<>(named);
        for (Operation call : all) {
            boolean overlaps = call.begin().index() <= until && call.endIndex() >= from;
            if (shown.size() < MAX_OPERATIONS
                    && overlaps
                    && !call.key().isEmpty()
                    && keys.contains(call.key())
                    && call.outcome() != OpType.FAIL
                    && !places.contains(call.begin().index())) {
                shown.add(call);
            }
        }
        shown.sort(Comparator.comparingLong(call -> call.begin().index()));
        return new Witness(shown, places);
    }

    /** Draws the witness as SVG, with a row for each process and a bar for each operation. */
    String svg() {
        if (calls.isEmpty()) {
            return "";
        }
        TreeSet<Long> processes = new TreeSet<>();
        long first = Long.MAX_VALUE;
        long last = 0;
        for (Operation call : calls) {
            processes.add(call.begin().process());
            first = Math.min(first, call.begin().time());
            last = Math.max(
                    last, call.end() == null ? call.begin().time() : call.end().time());
        }
        double scale = (WIDTH - LEFT - 10.0) / Math.max(1, last - first);
        List<Long> rows = new ArrayList<>(processes);
        StringBuilder svg = new StringBuilder();
        svg.append(String.format(
                Locale.ROOT, "<svg viewBox='0 0 %d %d' class='witness' role='img'>", WIDTH, rows.size() * ROW + 24));
        for (int i = 0; i < rows.size(); i++) {
            svg.append(String.format(
                    Locale.ROOT,
                    "<text x='2' y='%d'>process %d</text><line x1='%d' x2='%d' y1='%d' y2='%d' class='grid'/>",
                    i * ROW + 15,
                    rows.get(i),
                    LEFT,
                    WIDTH,
                    i * ROW + 11,
                    i * ROW + 11));
        }
        for (Operation call : calls) {
            int row = rows.indexOf(call.begin().process());
            double x = LEFT + (call.begin().time() - first) * scale;
            long end = call.end() == null ? last : call.end().time();
            double width = Math.max(3, (end - call.begin().time()) * scale);
            String kind = call.outcome() == OpType.OK ? "ok" : call.outcome() == OpType.FAIL ? "fail" : "info";
            svg.append(String.format(
                    Locale.ROOT,
                    "<g class='%s%s'><rect x='%.1f' y='%d' width='%.1f' height='16' rx='3'/>"
                            + "<text x='%.1f' y='%d'>%s</text><title>%s</title></g>",
                    kind,
                    named.contains(call.begin().index()) ? " named" : "",
                    x,
                    row * ROW + 3,
                    width,
                    x + 3,
                    row * ROW + 15,
                    HtmlReport.escape(label(call)),
                    HtmlReport.escape(call.toString())));
        }
        svg.append(String.format(
                Locale.ROOT,
                "<text x='%d' y='%d'>%.3f s to %.3f s of the run</text></svg>",
                LEFT,
                rows.size() * ROW + 18,
                first / 1e9,
                last / 1e9));
        return svg.toString();
    }

    private static String label(Operation call) {
        Object what = call.f().contains("read") || call.argument() == null ? call.result() : call.argument();
        String text = call.f() + " " + call.key() + " " + what;
        return text.length() > 40 ? text.substring(0, 39) + "…" : text;
    }
}
