package dev.store.server.configuration.model;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.ConfigHeads;
import java.util.Objects;

/** Builds a {@link ViewState} from the keyspace. It reuses the unchanged entries of the previous one, so it does not need twice the memory. */
final class ViewReload {
    private final ViewState previous;
    private final ViewState next;

    ViewReload(ViewState previous) {
        this.previous = previous;
        this.next = new ViewState(previous.contents.forReload());
    }

    /** The head record of an entry comes first, then its versions, and later its canary release. */
    void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        switch (kind) {
            case CONFIG -> loadHead(EntryName.of(namespace, key), present);
            case CONFIG_GRAY -> loadCanary(EntryName.of(namespace, key), present);
            case CONFIG_VERSION -> loadVersion(EntryName.of(namespace, key), RecordKey.number(key), present);
            case CONFIG_SCHEMA -> next.putSchema(EntryName.of(namespace, key), present);
            case CONFIG_POLICY -> next.putPolicy(EntryName.of(namespace, key), present);
            case CONFIG_RELEASE -> next.releases.update(namespace, key, present);
            default -> {
                // The record belongs to another module.
            }
        }
    }

    ViewState finish() {
        next.canaries.forEach(name -> next.entries.computeIfPresent(name, (_, state) -> next.releases.withRule(state)));
        return next;
    }

    /** Every change to an entry rewrites its head record, so comparing that revision is enough. */
    private void loadHead(EntryName name, KeyRecord present) {
        ConfigRecord head = ConfigKeyspaceReader.parse(name, present);
        if (!ConfigHeads.isLive(head)) {
            return;
        }
        EntryState known = previous.entries.get(name);
        long revision = present.modRevision();
        next.entries.put(
                name,
                known != null && known.modRevision() == revision && next.contents.share(known)
                        ? known
                        : new EntryState(name, head, revision, null, null, null, 0, null, revision));
    }

    private void loadCanary(EntryName name, KeyRecord present) {
        EntryState state = Objects.requireNonNull(next.entries.get(name), "entry of a canary release");
        next.canaries.add(name);
        if (!isReused(state)) {
            next.entries.put(name, state.withCanary(present, present.modRevision()));
        }
    }

    private void loadVersion(EntryName name, long number, KeyRecord present) {
        EntryState state = Objects.requireNonNull(next.entries.get(name), "entry of a version");
        boolean newest = state.record().getNewestVersion() == number;
        boolean canary = state.record().getGrayVersion() == number;
        if ((newest || canary) && !isReused(state)) {
            EntryVersion version =
                    next.contents.load(EntryVersion.read(name, number, present), previous.entries.get(name));
            next.entries.put(
                    name, state.withVersions(newest ? version : state.newest(), canary ? version : state.canary()));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isReused(EntryState state) {
        // Compare by identity: an equal state that was just read is not complete yet.
        return state == previous.entries.get(state.name());
    }
}
