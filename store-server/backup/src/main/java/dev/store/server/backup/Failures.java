package dev.store.server.backup;

import dev.store.api.files.FileAccess;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the failures of a backup or a restore for an operator. */
public final class Failures {

    private static final int SHOWN = 10;

    private Failures() {}

    /** The first of many problems, and the number of the others. */
    static List<String> first(List<String> problems) {
        List<String> distinct = problems.stream().distinct().toList();
        return distinct.size() <= SHOWN
                ? distinct
                : Stream.concat(distinct.stream().limit(SHOWN), Stream.of("and " + (distinct.size() - SHOWN) + " more"))
                        .toList();
    }

    /** An indented list for the end of a message. */
    static String lines(List<String> lines) {
        return lines.stream()
                .map(line -> "\n  " + line.replaceAll("\\p{Cc}", "?"))
                .collect(Collectors.joining());
    }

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
