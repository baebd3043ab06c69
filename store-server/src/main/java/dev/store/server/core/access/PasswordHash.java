package dev.store.server.core.access;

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
 * The hash of a password by Argon2id, with its salt and what it cost: {@code $argon2id$v=19$m=KIB,t=PASSES,p=1$SALT$HASH}.
 *
 * <p>OWASP names several pairs of memory and passes that protect alike. This is the one with the least memory, which comes out of
 * the heap.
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

    /** Takes long, and some megabytes. */
    static PasswordHash of(String password) {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return new PasswordHash(MEMORY_KIB, PASSES, salt, hash(password, MEMORY_KIB, PASSES, salt));
    }

    /** One that no password has, whose check takes as long as another one's. */
    static PasswordHash ofNobody() {
        return new PasswordHash(MEMORY_KIB, PASSES, new byte[SALT_BYTES], new byte[HASH_BYTES]);
    }

    static PasswordHash parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new StoreException(
                    ErrorCode.INTERNAL, "the hash of a password is not readable (expected: one by Argon2id)");
        }
        Base64.Decoder base64 = Base64.getDecoder();
        return new PasswordHash(
                Integer.parseInt(form.group(1)),
                Integer.parseInt(form.group(2)),
                base64.decode(form.group(3)),
                base64.decode(form.group(4)));
    }

    /** Takes long, and some megabytes. */
    boolean isOf(String password) {
        return MessageDigest.isEqual(hash, hash(password, memoryKib, passes, salt));
    }

    /** The form in which it is stored. */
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
