package dev.store.server.keys.accounts;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * An Argon2id password hash with its salt and cost parameters: {@code $argon2id$v=19$m=KIB,t=PASSES,p=1$SALT$HASH}.
 *
 * <p>OWASP recommends several equally strong combinations of memory and passes. This one needs the least memory, which
 * is allocated on the heap.
 */
final class PasswordHash {
    private static final int MEMORY_KIB = 7_168;
    private static final int PASSES = 5;
    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;

    private static final Pattern FORM =
            Pattern.compile("\\$argon2id\\$v=19\\$m=(\\d{1,6}),t=(\\d{1,2}),p=1\\$([A-Za-z0-9+/]+)\\$([A-Za-z0-9+/]+)");

    private static final SecureRandom RANDOM = new SecureRandom();

    private final int memoryKib;
    private final int passes;
    private final byte[] salt;
    private final byte[] hash;

    private PasswordHash(int memoryKib, int passes, byte[] salt, byte[] hash) {
        this.memoryKib = memoryKib;
        this.passes = passes;
        this.salt = salt;
        this.hash = hash;
    }

    /** Hashes a password. This is slow and allocates several megabytes. */
    static PasswordHash of(String password) {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return new PasswordHash(MEMORY_KIB, PASSES, salt, hash(password, MEMORY_KIB, PASSES, salt));
    }

    /** A dummy hash that matches no password, but takes as long to verify as a real one. */
    static PasswordHash dummy() {
        return new PasswordHash(MEMORY_KIB, PASSES, new byte[SALT_BYTES], new byte[HASH_BYTES]);
    }

    static PasswordHash parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new StoreException(
                    ErrorCode.INTERNAL, "a stored password hash cannot be parsed (expected: an Argon2id hash)");
        }
        Base64.Decoder base64 = Base64.getDecoder();
        return new PasswordHash(
                Integer.parseInt(form.group(1)),
                Integer.parseInt(form.group(2)),
                base64.decode(form.group(3)),
                base64.decode(form.group(4)));
    }

    /** Verifies a password. This is slow and allocates several megabytes. */
    boolean matches(String password) {
        return MessageDigest.isEqual(hash, hash(password, memoryKib, passes, salt));
    }

    /** The stored form of the hash. */
    String text() {
        Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
        return "$argon2id$v=19$m=" + memoryKib + ",t=" + passes + ",p=1$" + base64.encodeToString(salt) + "$"
                + base64.encodeToString(hash);
    }

    private static byte[] hash(String password, int memoryKib, int passes, byte[] salt) {
        Argon2BytesGenerator generator = new Argon2BytesGenerator();
        generator.init(new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
                .withVersion(Argon2Parameters.ARGON2_VERSION_13)
                .withMemoryAsKB(memoryKib)
                .withIterations(passes)
                .withParallelism(1)
                .withSalt(salt)
                .build());
        byte[] hash = new byte[HASH_BYTES];
        generator.generateBytes(password.getBytes(StandardCharsets.UTF_8), hash);
        return hash;
    }
}
