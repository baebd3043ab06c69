package dev.store.bench.soak;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The change of one class between two outputs of {@code jcmd GC.class_histogram}. */
record ClassGrowth(String name, long objects, long bytes) {
    private static final Pattern ROW = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)");

    /** Returns the classes that have grown, with the most bytes first. */
    static List<ClassGrowth> between(String before, String after) {
        Map<String, ClassGrowth> classes = new HashMap<>();
        Stream.concat(rows(before, -1), rows(after, 1)).forEach(row -> classes.merge(row.name, row, ClassGrowth::plus));
        return classes.values().stream()
                .filter(growth -> growth.bytes > 0)
                .sorted(Comparator.comparingLong(ClassGrowth::bytes).reversed())
                .toList();
    }

    private static Stream<ClassGrowth> rows(String histogram, int sign) {
        return ROW.matcher(histogram)
                .results()
                .map(row -> new ClassGrowth(
                        row.group(3), sign * Long.parseLong(row.group(1)), sign * Long.parseLong(row.group(2))));
    }

    private ClassGrowth plus(ClassGrowth other) {
        return new ClassGrowth(name, objects + other.objects, bytes + other.bytes);
    }
}
