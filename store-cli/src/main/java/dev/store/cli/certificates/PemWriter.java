package dev.store.cli.certificates;

import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;

/** Writes PEM files atomically. */
final class PemWriter {
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private PemWriter() {}

    static String block(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + LINES.encodeToString(content) + "\n-----END " + label + "-----\n";
    }

    /** Fails if the file exists and may not be overwritten. */
    static void requireNew(Path file, boolean force) {
        if (!force && Files.exists(file)) {
            throw new LocalFailure(
                    "FILE_EXISTS",
                    file + ": exists (expected: a new file)",
                    "Use `store cert renew` to extend an existing certificate, or --force to overwrite" + " the files.",
                    ExitCode.CONFLICT);
        }
    }

    /** Writes a file that only its owner can read. */
    static void writeSecret(Path file, String text) throws IOException {
        write(file, text, "rw-------");
    }

    /** Writes a world-readable file. */
    static void write(Path file, String text) throws IOException {
        write(file, text, "rw-r--r--");
    }

    private static void write(Path file, String text, String permissions) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IOException(file + ": not a valid file path");
        }
        Path part;
        try {
            FileAttribute<?> mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
            part = Files.createTempFile(directory, file.getFileName().toString(), ".part", mode);
        } catch (UnsupportedOperationException e) {
            // The file system has no POSIX permissions, so the directory must protect the file.
            part = Files.createTempFile(directory, file.getFileName().toString(), ".part");
        }
        try {
            Files.writeString(part, text, StandardCharsets.US_ASCII);
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(part);
        }
    }
}
