package dev.store.raft;

import org.jspecify.annotations.Nullable;

/** Compares the {@link FoundingId}s of other members with this member's, on the connections that the server provides. */
public interface FoundingCheck {
    /** This member's id. */
    FoundingId id();

    /** Returns why calls from or to a member are refused, and reports the conflict; null if they are allowed. */
    @Nullable
    String refusal(String member, FoundingId theirs);

    /** Whether a member of another history was met in the last seconds. */
    boolean meetsAnotherHistory();
}
