package dev.store.api.access;

import dev.store.api.Internal;

/**
 * The files in a member's data directory by which its owner regains access. The owner creates {@link #REQUEST}. The running member
 * then writes an administrator token to {@link #TOKEN} and deletes the request.
 */
@Internal
public final class RecoveryFiles {
    /** An empty file that asks for a token. */
    public static final String REQUEST = "recover-access";

    /** The token, readable only by the member's operating-system user. */
    public static final String TOKEN = "recovery-token";

    private RecoveryFiles() {}
}
