package dev.store.server.configuration.release;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.VersionFloors;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the checks of one attempt of a change set share: the state that they read, the conditions under which their verdict holds, and
 * their findings. One thread uses it, while the view is open.
 */
final class Attempt {
    final ConfigContext context;
    final Caller caller;
    final ChangeSet changes;
    final KeyspaceView view;
    final ConfigKeyspaceReader stored;

    /** The in-memory views show at least this revision. */
    final long revision;

    /** It has only conditions until {@link Transaction} adds the writes. */
    final RecordCommand command;

    final HarmCheck harms;

    /** The warnings about content. They can quote it. */
    final Set<String> warnings = new TreeSet<>();

    /** The schemas that apply in place of the attached ones, because they change together with the content. An empty one stands for none. */
    final Map<EntryName, AttachedSchema> assumedSchemas = new HashMap<>();

    private @Nullable VersionFloors floors;

    /** @param approval whether the caller approves another principal's request */
    Attempt(
            ConfigContext context,
            Caller caller,
            ChangeSet changes,
            KeyspaceView view,
            long revision,
            boolean approval) {
        this.context = context;
        this.caller = caller;
        this.changes = changes;
        this.view = view;
        this.stored = new ConfigKeyspaceReader(view);
        this.revision = revision;
        this.command = RecordCommand.by(caller);
        this.harms = new HarmCheck(changes.allowed(), approval);
    }

    String method() {
        return changes.method().getFullMethodName();
    }

    /**
     * Reads the state of an entry, and makes the write conditional on it. A name that is not in use gets an empty state, whose numbers
     * continue above its {@linkplain VersionFloors floor}.
     */
    EntryState claim(EntryName name) {
        StoredHead head = stored.head(name).orElse(null);
        if (head == null) {
            if (floors == null) {
                floors = VersionFloors.of(view, name.namespace());
                floors.requireUnchanged(command);
            }
            StoredHead.requireMissing(command, name);
            long floor = floors.floor(name.toString());
            ConfigRecord numbers = ConfigRecord.newBuilder()
                    .setLastVersion(floor)
                    .setFirstKept(floor + 1)
                    .build();
            return new EntryState(name, numbers, 0, null, null, null, 0, null, 0);
        }
        head.requireUnchanged(command);
        EntryState cached = context.view().entry(name);
        return cached != null && cached.modRevision() == head.revision() ? cached : stored.state(head);
    }

    /** The schema that the new content of an entry or a group must satisfy; null if there is none. */
    @Nullable
    AttachedSchema schema(EntryName name) {
        AttachedSchema assumed = assumedSchemas.get(name);
        if (changes.has(ChangeSet.Option.COPY) || (assumed != null && assumed.sizeBytes() == 0)) {
            return null;
        }
        return assumed != null ? assumed : context.view().schema(name);
    }

    /** Fails unless a number is the expected one, if any is. */
    static void expect(String what, EntryName name, long actual, @Nullable Long expected, String ifZero) {
        if (expected != null && expected != actual) {
            throw new StoreException(
                    ErrorCode.VERSION_CONFLICT,
                    what + " of " + name + ": " + actual + (actual == 0 ? ifZero : "") + " (expected: " + expected
                            + ")",
                    Map.of(
                            "entry",
                            name.toString(),
                            "expected",
                            String.valueOf(expected),
                            "actual",
                            String.valueOf(actual)),
                    null);
        }
    }
}
