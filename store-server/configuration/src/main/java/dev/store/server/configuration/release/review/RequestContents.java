package dev.store.server.configuration.release.review;

import dev.store.api.v1.ReviewChange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.ChangeContentRecord;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.names.EntryName;
import java.util.function.Predicate;

/** Stores and reads the write of a change request. A write with content of a secret entry is encrypted as a whole. */
record RequestContents(Secrets secrets) {
    ChangeContentRecord record(KeyspaceView view, String namespace, long id, RequestedWrite write) {
        boolean secret = write.hasSecretContent(new ConfigKeyspaceReader(view));
        ChangeContentRecord.Builder record = ChangeContentRecord.newBuilder();
        return secret
                ? record.setSealed(secrets.seal(
                                owner(namespace, id), write.change().toByteString()))
                        .build()
                : record.setChange(write.change()).build();
    }

    /** The write of an open request. It may have secret content, which must not reach a caller unchecked. */
    RequestedWrite read(KeyspaceView view, StoredRequest request) {
        ChangeContentRecord record = stored(view, request);
        return RequestedWrite.of(
                request.namespace(),
                record.hasSealed()
                        ? StoredRequest.parse(
                                ReviewChange.parser(),
                                secrets.open(owner(request.namespace(), request.id()), record.getSealed()))
                        : record.getChange());
    }

    /**
     * Selects the targets whose drafts may have been secret at the submission, although their entries are not secret now. Such an
     * entry has been made plain or was purged since.
     */
    static Predicate<EntryName> formerSecrets(KeyspaceView view, StoredRequest request) {
        boolean sealed = stored(view, request).hasSealed();
        ConfigKeyspaceReader entries = new ConfigKeyspaceReader(view);
        boolean stale = sealed && request.changedTarget(view).isPresent();
        return name -> stale
                && entries.head(name)
                        .map(head -> head.revision() > request.row().createRevision())
                        .orElse(true);
    }

    private static ChangeContentRecord stored(KeyspaceView view, StoredRequest request) {
        KeyRecord row = view.get(Scope.records(request.namespace()).key(StoredRequest.contentKey(request.id())), 0)
                .orElseThrow();
        return StoredRequest.parse(ChangeContentRecord.parser(), row.value());
    }

    /** The name that binds a ciphertext to its request. No entry has it, because no group starts with a dot. */
    private static EntryName owner(String namespace, long id) {
        return new EntryName(namespace, ".request", String.valueOf(id));
    }
}
