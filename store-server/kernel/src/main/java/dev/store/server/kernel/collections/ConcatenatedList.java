package dev.store.server.kernel.collections;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;

/** A view of several immutable lists as one. It copies no elements, so lists that compute theirs on demand stay small. */
public final class ConcatenatedList<T> extends AbstractList<T> {
    private final List<List<T>> parts;

    /** The index of each part's first element, and then the size. */
    private final int[] starts;

    public ConcatenatedList(List<List<T>> lists) {
        parts = lists.stream().filter(list -> !list.isEmpty()).toList();
        starts = new int[parts.size() + 1];
        for (int i = 0; i < parts.size(); i++) {
            starts[i + 1] = starts[i] + parts.get(i).size();
        }
    }

    @Override
    public T get(int index) {
        int found = Arrays.binarySearch(starts, index);
        int part = found < 0 ? -found - 2 : found;
        return parts.get(part).get(index - starts[part]);
    }

    @Override
    public int size() {
        return starts[parts.size()];
    }
}
