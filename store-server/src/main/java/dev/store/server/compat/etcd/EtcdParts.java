package dev.store.server.compat.etcd;

import dev.store.raft.Replica;
import dev.store.server.core.grpc.Reads;
import java.util.concurrent.Executor;

/**
 * The collaborators that all etcd services share.
 *
 * @param executor runs the short tasks of streams and of waiting calls
 */
record EtcdParts(
        Replica replica, Reads reads, EtcdHeaders headers, Origin origin, UpgradeGate upgrade, Executor executor) {}
