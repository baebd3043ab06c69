package dev.store.raft.consensus.datadir;

import dev.store.raft.FoundingId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with the final {@link FoundingId} of a data directory. A directory that has the file never founds a cluster,
 * even if its log and state are gone. A checksum keeps a damaged id from looking like another history.
 */
public final class FoundingFile {
    public static final String NAME = "FOUNDING";

    private static final Logger LOG = LoggerFactory.getLogger(FoundingFile.class);
    private static final int MAX_BYTES = 256;

    private FoundingFile() {}

    public static boolean exists(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve(NAME));
    }

    /** Returns the id; {@link FoundingId#UNKNOWN} if the file is missing or damaged. */
    public static FoundingId read(Path dataDirectory) throws IOException {
        if (!exists(dataDirectory)) {
            return FoundingId.UNKNOWN;
        }
        Path file = dataDirectory.resolve(NAME);
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII);
            FoundingId id = FoundingId.parse(text.lines().findFirst().orElse(""));
            if (id.isFinal() && text.equals(text(id))) {
                return id;
            }
        }
        LOG.warn("{} is damaged; the founding id is read from the Raft configuration instead", file);
        return FoundingId.UNKNOWN;
    }

    public static void write(Path dataDirectory, FoundingId id) throws IOException {
        Directories.writeAtomically(dataDirectory.resolve(NAME), text(id).getBytes(StandardCharsets.US_ASCII));
    }

    private static String text(FoundingId id) {
        CRC32 checksum = new CRC32();
        checksum.update(id.toString().getBytes(StandardCharsets.US_ASCII));
        return id + "\ncrc32=" + Long.toHexString(checksum.getValue()) + "\n";
    }
}
