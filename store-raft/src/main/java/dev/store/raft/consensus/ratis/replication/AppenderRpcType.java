package dev.store.raft.consensus.ratis.replication;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;

/**
 * The transport plug-in ("RPC type") that makes Ratis use gRPC with Store's own log appenders. An appender is the
 * leader's replication loop for one follower (see {@link Appenders}). It is public and has a no-argument constructor
 * because Ratis instantiates it by name.
 */
public final class AppenderRpcType implements RpcType {
    /** Called by Ratis through reflection. */
    public AppenderRpcType() {}

    @Override
    public String name() {
        return AppenderRpcType.class.getName();
    }

    @Override
    public String toString() {
        return name();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new AppenderGrpcFactory(parameters, this);
    }
}
