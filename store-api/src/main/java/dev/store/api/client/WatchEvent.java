package dev.store.api.client;

import dev.store.api.v1.Event;
import java.util.Optional;

/**
 * One change of one key.
 *
 * @param type whether the key was put or deleted
 * @param entry for a put, the new entry; for a deletion, the key with the revision, time and principal of the deletion
 * @param previous the previous entry, if it was requested, existed and has not been compacted
 */
public record WatchEvent(Type type, Entry entry, Optional<Entry> previous) {
    /** What happened to a key. */
    public enum Type {
        PUT,
        DELETE
    }

    /** The key that changed. */
    public Bytes key() {
        return entry.key();
    }

    /** The revision of the change. */
    public long revision() {
        return entry.modRevision();
    }

    static WatchEvent of(Event event) {
        return new WatchEvent(
                event.getType() == Event.Type.TYPE_DELETE ? Type.DELETE : Type.PUT,
                Entry.of(event.getEntry()),
                event.hasPrevious() ? Optional.of(Entry.of(event.getPrevious())) : Optional.empty());
    }
}
