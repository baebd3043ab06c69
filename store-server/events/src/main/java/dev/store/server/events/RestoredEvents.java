package dev.store.server.events;

import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.Put;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.keyspace.History;
import dev.store.server.events.EventIndex.Position;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Carries the operators' changes across a restore. A restored cluster discards its history with its first log entry, before any member
 * could save them. So the restore leaves them in a file of the data directory, and the member saves them once it is ready.
 */
public final class RestoredEvents {
    /** A sequence of {@link Put} messages, each preceded by its length. */
    private static final String FILE = "restored-events";

    private final Path file;

    RestoredEvents(Path dataDirectory) {
        this.file = dataDirectory.resolve(FILE);
    }

    /** Writes the file for the history of a restored state. */
    public static void write(History history, Path dataDirectory) throws IOException {
        Map<Position, ChangeEvent> events =
                new RetainedEvents(history, new ArchiveView(), _ -> {}).unarchived(history.currentRevision());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Map.Entry<Position, ChangeEvent> event : events.entrySet()) {
            Put.newBuilder()
                    .setKey(event.getKey().key())
                    .setValue(event.getValue().toByteString())
                    .build()
                    .writeDelimitedTo(out);
        }
        if (!events.isEmpty()) {
            Directories.writeAtomically(dataDirectory.resolve(FILE), out.toByteArray());
        }
    }

    boolean exist() {
        return Files.exists(file);
    }

    Map<Position, ChangeEvent> read() {
        Map<Position, ChangeEvent> events = new TreeMap<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            for (Put put = Put.parseDelimitedFrom(in); put != null; put = Put.parseDelimitedFrom(in)) {
                events.put(Position.of(put.getKey()), ChangeEvent.parseFrom(put.getValue()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return events;
    }

    void delete() {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
