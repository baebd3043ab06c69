package dev.store.server;

import com.google.protobuf.MessageLite;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Counts the items of every map, collection and array that Store's objects hold, so that a test need not know where a leak can be. */
final class CollectionSizes {
    private record Held(String field, Object value) {}

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Queue<Held> pending = new ArrayDeque<>();
    private final Map<String, Integer> sizes = new TreeMap<>();
    private final Set<String> skipped;

    private CollectionSizes(Set<String> skipped) {
        this.skipped = skipped;
    }

    /** The number of items by {@code Class.field}, without those that only the skipped fields lead to. */
    static Map<String, Integer> reachableFrom(Object root, Set<String> skipped) {
        while (true) {
            try {
                return new CollectionSizes(skipped).count(root);
            } catch (ConcurrentModificationException | ArrayIndexOutOfBoundsException e) {
                // The node's jobs keep running.
            }
        }
    }

    private Map<String, Integer> count(Object root) {
        add("root", root);
        while (!pending.isEmpty()) {
            Held next = pending.remove();
            if (next.value instanceof Map<?, ?> map) {
                addItems(next.field, map.values());
            } else if (next.value instanceof Collection<?> items) {
                addItems(next.field, items);
            } else if (next.value instanceof Object[] items) {
                addItems(next.field, Arrays.asList(items));
            } else if (next.value instanceof AtomicReference<?> reference) {
                add(next.field, reference.get());
            } else if (!(next.value instanceof MessageLite)) {
                addFields(next.value);
            }
        }
        return sizes;
    }

    private void addItems(String field, Collection<?> items) {
        sizes.putIfAbsent(field, 0);
        for (Object item : items.toArray()) {
            sizes.merge(field, item == null ? 0 : 1, Integer::sum);
            add(field, item);
        }
    }

    private void addFields(Object owner) {
        for (Class<?> type = owner.getClass(); type.getName().startsWith("dev.store."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    field.setAccessible(true);
                    try {
                        add(type.getSimpleName() + "." + field.getName(), field.get(owner));
                    } catch (IllegalAccessException e) {
                        throw new LinkageError(field.toString(), e);
                    }
                }
            }
        }
    }

    private void add(String field, @Nullable Object value) {
        if (value != null && !skipped.contains(field) && seen.add(value)) {
            pending.add(new Held(field, value));
        }
    }
}
