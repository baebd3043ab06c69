package dev.store.server.configuration.release;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import dev.store.server.configuration.model.EntryName;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.records.RecordCommand;
import java.util.Map;

/**
 * Keeps the groups that are copied from another region read-only. Retention and purges stay possible, because they concern only this
 * cluster's history.
 */
public final class CopiedGroups {

    private final RegionView regions;

    public CopiedGroups(RegionView regions) {
        this.regions = regions;
    }

    public boolean isCopy(EntryName name) {
        return regions.home(name.namespace(), name.group()).isPresent();
    }

    public void requireWritable(Caller caller, EntryName name) {
        String home = regions.home(name.namespace(), name.group()).orElse(null);
        if (home != null && !RegionNames.isLink(caller)) {
            throw new StoreException(
                    ErrorCode.READ_ONLY_COPY,
                    "group " + name.group() + " of namespace " + name.namespace() + " is a copy from region " + home
                            + "; change it there, or run \"store region detach\" if that region is lost",
                    Map.of("home", home, "group", name.group()),
                    null);
        }
    }

    /** Looks at the records that a transaction writes, so a new kind of write is covered without any code. */
    public void requireWritable(Caller caller, RecordCommand planned) {
        if (regions.imports(caller.namespace()).isEmpty()) {
            return;
        }
        Command command = planned.build();
        ByteString retention = RecordKey.of(RecordKind.CONFIG_POLICY);
        command.getTxn().getThenList().stream()
                .filter(operation -> !command.getPurge() && ApprovalCheck.writesConfiguration(operation))
                .map(ApprovalCheck::writtenKey)
                .filter(key -> !key.startsWith(retention))
                .forEach(key -> requireWritable(caller, EntryName.of(caller.namespace(), key)));
    }

    /** Also makes the transaction fail if an import has changed after the revision that the views had reached. */
    void guard(Caller caller, RecordCommand planned, long revision) {
        requireWritable(caller, planned);
        planned.whenNonePutAfter(RecordKey.of(RecordKind.REGION_IMPORT), revision);
    }
}
