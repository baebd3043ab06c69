package dev.store.server.kernel.peer;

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
 * The random secret that a member sends with its peer calls, for {@link PeerCallbackAuthenticator}. It is stored in the data directory.
 * After a member moves to a new address, its peers cannot call it back, and recognize it only by the secret that they
 * verified at the old address.
 */
public final class MemberSecret {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSecret.class);
    private static final String FILE = "proof";
    private static final int BYTES = 32;

    private MemberSecret() {}

    /** Generates a new secret. */
    static String random() {
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** Reads the secret of a data directory, or generates a new one if none can be read. */
    public static String of(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            String kept = Files.size(file) == 2 * BYTES ? Files.readString(file, StandardCharsets.US_ASCII) : "";
            return kept.matches("[0-9a-f]+") ? kept : random();
        } catch (IOException e) {
            return random();
        }
    }

    /**
     * Stores the secret in a data directory that this process has opened. A failure matters only if the member later
     * changes its address.
     */
    public static void save(Path directory, String secret) {
        if (of(directory).equals(secret)) {
            return;
        }
        Path file = directory.resolve(FILE);
        try {
            Files.deleteIfExists(file);
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, secret, StandardCharsets.US_ASCII);
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, e.toString());
        }
    }
}
