package dev.store.raft.consensus.datadir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sets the files of a damaged member aside, in {@code <data>/damaged}, and gives the member a new id. Its votes and acknowledgements
 * belong to the old id, so it joins as a replacement (ADR 0018). A member with such an id never founds a cluster.
 *
 * <p>The decision is recorded first, as the directory {@code damaged.partial}. Each later step can be repeated after a crash. Only the
 * files of the latest repair are kept.
 */
public final class DamagedFiles {
    private static final String REASON = "REASON";
    private static final List<String> MOVED =
            List.of("raft", "db", "snapshots", "COMMITTED", "RESTORED", "RESTORED-AT", "applying");

    private final Path data;
    private final Path partial;
    private final Path report;

    public DamagedFiles(Path dataDirectory) {
        this.data = dataDirectory;
        this.partial = dataDirectory.resolve("damaged.partial");
        this.report = dataDirectory.resolve("UNUSABLE");
    }

    /** The directory with the files that were set aside. */
    public Path directory() {
        return data.resolve("damaged");
    }

    /** Tells the next start about damage with which the member cannot run. */
    public void reportUnusable(String damage) throws IOException {
        Directories.writeAtomically(report, damage.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether the next start will attempt a repair. */
    public boolean hasReport() {
        return Files.exists(report);
    }

    /** Removes and returns the report, if any. A later start tries the files again, which an operator may have put right. */
    public @Nullable String takeReport() throws IOException {
        String damage = read(report);
        Files.deleteIfExists(report);
        return damage;
    }

    /** Why files were last set aside; null if there are none. */
    public @Nullable String reason() throws IOException {
        return read(directory().resolve(REASON));
    }

    /** Records the decision to set the files aside. The caller must have seen a healthy majority. */
    public void decide(String damage) throws IOException {
        Directories.delete(directory());
        Files.createDirectories(partial);
        Directories.writeAtomically(
                partial.resolve(DataDirectory.IDENTITY), Files.readAllBytes(data.resolve(DataDirectory.IDENTITY)));
        Directories.writeAtomically(partial.resolve(REASON), (damage + "\n").getBytes(StandardCharsets.UTF_8));
        Directories.syncOne(data);
    }

    /** Carries out a recorded decision, and returns whether there was one. The log and the state must be closed. */
    public boolean setAside() throws IOException {
        if (!Files.exists(partial.resolve(REASON))) {
            return false;
        }
        // First, so that the old id never starts without its log.
        DataDirectory.assignFreshId(data);
        for (String name : MOVED) {
            if (Files.exists(data.resolve(name))) {
                Files.move(data.resolve(name), partial.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        Files.deleteIfExists(report);
        Directories.syncOne(partial);
        Directories.syncOne(data);
        Files.move(partial, directory(), StandardCopyOption.ATOMIC_MOVE);
        Directories.syncOne(data);
        return true;
    }

    private static @Nullable String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(4_096), StandardCharsets.UTF_8).strip();
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
