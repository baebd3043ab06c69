package dev.store.api.access;

import dev.store.api.client.Keys;
import java.util.Optional;

/**
 * A permission check: whether a principal may perform an action in the client's namespace.
 *
 * @param principal a user name or {@code token:NAME}; empty for the caller
 * @param names the resource names, all of which must be allowed; empty means all names
 */
public record Question(String principal, Action action, Kind kind, Optional<Keys> names) {
    /** Checks whether the caller may perform the action on all resources of the type. */
    public static Question may(Action action, Kind kind) {
        return new Question("", action, kind, Optional.empty());
    }

    /** Returns a copy that checks another principal. */
    public Question by(String other) {
        return new Question(other, action, kind, names);
    }

    /** Returns a copy that checks only these resource names. */
    public Question on(Keys some) {
        return new Question(principal, action, kind, Optional.of(some));
    }
}
