package dev.store.server.core.peer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member sends with its calls, for {@link Vouching}. It stays with the data folder: at a new address the others cannot ask a
 * member whether a call is its own, and know it only by the proof that it vouched for at the old one.
 */
public final class MemberProof {
    private static final Logger LOG = LoggerFactory.getLogger(MemberProof.class);
    private static final String FILE = "proof";
    private static final int BYTES = 32;

    private MemberProof() {}

    /** A new one. */
    static String random() {
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** That of a data folder; a new one if it has none that can be read. */
    public static String of(Path folder) {
        Path file = folder.resolve(FILE);
        try {
            String kept = Files.size(file) == 2 * BYTES ? Files.readString(file, StandardCharsets.US_ASCII) : "";
            return kept.matches("[0-9a-f]+") ? kept : random();
        } catch (IOException e) {
            return random();
        }
    }

    /** Keeps one in a folder that this process has opened. Without it the member lacks nothing until it moves. */
    public static void keep(Path folder, String proof) {
        if (of(folder).equals(proof)) {
            return;
        }
        Path file = folder.resolve(FILE);
        try {
            Files.deleteIfExists(file);
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, proof, StandardCharsets.US_ASCII);
        } catch (IOException e) {
            LOG.warn("{} is not written: {}", file, e.toString());
        }
    }
}
