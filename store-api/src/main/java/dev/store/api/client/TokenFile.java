package dev.store.api.client;

import dev.store.api.files.InputFiles;
import dev.store.api.text.TokenText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/** A token in a file, which somebody replaces before it expires. A file that cannot be read leaves the last token in use. */
final class TokenFile implements Proof {
    /** How often the file is looked at, so that not every call asks the disk. */
    private static final long PAUSE_NANOS = 1_000_000_000L;

    private final Path file;
    private final LongSupplier nanoClock;
    private volatile String token;
    private volatile long lookedNanos;

    /** @throws IllegalArgumentException if there is no token in the file */
    TokenFile(Path file, LongSupplier nanoClock) {
        this.file = file;
        this.nanoClock = nanoClock;
        this.lookedNanos = nanoClock.getAsLong();
        this.token = read();
    }

    @Override
    public void give(Taker taker) {
        if (nanoClock.getAsLong() - lookedNanos >= PAUSE_NANOS) {
            look();
        }
        taker.token(token);
    }

    private synchronized void look() {
        lookedNanos = nanoClock.getAsLong();
        if (InputFiles.isPipe(file)) {
            return; // It can be read only once.
        }
        try {
            token = read();
        } catch (IllegalArgumentException e) {
            // Being replaced: whether the last one still counts is for the members to say.
            return;
        }
    }

    @Override
    public boolean replaces(String refused) {
        look();
        return !token.equals(refused);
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
