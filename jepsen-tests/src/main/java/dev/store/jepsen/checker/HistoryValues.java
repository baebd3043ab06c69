package dev.store.jepsen.checker;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts watch messages and changes to and from the nested lists that a history can store. */
public final class HistoryValues {
    private HistoryValues() {}

    /** Encodes each message as a list that starts with its type. */
    public static List<Object> write(List<WatchMessage> sightings) {
        List<Object> all = new ArrayList<>();
        for (WatchMessage message : sightings) {
            if (message instanceof WatchMessage.Created began) {
                all.add(List.of("began", began.startRevision()));
            } else if (message instanceof WatchMessage.Events events) {
                all.add(List.of("events", events.fragment(), writeChanges(events.changes())));
            } else if (message instanceof WatchMessage.Progress progress) {
                all.add(List.of("progress", progress.revision()));
            } else if (message instanceof WatchMessage.Compacted compacted) {
                all.add(List.of("compacted", compacted.compactRevision()));
            }
        }
        return all;
    }

    /** Encodes each change as [revision, key, value], or [revision, key] for a deletion. */
    public static List<Object> writeChanges(List<Change> changes) {
        List<Object> all = new ArrayList<>();
        for (Change change : changes) {
            String value = change.value();
            all.add(
                    value == null
                            ? List.of(change.revision(), change.key())
                            : List.of(change.revision(), change.key(), value));
        }
        return all;
    }

    /** The inverse of {@link #write}. Throws IllegalArgumentException for malformed input. */
    public static List<WatchMessage> read(@Nullable Object value) {
        List<WatchMessage> sightings = new ArrayList<>();
        for (Object item : list(value)) {
            List<?> parts = list(item);
            String kind = String.valueOf(parts.get(0));
            sightings.add(
                    switch (kind) {
                        case "began" -> new WatchMessage.Created(number(parts.get(1)));
                        case "events" ->
                            new WatchMessage.Events(readChanges(parts.get(2)), Boolean.TRUE.equals(parts.get(1)));
                        case "progress" -> new WatchMessage.Progress(number(parts.get(1)));
                        case "compacted" -> new WatchMessage.Compacted(number(parts.get(1)));
                        default ->
                            throw new IllegalArgumentException(
                                    kind + " (expected: began, events, progress or compacted)");
                    });
        }
        return sightings;
    }

    /** The inverse of {@link #writeChanges}. Throws IllegalArgumentException for malformed input. */
    public static List<Change> readChanges(@Nullable Object value) {
        List<Change> changes = new ArrayList<>();
        for (Object item : list(value)) {
            List<?> parts = list(item);
            changes.add(new Change(
                    number(parts.get(0)),
                    String.valueOf(parts.get(1)),
                    parts.size() > 2 ? String.valueOf(parts.get(2)) : null));
        }
        return changes;
    }

    static List<?> list(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list;
        }
        throw new IllegalArgumentException(value + " (expected: a list)");
    }

    static long number(@Nullable Object value) {
        if (value instanceof Long number) {
            return number;
        }
        throw new IllegalArgumentException(value + " (expected: an integer)");
    }
}
