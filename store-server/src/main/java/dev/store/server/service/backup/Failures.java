package dev.store.server.service.backup;

import dev.store.api.files.FileAccess;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;

/** Describes the failures of a backup or a restore for an operator. */
public final class Failures {

    private Failures() {}

    public static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        if (cause != null && (failure instanceof UncheckedIOException || failure instanceof CompletionException)) {
            return describe(cause);
        }
        if (failure instanceof AccessDeniedException denied && denied.getFile() != null) {
            return FileAccess.denial(Path.of(denied.getFile()));
        }
        String message = failure.getMessage();
        return message == null || failure instanceof FileSystemException ? failure.toString() : message;
    }
}
