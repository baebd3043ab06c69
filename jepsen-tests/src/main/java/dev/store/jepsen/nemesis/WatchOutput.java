package dev.store.jepsen.nemesis;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.store.harness.HarnessException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses and checks the output of {@code store watch -o json}. */
final class WatchOutput {
    private WatchOutput() {}

    /** Whether the watch has been created. */
    static boolean isCreated(List<String> lines) {
        return lines.stream().anyMatch(line -> document("created", line).isPresent());
    }

    /** The revisions of the put events, in the order in which they were printed. */
    static List<Long> revisions(List<String> lines) {
        List<Long> revisions = new ArrayList<>();
        for (String line : lines) {
            document("put", line)
                    .ifPresent(event -> revisions.add(event.get("revision").getAsLong()));
        }
        return revisions;
    }

    /** The last revision, or 0 if there is none. */
    static long last(List<Long> revisions) {
        return revisions.isEmpty() ? 0 : revisions.get(revisions.size() - 1);
    }

    /**
     * Checks a watcher's output against the writes that were made while it watched.
     *
     * @param watcher its name, for messages
     * @param written the revisions of acknowledged puts, in order; attempts without a response may have added others
     * @param lines its complete output
     * @return a description of the events that it received
     * @throws HarnessException if an event is duplicated, out of order or missing, unless the watcher reported that the
     *     remaining events were compacted
     */
    static String check(String watcher, List<Long> written, List<String> lines) {
        List<Long> received = revisions(lines);
        for (int i = 1; i < received.size(); i++) {
            if (received.get(i) <= received.get(i - 1)) {
                throw new HarnessException(
                        watcher + " received revision " + received.get(i) + " after " + received.get(i - 1));
            }
        }
        long last = last(received);
        for (long revision : written) {
            if (revision <= last && !received.contains(revision)) {
                throw new HarnessException(watcher + " missed revision " + revision + ", but received " + last);
            }
        }
        if (last >= last(written)) {
            return watcher + " received all " + written.size() + " revisions";
        }
        if (lines.stream().noneMatch(line -> line.contains("\"COMPACTED\""))) {
            throw new HarnessException(watcher + " stopped at revision " + last + " of " + last(written) + ": "
                    + (lines.isEmpty() ? "" : lines.get(lines.size() - 1)));
        }
        return watcher + " received all revisions up to " + last + " and then a compaction error,";
    }

    /** Parses a line as an event of this type. Returns empty for other types, plain messages and incomplete lines. */
    private static Optional<JsonObject> document(String type, String line) {
        if (!line.startsWith("{")) {
            return Optional.empty();
        }
        try {
            JsonObject document = JsonParser.parseString(line).getAsJsonObject();
            return document.has("type") && document.get("type").getAsString().equals(type)
                    ? Optional.of(document)
                    : Optional.empty();
        } catch (JsonParseException e) {
            return Optional.empty();
        }
    }
}
