package dev.store.raft.consensus.replication;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;

/**
 * The Ratis RPC type for gRPC with Store's own appenders (see {@link Appenders}). It is public and has a no-argument
 * constructor because Ratis instantiates it by name.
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
