package dev.store.server.configuration.content.rules;

import dev.store.raft.access.RequiredPermission;
import java.util.Map;

/** The user who publishes a content, and what a {@link ContentRule} needs to decide whether that user may do so. */
public interface Publisher {
    /** Whether the user's roles grant a permission. Nothing is reported. */
    boolean has(RequiredPermission permission);

    /** Fails unless the user has a permission, or access control is not enforced. */
    void require(RequiredPermission permission);

    /** The labels of an entry's newest version, in which its owner can give consent; empty if there is no such entry. */
    Map<String, String> labels(String namespace, String group, String name);
}
