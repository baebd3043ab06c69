package dev.store.raft.consensus.snapshot;

import dev.store.raft.SnapshotFile;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.storage.DamageException;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Writes and reads a backup: one zip file with a manifest and the files of a state. Both directions verify the state. */
public final class BackupFile {
    private static final String MANIFEST = "MANIFEST";
    private static final String STATE = "state/";

    /** Enough for 150,000 files. */
    private static final int MAX_MANIFEST_BYTES = 16 << 20;

    private BackupFile() {}

    /**
     * Checks everything that a restore and the first start would read.
     *
     * @param scratch a new directory for the unpacked state, which the caller deletes
     * @throws DamageException if the file is damaged or is no backup
     */
    public static SnapshotFile verify(Path file, Path scratch, StateFormat format) throws IOException {
        SnapshotManifest manifest = unpack(file, read -> scratch, format);
        format.open(scratch).close();
        return describe(file, manifest);
    }

    /** Packs the state in a directory that nothing else changes. */
    static SnapshotFile write(Path file, Path state, String groupId, LogPosition position, StateFormat format)
            throws IOException {
        List<SnapshotManifest.Content> contents = new ArrayList<>();
        for (Path path : Directories.files(state)) {
            try (InputStream in = Files.newInputStream(path)) {
                contents.add(new SnapshotManifest.Content(
                        state.relativize(path).toString(), Files.size(path), SnapshotManifest.sha256(in)));
            }
        }
        // After the digests were computed, so that they are known to be those of intact files.
        long revision = format.verify(state, position.index()).revision();
        SnapshotManifest manifest = new SnapshotManifest(
                SnapshotManifest.FORMAT, groupId, position.term(), position.index(), revision, contents);
        try (OutputStream out = Files.newOutputStream(file);
                ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(out))) {
            // The SST files are already compressed.
            zip.setLevel(Deflater.BEST_SPEED);
            zip.putNextEntry(new ZipEntry(MANIFEST));
            zip.write(manifest.encode());
            for (SnapshotManifest.Content content : contents) {
                zip.putNextEntry(new ZipEntry(STATE + content.path()));
                try (InputStream in = Files.newInputStream(state.resolve(content.path()))) {
                    copy(content, in, zip);
                }
            }
        }
        Directories.syncOne(file);
        return describe(file, manifest);
    }

    /** Unpacks and verifies the state, in the directory that {@code target} chooses. */
    static SnapshotManifest unpack(Path file, Function<SnapshotManifest, Path> target, StateFormat format)
            throws IOException {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            SnapshotManifest manifest;
            try (InputStream in = open(zip, MANIFEST)) {
                manifest = SnapshotManifest.decode(in.readNBytes(MAX_MANIFEST_BYTES));
            }
            Path state = target.apply(manifest).toAbsolutePath().normalize();
            for (SnapshotManifest.Content content : manifest.files()) {
                extract(zip, content, state);
            }
            try {
                format.verify(state, manifest.index());
            } catch (DamageException e) {
                throw new DamageException(
                        "the state was already damaged when it was saved: "
                                + String.valueOf(e.getMessage()).replace(state.toString(), "state"),
                        e);
            }
            return manifest;
        } catch (ZipException | EOFException | IllegalArgumentException e) {
            throw new DamageException("not a snapshot file, or truncated or damaged: " + e.getMessage(), e);
        }
    }

    private static void extract(ZipFile zip, SnapshotManifest.Content content, Path state) throws IOException {
        Path target = state.resolve(content.path()).normalize();
        Path parent = target.getParent();
        if (parent == null || !parent.startsWith(state)) {
            throw new DamageException("path " + content.path() + " (expected: one inside the snapshot)");
        }
        Files.createDirectories(parent);
        if (content.bytes() > parent.toFile().getUsableSpace()) {
            throw new IOException("no space for " + content.bytes() + " more bytes in " + parent);
        }
        try (InputStream in = open(zip, STATE + content.path());
                OutputStream out = Files.newOutputStream(target)) {
            copy(content, in, out);
        }
    }

    /** Copies a file, and checks its size and digest. Stops early if the file is longer than its manifest says. */
    private static void copy(SnapshotManifest.Content content, InputStream in, OutputStream out) throws IOException {
        MessageDigest digest = SnapshotManifest.sha256();
        byte[] buffer = new byte[1 << 16];
        long bytes = 0;
        for (int n = in.read(buffer); n >= 0 && bytes <= content.bytes(); n = in.read(buffer)) {
            digest.update(buffer, 0, n);
            out.write(buffer, 0, n);
            bytes += n;
        }
        String found = SnapshotManifest.hex(digest.digest());
        if (bytes != content.bytes() || !found.equals(content.sha256())) {
            throw new DamageException("file " + content.path() + " is damaged: SHA-256 " + found + " (expected: "
                    + content.sha256() + ")");
        }
    }

    private static InputStream open(ZipFile zip, String name) throws IOException {
        ZipEntry entry = zip.getEntry(name);
        if (entry == null) {
            throw new DamageException("no " + name + " in it (expected: a complete snapshot file)");
        }
        return zip.getInputStream(entry);
    }

    private static SnapshotFile describe(Path file, SnapshotManifest manifest) throws IOException {
        return new SnapshotFile(
                file, Files.size(file), new LogPosition(manifest.term(), manifest.index()), manifest.revision());
    }
}
