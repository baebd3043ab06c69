package dev.store.api.files;

import dev.store.api.Internal;
import dev.store.api.internal.Sha256;
import dev.store.api.text.FileText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/**
 * The file with the master keys of secret entries. Each line holds one key, as 32 bytes in base64. Empty lines and lines
 * that start with {@code #} are ignored.
 */
@Internal
public final class MasterKeyFile {
    private static final int KEY_BYTES = 32;
    private static final int MAX_BYTES = 4_096;
    private static final int FINGERPRINT_BYTES = 6;

    private MasterKeyFile() {}

    /** Reads the file, up to its size limit. */
    public static byte[] read(Path file) throws IOException {
        try {
            return InputFiles.read(file, MAX_BYTES);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns at least one key. An error never quotes the content. */
    public static List<byte[]> parse(byte[] content) throws IOException {
        List<String> lines = text(content).lines().map(String::strip).toList();
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.matches("[A-Za-z0-9+/]{43}=?")) {
                keys.add(Base64.getDecoder().decode(line));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw new IOException(
                        "line " + (i + 1) + " is not a key (expected: 32 bytes in base64, as UTF-8 text)");
            }
        }
        if (keys.isEmpty()) {
            throw new IOException("it holds no key (expected: a line with 32 bytes in base64)");
        }
        return keys;
    }

    /** Generates a random key. */
    public static byte[] generate() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return key;
    }

    /**
     * Puts a new key at the start of a file, and returns its fingerprint. A new file is private. An existing one keeps its
     * owner and mode, and is replaced atomically.
     */
    public static String add(Path file) throws IOException {
        boolean exists = Files.exists(file);
        Path target = exists ? file.toRealPath() : file.toAbsolutePath();
        byte[] before = exists ? read(target) : new byte[0];
        byte[] key = generate();
        byte[] content =
                (Base64.getEncoder().encodeToString(key) + "\n" + text(before)).getBytes(StandardCharsets.UTF_8);
        try {
            if (before.length > 0) {
                var _ = parse(before);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " is not a key file: " + e.getMessage(), e);
        }
        if (content.length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    file + ": more than " + MAX_BYTES + " bytes (expected: fewer; remove old keys)");
        }
        Path part = target.resolveSibling(target.getFileName() + ".part");
        if (exists) {
            Files.copy(target, part, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        } else {
            PrivateFiles.write(part, new byte[0]);
        }
        Files.write(part, content, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
        Files.move(part, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        return fingerprint(key);
    }

    private static String text(byte[] content) {
        return FileText.withoutMark(new String(content, StandardCharsets.UTF_8));
    }

    /** A short hash, which names a key in messages. */
    public static String fingerprint(byte[] key) {
        return HexFormat.of().formatHex(Sha256.newDigest().digest(key), 0, FINGERPRINT_BYTES);
    }
}
