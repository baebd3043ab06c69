package dev.store.server.configuration.model;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which versions of one {@link ViewState} keep their content in memory, within a byte limit. Only the view's thread changes it. */
final class ContentCache {
    private final long maxBytes;
    private long heldBytes;

    /** During a reload, the content of the previous state and the new content that is not shared with it. Both are in memory. */
    private long reloadBytes;

    ContentCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** An empty cache for the state that will replace this one's. */
    ContentCache forReload() {
        ContentCache next = new ContentCache(maxBytes);
        next.reloadBytes = heldBytes;
        return next;
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Returns a changed entry as the view stores it: without its content if that does not fit. */
    EntryState replace(@Nullable EntryState before, EntryState after) {
        long released = before == null ? 0 : bytes(before);
        boolean fits = bytes(after) <= released || heldBytes - released + bytes(after) <= maxBytes;
        EntryState stored =
                fits ? after : after.withVersions(withoutContent(after.newest()), withoutContent(after.canary()));
        heldBytes += bytes(stored) - released;
        return stored;
    }

    /** Takes over an entry of the previous state, if it has all its content and fits. */
    boolean share(EntryState known) {
        boolean shared = isHeld(known.newest()) && isHeld(known.canary()) && heldBytes + bytes(known) <= maxBytes;
        heldBytes += shared ? bytes(known) : 0;
        return shared;
    }

    /** Returns a reloaded version as the view stores it: the equal one of the previous state, or without its content if that does not fit. */
    EntryVersion load(EntryVersion version, @Nullable EntryState before) {
        long bytes = version.entry().getSizeBytes();
        EntryVersion known = before == null
                ? null
                : Stream.of(before.newest(), before.canary())
                        .filter(version::equals)
                        .findFirst()
                        .orElse(null);
        if (heldBytes + bytes > maxBytes || (known == null && reloadBytes + bytes > maxBytes)) {
            return version.withoutContent();
        }
        heldBytes += bytes;
        reloadBytes += known == null ? bytes : 0;
        return known == null ? version : known;
    }

    private static @Nullable EntryVersion withoutContent(@Nullable EntryVersion version) {
        return version == null ? null : version.withoutContent();
    }

    private static boolean isHeld(@Nullable EntryVersion version) {
        return version == null || version.cached();
    }

    private static long bytes(EntryState state) {
        return bytes(state.newest()) + bytes(state.canary());
    }

    private static long bytes(@Nullable EntryVersion version) {
        return version == null || !version.cached() ? 0 : version.entry().getSizeBytes();
    }
}
