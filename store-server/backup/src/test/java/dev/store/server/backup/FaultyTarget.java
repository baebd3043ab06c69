package dev.store.server.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A target in memory, whose faults a test switches on and off. */
final class FaultyTarget implements Target {

    NavigableMap<String, byte[]> objects = new TreeMap<>();
    final Set<String> hidden = new HashSet<>();
    final Set<String> unreadable = new HashSet<>();
    final List<String> puts = new ArrayList<>();
    final List<String> deletions = new ArrayList<>();
    Predicate<String> failing = path -> false;
    boolean corrupting;

    void flipBit(String path) {
        byte[] object = Objects.requireNonNull(objects.get(path)).clone();
        if (object.length > 0) {
            object[object.length / 2] ^= 1;
        }
        objects.put(path, object);
    }

    /** The paths whose names match, in the order in which they were written. */
    List<String> paths(String name) {
        return puts.stream()
                .distinct()
                .filter(path -> objects.containsKey(path) && path.matches(".*/" + name))
                .toList();
    }

    private void serve(String path) throws IOException {
        if (failing.test(path)) {
            throw new IOException("503 SlowDown");
        }
    }

    @Override
    public void put(String path, byte[] content) throws IOException {
        serve(path);
        puts.add(path);
        objects.put(path, content);
        if (corrupting) {
            flipBit(path);
        }
    }

    @Override
    public byte @Nullable [] get(String path) throws IOException {
        serve(path);
        if (unreadable.contains(path)) {
            throw new IOException("500 InternalError");
        }
        return hidden.contains(path) ? null : objects.get(path);
    }

    @Override
    public void delete(String path) throws IOException {
        serve(path);
        deletions.add(path);
        objects.remove(path);
    }

    @Override
    public void list(String directory, ObjLongConsumer<String> visitor) throws IOException {
        serve(directory);
        Map<String, Integer> children = new HashMap<>();
        objects.subMap(directory, directory + "~").forEach((path, content) -> {
            int slash = path.indexOf('/', directory.length());
            if (!hidden.contains(path)) {
                children.put(path.substring(directory.length(), slash < 0 ? path.length() : slash + 1), content.length);
            }
        });
        children.forEach(visitor::accept);
    }
}
