package dev.store.server.process.node;

import dev.store.raft.Replica;
import dev.store.server.core.peer.GrpcMembers;
import dev.store.server.settings.ServerSettings;

/** Opens the replica of a node. Throws if its data directory must not be used. */
@FunctionalInterface
public interface ReplicaStarter {
    Replica start(ServerSettings settings, GrpcMembers members);
}
