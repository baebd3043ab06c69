package dev.store.server.kernel.concurrent;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.IoEventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.ThreadFactory;

/** The event loop that accepts connections. As the worker group of a server, it lets each connection choose its own event loop. */
public final class AcceptLoop extends MultiThreadIoEventLoopGroup {

    /** A connection that registers itself with an event loop when it is admitted. */
    public interface Arrival {
        /** Starts the admission. Called on the accepting loop. */
        void arrived(IoEventLoop acceptor);
    }

    AcceptLoop(ThreadFactory threads) {
        super(1, threads, NioIoHandler.newFactory());
    }

    @Override
    public ChannelFuture register(Channel channel) {
        if (channel instanceof Arrival arrival) {
            arrival.arrived(next());
            return new DefaultChannelPromise(channel, next()).setSuccess();
        }
        return super.register(channel);
    }
}
