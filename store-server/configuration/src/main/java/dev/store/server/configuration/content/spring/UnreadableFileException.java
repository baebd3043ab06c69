package dev.store.server.configuration.content.spring;

/** Spring Boot would reject a file, or the file exceeds a limit. */
public final class UnreadableFileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnreadableFileException(String reason) {
        super(reason, null, false, false);
    }
}
