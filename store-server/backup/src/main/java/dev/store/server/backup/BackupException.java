package dev.store.server.backup;

/** Thrown when a backup cannot serve a request. The message names the cause. */
public final class BackupException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The cause, which the command line shows as its error code. */
    public enum Kind {
        BACKUP_DAMAGED,
        BACKUP_NOT_FOUND,
        BACKUP_AMBIGUOUS,
        BACKUP_OTHER_CLUSTER,
        BACKUP_TOO_NEW,
        BACKUP_WRONG_KEY
    }

    private final Kind kind;

    BackupException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    static BackupException damaged(String message) {
        return new BackupException(Kind.BACKUP_DAMAGED, message);
    }

    static BackupException tooNew(String path, String what, int found, int supported) {
        return new BackupException(
                Kind.BACKUP_TOO_NEW,
                path + ": " + what + " " + found + " (expected: at most " + supported
                        + "); a newer version of Store wrote it, so use that version");
    }

    public Kind kind() {
        return kind;
    }
}
