package dev.store.cli.snapshots;

import dev.store.api.files.InputFiles;
import dev.store.api.files.PrivateFiles;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** The destination of a snapshot download: a file that appears only when it is complete, or a pipe. */
interface SnapshotTarget extends Closeable {
    void write(byte[] data) throws IOException;

    /** Finishes a complete and verified download. */
    void commit() throws IOException;

    /** Returns whether the path is written directly. Renaming a file onto it would replace the pipe or device. */
    static boolean isStream(Path path) {
        return InputFiles.isPipe(path) || InputFiles.isDescriptor(path);
    }

    static SnapshotTarget open(Path path) throws IOException {
        return isStream(path) ? new Pipe(path) : new AtomicFile(path);
    }

    /** A temporary file, readable by its owner only, that is synced and renamed at the end. */
    final class AtomicFile implements SnapshotTarget {
        private final Path file;
        private final Path part;
        private final FileChannel channel;

        private AtomicFile(Path file) throws IOException {
            this.file = file;
            // The name is unique because two downloads may overlap, as a slow nightly job does with the next.
            this.part = file.resolveSibling(file.getFileName() + "."
                    + ProcessHandle.current().pid() + "-" + Long.toHexString(System.nanoTime()) + ".part");
            try {
                this.channel = PrivateFiles.create(part);
            } catch (IOException e) {
                throw new IOException("cannot write " + file + ": " + e, e);
            }
        }

        @Override
        public void write(byte[] data) throws IOException {
            ByteBuffer rest = ByteBuffer.wrap(data);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
        }

        @Override
        public void commit() throws IOException {
            channel.force(true);
            channel.close();
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
                    entries.force(true);
                }
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
            Files.deleteIfExists(part);
        }
    }

    /** A pipe or device. Its reader gets the data before it is verified, so only the exit code shows a failure. */
    final class Pipe implements SnapshotTarget {
        private final Path path;
        private final OutputStream out;

        private Pipe(Path path) throws IOException {
            this.path = path;
            this.out = new FileOutputStream(path.toFile());
        }

        @Override
        public void write(byte[] data) {
            try {
                out.write(data);
            } catch (IOException e) {
                // Other commands treat a closed pipe as success. A truncated backup is a failure.
                throw new LocalFailure(
                        "LOCAL_FAILURE",
                        "cannot write " + path + ": " + e.getMessage(),
                        "The snapshot is incomplete. Check the program that reads the pipe.",
                        ExitCode.FAILED);
            }
        }

        @Override
        public void commit() throws IOException {
            out.close();
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }
}
