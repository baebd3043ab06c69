package dev.store.server.backup;

import dev.store.raft.BackupSource;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.storage.DatabaseFiles;
import dev.store.raft.v1.BackupManifest;
import dev.store.raft.v1.BackupStateFile;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies the files of a state into an archive and back, one part at a time, so that neither direction needs a packed copy. */
final class SnapshotTransfer {

    private SnapshotTransfer() {}

    /**
     * Writes the manifest last, after every part was read back and every block of the state was verified.
     *
     * @param pause runs after each part, and aborts the upload by throwing
     */
    static SnapshotName upload(
            Archive archive, BackupSource.Checkpoint state, long timeMs, BackupManifest.Builder manifest, Step pause)
            throws IOException {
        String prefix = new SnapshotName(state.index(), timeMs, 0, 0).partPrefix();
        long parts = 0;
        for (Path file : Directories.files(state.directory())) {
            long size = Files.size(file);
            try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
                for (long left = size; left > 0; left -= Target.PART_BYTES) {
                    byte[] part = new byte[(int) Math.min(left, Target.PART_BYTES)];
                    in.readFully(part);
                    archive.write(prefix + parts++, part);
                    pause.run();
                }
            }
            if (state.tables().stream().anyMatch(table -> table.endsWith(file.getFileName()))) {
                // After the upload, so that the uploaded bytes are known to be those of an intact file.
                DatabaseFiles.verifyTable(file);
                // The link would keep the file on disk after the database has replaced it.
                Files.delete(file);
            }
            manifest.addFiles(BackupStateFile.newBuilder()
                    .setName(file.getFileName().toString())
                    .setSizeBytes(size));
        }
        if (!archive.hasCurrentKey(prefix + 0)) {
            throw new IOException("the key changed during the upload");
        }
        SnapshotName name = new SnapshotName(state.index(), timeMs, state.revision(), parts);
        archive.write(name.name(), manifest.build().toByteArray());
        return name;
    }

    /** Writes the files into a new directory. */
    static BackupManifest download(Archive archive, SnapshotName snapshot, Path directory, Progress progress)
            throws IOException {
        String path = archive.path(snapshot.name());
        BackupManifest manifest = BackupManifest.parseFrom(archive.read(snapshot.name()));
        if (manifest.getFeatureLevel() > FeatureLevel.NEWEST) {
            throw BackupException.tooNew(path, "feature level", manifest.getFeatureLevel(), FeatureLevel.NEWEST);
        }
        Files.createDirectory(directory);
        long bytes = manifest.getFilesList().stream()
                .mapToLong(BackupStateFile::getSizeBytes)
                .sum();
        if (bytes > directory.toFile().getUsableSpace()) {
            throw new IOException("no space for the " + (bytes >> 20) + " MiB of the snapshot in " + directory);
        }
        long parts = 0;
        long done = 0;
        for (BackupStateFile file : manifest.getFilesList()) {
            if (!file.getName().matches("\\w[\\w.-]{0,99}")) {
                throw BackupException.damaged(path + ": names a file outside the snapshot");
            }
            try (OutputStream out = Files.newOutputStream(directory.resolve(file.getName()))) {
                long left = file.getSizeBytes();
                while (left > 0) {
                    byte[] part = archive.read(snapshot.partPrefix() + parts++);
                    out.write(part);
                    left -= part.length;
                    done += part.length;
                    progress.working("downloading the snapshot", done, bytes);
                }
            }
        }
        return manifest;
    }
}
