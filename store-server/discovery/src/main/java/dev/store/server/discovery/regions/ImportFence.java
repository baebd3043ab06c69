package dev.store.server.discovery.regions;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RegionSelection;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.RegionImportRecord;
import dev.store.raft.v1.RegionSyncRecord;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.records.RecordCommand;
import java.util.List;

/**
 * The right to write one part of a copy. One thread at a time uses it, and its methods block.
 *
 * <p>A copy must never go backwards, although a write can be applied late: after a timeout, or when a deposed leader proposes it. So a
 * leader first {@linkplain #acquire rewrites} the part's sync record, then reads from the source, and makes each write conditional on
 * that record. Whatever it reads is at least as new as all that its predecessors wrote, and they can write nothing more. The writes are
 * conditional on the import's record too, so none follows a pause or a detach.
 */
public final class ImportFence {

    private final ServerContext context;
    private final RegionView regions;
    private final ImportId id;
    private final ImportId.Part part;
    private final RegionView.Stored<RegionImportRecord> settings;
    private volatile RegionView.Stored<RegionSyncRecord> sync;

    public ImportFence(ServerContext context, RegionView regions, ImportId id, ImportId.Part part) {
        this.context = context;
        this.regions = regions;
        this.id = id;
        this.part = part;
        this.settings = regions.imported(id);
        this.sync = regions.sync(id, part);
    }

    public ImportId id() {
        return id;
    }

    /** The name of the region that holds the copy. */
    public String ownRegion() {
        return regions.own();
    }

    public RegionSelection selection() {
        return part.of(settings.value().getSelection());
    }

    public RegionView.Stored<RegionImportRecord> settings() {
        return settings;
    }

    public RegionSyncRecord sync() {
        return sync.value();
    }

    /** Whether an operator has agreed to make a group equal to its source, and that has not happened yet. */
    public boolean isAccepted(String group) {
        return accepted(settings.value(), sync()).contains(group);
    }

    /**
     * The groups that still wait for the copy that an operator has agreed to. The agreement is about the differences of that moment, so the
     * first round uses it up even if a group is held, and it expires if no round ends.
     */
    public static List<String> accepted(RegionImportRecord settings, RegionSyncRecord sync) {
        return settings.getAcceptedAt() != sync.getAcceptedAt()
                        && System.currentTimeMillis() < settings.getAcceptedUntilMs()
                ? settings.getAcceptedGroupsList()
                : List.of();
    }

    /** Fences all earlier holders. */
    public void acquire() {
        record(sync());
    }

    public void record(RegionSyncRecord next) {
        sync = new RegionView.Stored<>(next, commit(command().put(id.syncKey(part), next)));
    }

    public RecordCommand command() {
        return guard(RecordCommand.by(id.job()));
    }

    public RecordCommand guard(RecordCommand command) {
        return command.whenModifiedAt(id.key(), settings.revision()).whenModifiedAt(id.syncKey(part), sync.revision());
    }

    /** Commits a guarded command, and returns its revision once the views show it. */
    public long commit(RecordCommand command) {
        CommandResult result = context.records().commit(command.build()).join();
        if (!result.getTxn().getSucceeded()) {
            throw lost();
        }
        awaitViews(result.getRevision());
        return result.getRevision();
    }

    public void awaitViews(long revision) {
        var _ = context.records()
                .fresh(ReadOptions.newBuilder()
                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                        .setAtLeastRevision(revision)
                        .build())
                .join();
    }

    /** Fails if a command does not fit into the namespace's quota, which does not apply to the commands of jobs by itself. */
    public void requireRoom(RecordCommand command) {
        if (context.quotas().limitsStorage(id.namespace())) {
            try (KeyspaceView view = context.replica().view()) {
                context.quotas()
                        .requireRoom(
                                id.namespace(), List.of(command.build().getTxn().getThenList()), view);
            }
        }
    }

    /** Fails if this member knows that guarded commands can no longer succeed. */
    public void requireHeld() {
        if (regions.imported(id).revision() != settings.revision()
                || regions.sync(id, part).revision() != sync.revision()) {
            throw lost();
        }
    }

    private StoreException lost() {
        return new StoreException(ErrorCode.CANCELED, id + " has changed, or another leader copies it");
    }
}
