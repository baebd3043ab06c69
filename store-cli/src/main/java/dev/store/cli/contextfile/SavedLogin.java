package dev.store.cli.contextfile;

import dev.store.api.files.AtomicFiles;
import dev.store.api.v1.OidcTokens;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of one {@code store login --oidc}, in a private directory beside the contexts file. The context names the ID token
 * as {@code @FILE}. A renewal therefore never rewrites the contexts file, running commands reload the token, and earlier
 * releases can read the context.
 */
public final class SavedLogin {
    private static final String DIRECTORY_PREFIX = "oidc-login-";
    private static final String TOKEN = "token";
    private static final String RENEWAL = "renewal";

    private final Path directory;

    /**
     * When and how to renew the ID token. The times are those of this machine's clock.
     *
     * @param refreshToken empty if the login cannot be renewed
     */
    public record Renewal(String provider, String refreshToken, long dueAtMs, long expiresAtMs) {
        /** Omits the token. */
        @Override
        public String toString() {
            return provider;
        }
    }

    private SavedLogin(Path directory) {
        this.directory = directory;
    }

    /** Creates the directory of a new login, which only its owner can read. */
    public static SavedLogin create(ContextsFile file) throws IOException {
        return new SavedLogin(Files.createTempDirectory(file.createDirectory(), DIRECTORY_PREFIX));
    }

    /** Returns the login of a context, or null if its token is of another kind. */
    public static @Nullable SavedLogin of(ContextsFile file, ClusterContext context) {
        String token = context.get(ClusterContext.TOKEN);
        if (!token.startsWith("@" + DIRECTORY_PREFIX) || !token.matches("@" + DIRECTORY_PREFIX + "\\d+/" + TOKEN)) {
            return null;
        }
        Path parent = file.directory();
        return parent == null ? null : new SavedLogin(parent.resolve(token.substring(1, token.indexOf('/'))));
    }

    /** Returns the value of the context's field {@code token}. */
    public String reference() {
        return "@" + directory.getFileName() + "/" + TOKEN;
    }

    public String idToken() throws IOException {
        return Files.readString(directory.resolve(TOKEN)).strip();
    }

    public Renewal renewal() throws IOException {
        Properties saved = new Properties();
        try (Reader in = Files.newBufferedReader(directory.resolve(RENEWAL))) {
            saved.load(in);
            return new Renewal(
                    saved.getProperty("provider", ""),
                    saved.getProperty("refresh-token", ""),
                    Long.parseLong(saved.getProperty("due-at-ms", "")),
                    Long.parseLong(saved.getProperty("expires-at-ms", "")));
        } catch (IllegalArgumentException e) {
            throw new IOException(directory.resolve(RENEWAL) + " is damaged", e);
        }
    }

    /** Saves new tokens, to be renewed after two thirds of their lifetime. */
    public Renewal save(String provider, OidcTokens tokens) throws IOException {
        long now = System.currentTimeMillis();
        Renewal renewal = new Renewal(
                provider, tokens.getRefreshToken(), now + tokens.getTtlMs() * 2 / 3, now + tokens.getTtlMs());
        // Readers take no lock. A reader that sees the new time must also see the new ID token.
        replace(TOKEN, tokens.getIdToken() + "\n");
        save(renewal);
        return renewal;
    }

    public void save(Renewal renewal) throws IOException {
        Properties saved = new Properties();
        saved.setProperty("provider", renewal.provider());
        saved.setProperty("refresh-token", renewal.refreshToken());
        saved.setProperty("due-at-ms", Long.toString(renewal.dueAtMs()));
        saved.setProperty("expires-at-ms", Long.toString(renewal.expiresAtMs()));
        StringWriter text = new StringWriter();
        saved.store(text, "Written by `store login --oidc`. It holds a token.");
        replace(RENEWAL, text.toString());
    }

    private void replace(String name, String content) throws IOException {
        AtomicFiles.replace(
                directory.resolve(name), content.getBytes(StandardCharsets.UTF_8), AtomicFiles.Option.PRIVATE);
    }

    /** Waits until no other process renews this login. Closing the result releases the lock. */
    public FileChannel lock() throws IOException {
        FileChannel file =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            file.lock();
            return file;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Deletes the tokens and their directory. */
    public void delete() throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.deleteIfExists(file);
                }
            }
            Files.deleteIfExists(directory);
        }
    }
}
