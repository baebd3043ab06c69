package dev.store.server.kernel.http;

import dev.store.server.kernel.transport.HttpHandover;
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
 * A single-threaded event loop group that shuts down without a quiet period. Armeria calls {@code shutdownGracefully()}
 * without arguments, and Netty would then wait for two idle seconds, which would delay every shutdown of a node.
 */
final class FastShutdownEventLoops extends MultiThreadIoEventLoopGroup {
    private volatile @Nullable Channel listener;

    FastShutdownEventLoops(String name) {
        super(1, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    /** The listening channel. Available once the server has started. */
    Channel listener() {
        return Objects.requireNonNull(listener, "listener");
    }

    @Override
    public ChannelFuture register(Channel channel) {
        if (channel instanceof ServerChannel) {
            listener = channel;
        }
        if (!HttpHandover.wasHandedOver(channel)) {
            return super.register(channel);
        }
        // The server has just added a handler, which is installed on the connection's previous event loop. That must
        // finish first.
        ChannelPromise registered = channel.newPromise();
        channel.eventLoop().execute(() -> super.register(channel).addListener(new PromiseNotifier<>(registered)));
        return registered;
    }

    @Override
    public Future<?> shutdownGracefully() {
        return shutdownGracefully(0, HttpServer.SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
