package dev.store.cli.command;

import java.util.function.Supplier;

/** Reads a token file for each call, so that the token can be replaced while a command such as a migration runs. */
final class ReloadedToken implements Supplier<String> {
    private final String path;
    private volatile String last;

    ReloadedToken(String path, String first) {
        this.path = path;
        this.last = first;
    }

    @Override
    public String get() {
        try {
            last = Input.token(path);
        } catch (IllegalArgumentException e) {
            // The file is probably being replaced. The members decide whether the last token is still valid.
        }
        return last;
    }
}
