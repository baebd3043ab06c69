package dev.store.api.client;

import dev.store.api.files.InputFiles;
import dev.store.api.text.TokenText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A token source that reloads a file, so that the token can be rotated. If the file is unreadable, the last token is
 * used.
 */
final class TokenFile implements TokenSource {
    /** The minimum interval between reads of the file, so that not every call accesses the disk. */
    private static final long PAUSE_NANOS = 1_000_000_000L;

    private final Path file;
    private final LongSupplier nanoClock;
    private volatile String token;
    private volatile long lastReadNanos;

    /**
     * Reads the file for the first time.
     *
     * @throws IllegalArgumentException if there is no token in the file
     */
    TokenFile(Path file, LongSupplier nanoClock) {
        this.file = file;
        this.nanoClock = nanoClock;
        this.lastReadNanos = nanoClock.getAsLong();
        this.token = read();
    }

    @Override
    public void fetch(Callback taker) {
        if (nanoClock.getAsLong() - lastReadNanos >= PAUSE_NANOS) {
            reload();
        }
        taker.token(token);
    }

    private synchronized void reload() {
        lastReadNanos = nanoClock.getAsLong();
        if (InputFiles.isPipe(file)) {
            return; // It can be read only once.
        }
        try {
            token = read();
        } catch (IllegalArgumentException e) {
            // The file is probably being replaced. The members decide whether the last token is still valid.
            return;
        }
    }

    @Override
    public boolean canReplace(String refused) {
        reload();
        return !token.equals(refused);
    }

    /** A service token does not show its principal. A renewed JWT differs from its predecessor only in its times and ids. */
    @Override
    public boolean keepsIdentity(String earlier, @Nullable String later) {
        return later != null && lastingClaims(earlier).equals(lastingClaims(later));
    }

    private static String lastingClaims(String token) {
        String[] parts = token.split("\\.", -1);
        try {
            String claims = parts.length == 3
                    ? new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.ISO_8859_1)
                    : "";
            return claims.contains("\"sub\"")
                    ? Jwt.CHANGING_CLAIMS.matcher(claims).replaceAll("")
                    : token;
        } catch (IllegalArgumentException e) {
            return token; // Not a JWT.
        }
    }

    /** Loaded only when a write is repeated. */
    private static final class Jwt {
        static final Pattern CHANGING_CLAIMS = Pattern.compile(
                "\"(exp|iat|nbf|jti|uti|auth_time|at_hash|nonce|warnafter)\"\\s*:\\s*(\"[^\"\\\\]*\"|[0-9.]+)");
    }

    private String read() {
        try {
            byte[] content = InputFiles.read(file, TokenText.MOST_CHARACTERS + 2);
            return TokenText.checked(new String(content, StandardCharsets.ISO_8859_1).strip(), file.toString());
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": cannot be read: " + e, e);
        }
    }
}
