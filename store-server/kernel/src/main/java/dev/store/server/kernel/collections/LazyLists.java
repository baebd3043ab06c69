package dev.store.server.kernel.collections;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Selects from and sorts lists that compute their elements on demand. The results hold only positions, and compute an element
 * again when it is read, so the elements are never in memory together.
 */
public final class LazyLists {
    private LazyLists() {}

    private record Row<K>(K key, int group, int index) {}

    /** The elements at some positions. */
    public static <T> List<T> at(List<T> all, IntStream positions) {
        return Lists.transform(Ints.asList(positions.toArray()), all::get);
    }

    public static <T> List<T> filter(List<T> all, Predicate<? super T> wanted) {
        return at(all, IntStream.range(0, all.size()).filter(i -> wanted.test(all.get(i))));
    }

    /** The wanted elements of all groups, in the stable order of their keys. */
    public static <T, K extends Comparable<K>> List<T> sorted(
            List<List<T>> groups, Predicate<? super T> wanted, Function<T, K> key) {
        return elements(groups, rows(groups, wanted, key));
    }

    /** Like {@link #sorted}, with only the first element of each key. */
    public static <T, K extends Comparable<K>> List<T> distinct(
            List<List<T>> groups, Predicate<? super T> wanted, Function<T, K> key) {
        List<Row<K>> rows = rows(groups, wanted, key);
        return elements(
                groups,
                at(
                        rows,
                        IntStream.range(0, rows.size())
                                .filter(i -> i == 0 || rows.get(i).key.compareTo(rows.get(i - 1).key) != 0)));
    }

    private static <T, K extends Comparable<K>> List<Row<K>> rows(
            List<List<T>> groups, Predicate<? super T> wanted, Function<T, K> key) {
        List<Row<K>> rows = new ArrayList<>();
        for (int group = 0; group < groups.size(); group++) {
            List<T> elements = groups.get(group);
            for (int index = 0; index < elements.size(); index++) {
                if (wanted.test(elements.get(index))) {
                    rows.add(new Row<>(key.apply(elements.get(index)), group, index));
                }
            }
        }
        rows.sort(Comparator.comparing(Row::key));
        return rows;
    }

    private static <T, K> List<T> elements(List<List<T>> groups, List<Row<K>> rows) {
        return new Selection<>(
                groups,
                rows.stream().mapToInt(Row::group).toArray(),
                rows.stream().mapToInt(Row::index).toArray());
    }

    /** Keeps the last group, because its elements are usually adjacent. Used by one thread at a time. */
    private static final class Selection<T> extends AbstractList<T> {
        private final List<List<T>> groups;
        private final int[] groupOf;
        private final int[] indexOf;
        private int lastGroup = -1;
        private List<T> last = List.of();

        Selection(List<List<T>> groups, int[] groupOf, int[] indexOf) {
            this.groups = groups;
            this.groupOf = groupOf;
            this.indexOf = indexOf;
        }

        @Override
        public T get(int position) {
            if (groupOf[position] != lastGroup) {
                lastGroup = groupOf[position];
                last = groups.get(lastGroup);
            }
            return last.get(indexOf[position]);
        }

        @Override
        public int size() {
            return groupOf.length;
        }
    }
}
