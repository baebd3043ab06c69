package dev.store.server.configuration.content.reference;

import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.content.format.PlaceholderResolver;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.names.EntryName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Follows references for one reader, with that reader's versions and permissions. Reads, subscriptions and the checks of writes all
 * use it, so that a check predicts what a reader gets. Not thread-safe.
 */
public final class EntryResolver {
    /**
     * An entry that a reference leads to.
     *
     * @param version the version that the reader gets; 0 if the entry does not exist for the reader
     */
    public record Use(EntryName name, long version, boolean secret, boolean gray) {
        /** An entry that does not exist for the reader. */
        public static Use missing(EntryName name) {
            return new Use(name, 0, false, false);
        }
    }

    /** The versions and the permissions of a reader. The versions must not change while a resolver is in use. */
    public interface Reader {
        /** The version that the reader gets, without a permission check. */
        Use find(EntryName name);

        /** The plain content of a version that exists. */
        Content open(Use use);

        /** Fails with {@code PERMISSION_DENIED} if the reader lacks a permission. */
        void require(RequiredPermission permission);

        /**
         * Whether the reader gets the values of a secret. Otherwise it gets the keys, with {@linkplain Content#blanked harmless values}.
         * By default, a reader that may not reveal the secret fails instead.
         */
        default boolean reveal(EntryName secret) {
            require(Secrets.permission(secret));
            return true;
        }
    }

    private final Reader reader;

    /** The lookups that have passed their permission checks. */
    private final Map<EntryName, Use> found = new HashMap<>();

    /** The secrets among them whose values the reader does not get. */
    private final Set<EntryName> blanked = new HashSet<>();

    public EntryResolver(Reader reader) {
        this.reader = reader;
    }

    /** Finds the target of a reference. Fails with {@code PERMISSION_DENIED} if the reader may not use it. */
    public Use lookUp(EntryName name) {
        return found.computeIfAbsent(name, this::authorized);
    }

    private Use authorized(EntryName name) {
        // Check before the lookup, so that the error does not reveal whether the entry exists.
        reader.require(ConfigPermissions.readPermission(name));
        Use use = reader.find(name);
        if (use.secret && !reader.reveal(name)) {
            blanked.add(name);
        }
        return use;
    }

    /**
     * Starts to replace the placeholders of one content.
     *
     * @param used receives the target of each placeholder, unless the reader may not use it
     */
    public PlaceholderResolver placeholders(String namespace, Consumer<Use> used) {
        Targets targets = new Targets();
        return new PlaceholderResolver(
                namespace,
                name -> {
                    Use use = lookUp(name);
                    used.accept(use);
                    return use.version == 0 ? null : targets.open(use).entry();
                },
                name -> targets.open(lookUp(name)).tree());
    }

    /** Holds the targets of one content, because the reader's cache may drop them at any time. */
    private final class Targets {
        /** A thousand large contents and their trees would not fit in memory. */
        private static final long MAX_BYTES = 4L << 20;

        private final Map<EntryName, Content> held = new HashMap<>();
        private long heldBytes;

        Content open(Use use) {
            Content content = held.get(use.name);
            if (content == null) {
                content = reader.open(use);
                int bytes = content.entry().getContent().size();
                if (heldBytes + bytes > MAX_BYTES) {
                    held.clear();
                    heldBytes = 0;
                }
                held.put(use.name, content);
                heldBytes += bytes;
            }
            return blanked.contains(use.name) ? content.blanked() : content;
        }
    }
}
