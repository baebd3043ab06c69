package dev.store.server.keys.setup;

import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import java.util.Comparator;
import java.util.Locale;
import java.util.function.Supplier;

/** The identity of an item of the setup. Its text names the item in messages. */
public record ItemId(SetupKind kind, String namespace, String name) implements Comparable<ItemId> {
    private static final Comparator<ItemId> ORDER =
            Comparator.comparing(ItemId::kind).thenComparing(ItemId::namespace).thenComparing(ItemId::name);

    /** Fails unless the item has a kind, and a namespace exactly if that kind has one. */
    public static ItemId of(SetupItem item) {
        SetupKind kind = SetupKind.forNumber(item.getContentCase().getNumber());
        if (kind == null || kind == SetupKind.SETUP_KIND_UNSPECIFIED) {
            throw Requests.invalid("item: no content (expected: a role, user, quota, approval or policy)");
        }
        if (hasNamespace(kind)) {
            Requests.name("namespace", item.getNamespace());
        } else if (!item.getNamespace().isEmpty()) {
            throw Requests.invalid("namespace: set (expected: none for a role or a user)");
        }
        if (item.getName().length() > Limits.KEY_BYTES || item.getName().chars().anyMatch(Character::isISOControl)) {
            throw Requests.invalid("name: " + PrintableText.of(item.getName())
                    + " (expected: a short name without control characters)");
        }
        return new ItemId(kind, item.getNamespace(), item.getName());
    }

    /** Fails unless both sides of the change are the same item. */
    public static ItemId of(SetupChange change) {
        ItemId id = of(change.hasAfter() ? change.getAfter() : change.getBefore());
        if (change.hasBefore() && !of(change.getBefore()).equals(id)) {
            throw Requests.invalid("change of " + id + ": starts from another item (expected: a change of a plan)");
        }
        return id;
    }

    static boolean hasNamespace(SetupKind kind) {
        return kind != SetupKind.SETUP_KIND_ROLE && kind != SetupKind.SETUP_KIND_USER;
    }

    /** Whether the records of a kind are in the items' own namespaces, and not all in the default one. */
    static boolean isStoredApart(SetupKind kind) {
        return hasNamespace(kind) && kind != SetupKind.SETUP_KIND_QUOTA;
    }

    /** The namespace of the item's record. */
    String storedIn() {
        return isStoredApart(kind) ? namespace : ScopedKey.DEFAULT_NAMESPACE;
    }

    /** Runs a check of this item, and names the item in its error. */
    public <T> T naming(Supplier<T> check) {
        try {
            return check.get();
        } catch (StoreException e) {
            throw new StoreException(e.code(), this + ": " + e.getMessage(), e.details(), e);
        }
    }

    @Override
    public int compareTo(ItemId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return kind.name().substring("SETUP_KIND_".length()).toLowerCase(Locale.ROOT)
                + (name.isEmpty() ? "" : " " + PrintableText.of(name))
                + (namespace.isEmpty() ? "" : " in namespace " + namespace);
    }
}
