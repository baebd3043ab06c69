package dev.store.server.core.http;

import dev.store.server.core.grpc.HttpHandover;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.PromiseNotifier;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One thread for the connections of a port. Armeria ends it by the call without arguments, after which Netty waits for two
 * seconds in which nobody comes; a port that is closed has nobody to wait for, and each stop of a node would take longer.
 */
final class PromptLoops extends MultiThreadIoEventLoopGroup {
    private volatile @Nullable Channel listener;

    PromptLoops(String name) {
        super(1, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    /** The channel that accepts connections here, once the server has started. */
    Channel listener() {
        return Objects.requireNonNull(listener, "listener");
    }

    @Override
    public ChannelFuture register(Channel channel) {
        if (channel instanceof ServerChannel) {
            listener = channel;
        }
        if (!HttpHandover.hasBrought(channel)) {
            return super.register(channel);
        }
        // The server has just given it a handler, which is added on the loop that it comes from. That must be over
        // first.
        ChannelPromise registered = channel.newPromise();
        channel.eventLoop().execute(() -> super.register(channel).addListener(new PromiseNotifier<>(registered)));
        return registered;
    }

    @Override
    public Future<?> shutdownGracefully() {
        return shutdownGracefully(0, HttpServer.END.toMillis(), TimeUnit.MILLISECONDS);
    }
}
