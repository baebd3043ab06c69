package dev.store.server.keys.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An owner-only file that is rotated by size: FILE becomes FILE.1, FILE.1 becomes FILE.2, and the oldest is deleted. */
final class RotatedFile implements AutoCloseable {
    private static final Set<PosixFilePermission> OWNER =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private final Path file;
    private final long maxBytes;
    private final int files;
    private final BeforeDeletion beforeDeletion;
    private @Nullable FileChannel channel;

    /** Reads the oldest file before it is deleted. If it fails, the file stays. */
    @FunctionalInterface
    interface BeforeDeletion {
        void read(Path oldest) throws IOException;
    }

    RotatedFile(Path file, long maxBytes, int files) {
        this(file, maxBytes, files, oldest -> {});
    }

    /**
     * @param files how many files are kept, including the current one
     */
    RotatedFile(Path file, long maxBytes, int files, BeforeDeletion beforeDeletion) {
        this.beforeDeletion = beforeDeletion;
        this.file = file;
        this.maxBytes = maxBytes;
        this.files = files;
    }

    /** Appends whole lines. A failed append is rolled back, unless the rollback fails too. */
    void append(String lines) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(lines.getBytes(StandardCharsets.US_ASCII));
        FileChannel open = open();
        if (open.size() > 0 && open.size() + bytes.remaining() > maxBytes) {
            close();
            rotate();
            open = open();
        }
        long before = open.size();
        try {
            while (bytes.hasRemaining()) {
                open.write(bytes);
            }
        } catch (IOException e) {
            try (FileChannel half = open) {
                half.truncate(before);
            } finally {
                channel = null;
            }
            throw e;
        }
    }

    private FileChannel open() throws IOException {
        FileChannel open = channel;
        // An external tool may have moved the file.
        if (open != null && Files.exists(file)) {
            return open;
        }
        close();
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            Files.createDirectories(directory);
        }
        if (!Files.exists(file)) {
            Files.createFile(file, java.nio.file.attribute.PosixFilePermissions.asFileAttribute(OWNER));
        }
        Files.setPosixFilePermissions(file, OWNER);
        endLastLine();
        open = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
        channel = open;
        return open;
    }

    /**
     * Repairs the end of the file, which would otherwise spoil the next line. After a power failure, it can have zero bytes in
     * place of the unsynced lines, or a part of a line. That part is kept.
     */
    private void endLastLine() {
        if (!Files.isRegularFile(file)) {
            return;
        }
        try (FileChannel repair = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            long end = repair.size();
            while (end > 0 && repair.read(last.clear(), end - 1) == 1 && last.get(0) == 0) {
                end--;
            }
            repair.truncate(end);
            if (end > 0 && last.get(0) != '\n') {
                repair.write(ByteBuffer.wrap(new byte[] {'\n'}), end);
            }
        } catch (IOException e) {
            // The file may still accept new lines, and the append reports it if not.
            return;
        }
    }

    private void rotate() throws IOException {
        Path oldest = files == 1 ? file : numbered(files - 1);
        if (Files.exists(oldest)) {
            beforeDeletion.read(oldest);
            Files.delete(oldest);
        }
        if (files == 1) {
            return;
        }
        for (int i = files - 1; i > 1; i--) {
            if (Files.exists(numbered(i - 1))) {
                Files.move(numbered(i - 1), numbered(i), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        Files.move(file, numbered(1), StandardCopyOption.REPLACE_EXISTING);
    }

    private Path numbered(int number) {
        return file.resolveSibling(file.getFileName() + "." + number);
    }

    @Override
    public void close() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }
}
