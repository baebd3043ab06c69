package dev.store.server.keys.imports;

import dev.store.api.v1.CheckImportResponse;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ListZnodesRequest;
import dev.store.api.v1.ListZnodesResponse;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.ImportCommand;

/** The part of the import service that needs the ZooKeeper adapter. Callers are in the namespace of the tree. */
public interface ZnodeImports {
    /** The namespace that holds the tree. */
    String namespace();

    /** Validates the ACLs of a batch, authorizes its service registrations, and returns its command. */
    ImportCommand prepare(Caller caller, ImportBatch batch);

    /** Fails if the present tree refuses a command. Otherwise returns the quotas and the memory that it counts against. */
    CheckImportResponse.Builder check(Caller caller, ImportCommand command);

    /** Reads one page of a subtree. */
    ListZnodesResponse.Builder list(Caller caller, ListZnodesRequest request, KeyspaceView view);
}
