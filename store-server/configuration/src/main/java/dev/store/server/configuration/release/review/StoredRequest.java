package dev.store.server.configuration.release.review;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.TxnResult;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.ChangeRequestRecord;
import dev.store.raft.v1.CommandResult;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.DeletedEntries;
import dev.store.server.configuration.model.StaleRequests;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.RecordCreator;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A change request as it is stored, without its content.
 *
 * @param row the keyspace's row of the record
 */
record StoredRequest(String namespace, ChangeRequestRecord record, KeyRecord row) {
    static final ByteString PREFIX = RecordKey.of(RecordKind.CHANGE_REQUEST);

    static ByteString key(long id) {
        return RecordKey.numbered(PREFIX, id);
    }

    static ByteString contentKey(long id) {
        return RecordKey.numbered(RecordKey.of(RecordKind.CHANGE_CONTENT), id);
    }

    static Optional<StoredRequest> find(KeyspaceView view, String namespace, long id) {
        return view.get(Scope.records(namespace).key(key(id)), 0).map(row -> of(namespace, row));
    }

    /** The requests of a namespace, oldest first. */
    static List<StoredRequest> all(KeyspaceView view, String namespace) {
        List<StoredRequest> all = new ArrayList<>();
        try (KeyspaceView.KeyCursor cursor =
                view.scan(KeyRange.prefix(Scope.records(namespace).key(PREFIX)), 0)) {
            while (cursor.next()) {
                all.add(of(namespace, cursor.keyRecord()));
            }
        }
        return all;
    }

    /** The request that a transaction has read with its last operation. */
    static StoredRequest lastReadBy(String namespace, CommandResult result) {
        TxnResult txn = result.getTxn();
        KeyValue read = txn.getResults(txn.getResultsCount() - 1).getRange().getEntries(0);
        return of(
                namespace,
                new KeyRecord(
                        read.getValue(),
                        read.getCreateRevision(),
                        read.getModRevision(),
                        read.getVersion(),
                        0,
                        read.getCreatedAtMs(),
                        read.getModifiedAtMs(),
                        read.getModifiedBy(),
                        0));
    }

    private static StoredRequest of(String namespace, KeyRecord row) {
        return new StoredRequest(namespace, parse(ChangeRequestRecord.parser(), row.value()), row);
    }

    /** Only members write records, so a record that cannot be parsed is a bug. */
    static <T> T parse(Parser<T> parser, ByteString value) {
        try {
            return parser.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a record of a change request cannot be parsed", e);
        }
    }

    /** The revision at which the record that a kind of request changes was last written; 0 if there is none. */
    static long baseRevision(KeyspaceView view, String kind, EntryName target) {
        if (StaleRequests.baseRecord(kind) == RecordKind.CONFIG) {
            return new ConfigKeyspaceReader(view)
                    .head(target)
                    .map(StoredHead::revision)
                    .orElse(0L);
        }
        return view.get(Scope.records(target.namespace()).key(target.key(StaleRequests.baseRecord(kind))), 0)
                .map(KeyRecord::modRevision)
                .orElse(0L);
    }

    long id() {
        return record.getRequest().getId();
    }

    String kind() {
        return record.getRequest().getKind();
    }

    /** The kind of request that would change only the target with this index. */
    String kindOf(int target) {
        return StaleRequests.kindOf(kind(), record.getRequest().getTargets(target));
    }

    String requester() {
        return record.getRequest().getRequester();
    }

    boolean isOpen() {
        return record.getRequest().getState() == ChangeRequest.State.STATE_OPEN;
    }

    List<EntryName> targets() {
        return record.getRequest().getTargetsList().stream()
                .map(target -> new EntryName(namespace, target.getGroup(), target.getName()))
                .toList();
    }

    boolean allows(PermissionSet permissions, AccessAction action) {
        return targets().stream().allMatch(target -> permissions.allows(ConfigPermissions.permission(action, target)));
    }

    /** The first target that has changed since the request was submitted. */
    Optional<EntryName> changedTarget(KeyspaceView view) {
        List<EntryName> targets = targets();
        return IntStream.range(0, targets.size())
                .filter(i -> baseRevision(view, kindOf(i), targets.get(i)) != record.getBaseRevisions(i)
                        || hasNewAttachment(view, targets.get(i)))
                .mapToObj(targets::get)
                .findFirst();
    }

    /** Whether a purge would remove a schema or retention that was set after the submission. */
    private boolean hasNewAttachment(KeyspaceView view, EntryName target) {
        return attachmentKeys(kind(), target).stream()
                .flatMap(key -> view.get(Scope.records(namespace).key(key), 0).stream())
                .anyMatch(attachment -> attachment.modRevision() > row.createRevision());
    }

    private static List<ByteString> attachmentKeys(String kind, EntryName target) {
        return kind.equals("purge")
                ? DeletedEntries.ATTACHMENTS.stream().map(target::key).toList()
                : List.of();
    }

    /** The modification revision of each row that can hold a target, by key; 0 for a row that does not exist. */
    Map<ByteString, Long> baseRows(KeyspaceView view) {
        Map<ByteString, Long> rows = new LinkedHashMap<>();
        List<EntryName> targets = targets();
        for (int i = 0; i < targets.size(); i++) {
            for (ByteString key : baseKeys(kindOf(i), targets.get(i))) {
                rows.put(
                        key,
                        view.get(Scope.records(namespace).key(key), 0)
                                .map(KeyRecord::modRevision)
                                .orElse(0L));
            }
        }
        return rows;
    }

    static List<ByteString> baseKeys(String kind, EntryName target) {
        RecordKind base = StaleRequests.baseRecord(kind);
        List<ByteString> keys = new ArrayList<>(attachmentKeys(kind, target));
        keys.add(target.key(base));
        if (base == RecordKind.CONFIG) {
            keys.add(target.key(RecordKind.CONFIG_DELETED));
        }
        return keys;
    }

    /** Fails unless the request is open. */
    void requireOpen() {
        if (!isOpen()) {
            String state =
                    record.getRequest().getState().name().replace("STATE_", "").toLowerCase(Locale.ROOT);
            throw new StoreException(
                    ErrorCode.REQUEST_CLOSED,
                    "change request " + id() + " was already " + state + " by "
                            + record.getRequest().getClosedBy());
        }
    }

    /** Adds the operations that close the request and delete its content, and reads the request last. */
    RecordCommand close(RecordCommand command, ChangeRequest.State state, Caller by, String comment) {
        ChangeRequestRecord.Builder closed = record.toBuilder().clearWarnings().clearBaseRevisions();
        closed.getRequestBuilder()
                .setState(state)
                .setClosedBy(RecordCreator.stored(by.principal()))
                .setClosedByName(by.claims().displayName())
                .setClosingComment(comment);
        return command.whenModifiedAt(key(id()), row.modRevision())
                .put(key(id()), closed.build())
                .delete(contentKey(id()))
                .thenRead(key(id()));
    }

    /** The request as the API shows it, without a check whether it is stale. */
    ChangeRequest toProto() {
        return record.getRequest().toBuilder()
                .setSubmittedAtMs(row.createdAtMs())
                .setClosedAtMs(isOpen() ? 0 : row.modifiedAtMs())
                .build();
    }

    ChangeRequest toProto(KeyspaceView view) {
        return isOpen() && changedTarget(view).isPresent()
                ? toProto().toBuilder()
                        .setState(ChangeRequest.State.STATE_STALE)
                        .build()
                : toProto();
    }
}
