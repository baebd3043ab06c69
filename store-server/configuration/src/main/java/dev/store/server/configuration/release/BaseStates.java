package dev.store.server.configuration.release;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.VersionFloors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The states on which one attempt to add versions is planned. A live entry comes from the view and a deleted one from the keyspace.
 * Any other name gets an empty state whose numbers continue above its {@linkplain VersionFloors floor}.
 */
final class BaseStates {
    static final BaseStates NONE = new BaseStates(Map.of());

    private record Base(EntryState state, Consumer<RecordCommand> claim) {}

    private final Map<EntryName, Base> bases;

    private BaseStates(Map<EntryName, Base> bases) {
        this.bases = bases;
    }

    /** @param names entries of one namespace */
    static CompletableFuture<BaseStates> read(ConfigContext context, List<EntryName> names) {
        Map<EntryName, Base> bases = new HashMap<>();
        List<EntryName> missing = new ArrayList<>();
        for (EntryName name : names) {
            EntryState state = context.view().entry(name);
            if (state == null) {
                missing.add(name);
            } else {
                bases.put(name, new Base(state, command -> PublishValidator.requireUnchanged(command, name, state)));
            }
        }
        if (missing.isEmpty()) {
            return CompletableFuture.completedFuture(new BaseStates(bases));
        }
        // The read is linearizable, because a transaction cannot depend on the cluster's floors.
        return context.records().reads().brief(ReadOptions.getDefaultInstance(), view -> {
            VersionFloors floors = VersionFloors.of(view, missing.get(0).namespace());
            missing.forEach(name -> bases.put(name, stored(new ConfigKeyspaceReader(view), name, floors)));
            return new BaseStates(bases);
        });
    }

    private static Base stored(ConfigKeyspaceReader stored, EntryName name, VersionFloors floors) {
        StoredHead head = stored.head(name).orElse(null);
        if (head != null && !head.isLive()) {
            return new Base(stored.deletedState(head), command -> {
                head.requireUnchanged(command);
                if (head.archived() != null) {
                    command.delete(head.key());
                }
            });
        }
        // If the entry is live and the view lags, the condition fails and the write is planned again.
        long floor = floors.floor(name.toString());
        ConfigRecord numbers = ConfigRecord.newBuilder()
                .setLastVersion(floor)
                .setFirstKept(floor + 1)
                .build();
        return new Base(
                new EntryState(name, numbers, 0, null, null, null, 0, null, 0),
                command -> StoredHead.requireMissing(floors.requireUnchanged(command), name));
    }

    EntryState state(EntryName name) {
        return Objects.requireNonNull(bases.get(name)).state();
    }

    /** Makes a command conditional on the state, and deletes an archived head record, which the command must replace. */
    void claim(RecordCommand command, EntryName name) {
        Objects.requireNonNull(bases.get(name)).claim().accept(command);
    }
}
