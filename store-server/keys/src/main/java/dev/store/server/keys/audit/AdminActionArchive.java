package dev.store.server.keys.audit;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Saves the administrative actions of an audit file that rotation is about to delete, in {@code FILE.acts}. The archive
 * rotates like the audit file but holds administrative actions only, so other audit lines can never cause an action to
 * be deleted.
 */
final class AdminActionArchive {
    private static final int BATCH_CHARACTERS = 16 << 10;

    private final Path archive;
    private final long maxBytes;
    private final int files;

    AdminActionArchive(Path auditFile, long maxBytes, int files) {
        this.archive = auditFile.resolveSibling(auditFile.getFileName() + ".acts");
        this.maxBytes = maxBytes;
        this.files = files;
    }

    /** Appends the administrative actions in a file to the archive, which is created on first use. */
    void keepActsOf(Path expiring) throws IOException {
        // Latin-1 accepts any byte, so that a damaged file cannot stop rotation.
        try (BufferedReader lines = Files.newBufferedReader(expiring, StandardCharsets.ISO_8859_1);
                RotatedFile kept = new RotatedFile(archive, maxBytes, files)) {
            StringBuilder batch = new StringBuilder();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (JsonLine.hasEvent(line, AuditLine.Event.ACT.word())) {
                    batch.append(line).append('\n');
                }
                if (batch.length() >= BATCH_CHARACTERS) {
                    kept.append(batch.toString());
                    batch.setLength(0);
                }
            }
            if (!batch.isEmpty()) {
                kept.append(batch.toString());
            }
        }
    }
}
