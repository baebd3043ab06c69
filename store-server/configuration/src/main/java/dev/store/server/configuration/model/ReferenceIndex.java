package dev.store.server.configuration.model;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.store.server.configuration.content.spring.SpringNames;
import dev.store.server.configuration.model.names.EntryName;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The index of which entries refer to which, in their newest or canary versions. Thread-safe.
 *
 * <p>The thread of the views must not parse or decrypt, so it only marks a changed entry as <em>unscanned</em>, unless a glance at
 * the content rules out references. A reader scans these entries and hands in the result. The results are a cache with a limit:
 * beyond it an entry stays unscanned, and each reader scans it again.
 */
public final class ReferenceIndex {
    private static final long NODE_BYTES = 150;
    private static final long REFERENCE_BYTES = 400;
    private static final String SPRING = "spr";

    /**
     * An entry that may have references.
     *
     * @param revision the revision at which its head record was written
     * @param references null while it is unscanned
     */
    public record Node(long revision, @Nullable List<Reference> references) {}

    private final long maxBytes;

    @GuardedBy("this")
    private final NavigableMap<EntryName, Node> nodes = new TreeMap<>();

    @GuardedBy("this")
    private final NavigableSet<EntryName> unscanned = new TreeSet<>();

    /** The scanned entries, by the {@link Reference#indexKey} of each of their references. */
    @GuardedBy("this")
    private final Map<EntryName, Set<EntryName>> users = new HashMap<>();

    @GuardedBy("this")
    private long referenceBytes;

    ReferenceIndex(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns null if the entry has no references. */
    public synchronized @Nullable Node node(EntryName name) {
        return nodes.get(name);
    }

    /** The entries of a group that may have references. An empty group means all groups. */
    public synchronized List<EntryName> sources(String namespace, String group) {
        return within(nodes.navigableKeySet(), namespace, group);
    }

    /** The entries of all namespaces that may have references. */
    public synchronized List<EntryName> sources() {
        return List.copyOf(nodes.keySet());
    }

    /**
     * Returns the unscanned entries of a namespace, and adds the scanned users of some index keys to a set. One call does both, so
     * that an entry that is being scanned is in one of the results.
     */
    public synchronized List<EntryName> candidates(String namespace, List<EntryName> keys, Set<EntryName> found) {
        keys.forEach(key -> found.addAll(users.getOrDefault(key, Set.of())));
        return within(unscanned, namespace, "");
    }

    /** False if it is known that no entry refers to one of these. */
    public synchronized boolean mayHaveUsers(String namespace, Collection<EntryName> names) {
        EntryName first = unscanned.ceiling(new EntryName(namespace, "", ""));
        boolean any = (first != null && first.namespace().equals(namespace))
                || users.containsKey(new EntryName(namespace, Reference.ANY, ""));
        for (EntryName name : names) {
            if (any
                    || SpringNames.DEFAULT_LABELS.contains(name.group())
                    || users.containsKey(name)
                    || users.containsKey(name.wholeGroup())) {
                return true;
            }
        }
        return false;
    }

    private static List<EntryName> within(NavigableSet<EntryName> names, String namespace, String group) {
        EntryName end =
                group.isEmpty() ? new EntryName(namespace + "\0", "", "") : new EntryName(namespace, group + "\0", "");
        return List.copyOf(names.subSet(new EntryName(namespace, group, ""), end));
    }

    /** Records the result of a scan, unless the entry has changed since that revision or the index is full. */
    public synchronized void scanned(EntryName name, long revision, List<Reference> references) {
        Node node = nodes.get(name);
        if (node == null
                || node.revision != revision
                || node.references != null
                || referenceBytes + bytes(references) > maxBytes) {
            return;
        }
        remove(name);
        if (!references.isEmpty()) {
            nodes.put(name, new Node(revision, List.copyOf(references)));
            referenceBytes += bytes(references);
            references.forEach(reference -> users.computeIfAbsent(reference.indexKey(), key -> new HashSet<>(2))
                    .add(name));
        }
    }

    void changed(EntryState state) {
        boolean mayRefer = mayRefer(state);
        synchronized (this) {
            remove(state.name());
            if (mayRefer) {
                nodes.put(state.name(), new Node(state.modRevision(), null));
                unscanned.add(state.name());
            }
        }
    }

    synchronized void reloaded(Collection<EntryState> states) {
        nodes.clear();
        unscanned.clear();
        users.clear();
        referenceBytes = 0;
        states.forEach(this::changed);
    }

    synchronized long heldBytes() {
        return referenceBytes + NODE_BYTES * nodes.size();
    }

    @GuardedBy("this")
    private void remove(EntryName name) {
        Node node = nodes.remove(name);
        unscanned.remove(name);
        List<Reference> references = node == null ? null : node.references;
        if (references == null) {
            return;
        }
        referenceBytes -= bytes(references);
        for (Reference reference : references) {
            users.computeIfPresent(
                    reference.indexKey(), (key, names) -> names.remove(name) && names.isEmpty() ? null : names);
        }
    }

    private static long bytes(List<Reference> references) {
        return references.stream()
                .mapToLong(reference ->
                        REFERENCE_BYTES + reference.target().toString().length())
                .sum();
    }

    private static boolean mayRefer(EntryState state) {
        return state.isLive() && (mayRefer(state.newest()) || mayRefer(state.canary()));
    }

    private static boolean mayRefer(@Nullable EntryVersion version) {
        return version != null
                && !version.deleted()
                && (!version.cached()
                        || version.entry().getMasked()
                        || mayRefer(version.entry().getContent()));
    }

    /**
     * False only for content that no parser can turn into a reference. A placeholder needs a dollar sign, and the name of each of
     * Spring's directives starts with "spr", in either case. Only an escape or a YAML tag can produce these from other characters.
     */
    public static boolean mayRefer(ByteString content) {
        int matched = 0;
        for (ByteString.ByteIterator bytes = content.iterator(); bytes.hasNext(); ) {
            int next = bytes.nextByte();
            int lower = next | 0x20;
            matched = lower == SPRING.charAt(matched) ? matched + 1 : lower == SPRING.charAt(0) ? 1 : 0;
            if (next == '$' || next == '\\' || next == '!' || matched == SPRING.length()) {
                return true;
            }
        }
        return false;
    }
}
