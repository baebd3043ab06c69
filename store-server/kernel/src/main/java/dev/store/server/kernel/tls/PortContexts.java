package dev.store.server.kernel.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.server.kernel.admission.Lane;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The TLS contexts of one port, for one version of the node's files. BoringSSL's context is native memory with a reference count. This class
 * holds one reference and each connection another, so a released context is freed with its last connection.
 */
final class PortContexts {
    private final SslContext jdk;

    /** The lock keeps a new connection from using a freed context. */
    @GuardedBy("this")
    private @Nullable SslContext boringSsl;

    /** @param boringSsl null if the JDK serves clients too */
    PortContexts(SslContext jdk, @Nullable SslContext boringSsl) {
        this.jdk = jdk;
        this.boringSsl = boringSsl;
    }

    SslContext jdk() {
        return jdk;
    }

    /** Members always get the JDK, so that any of them can change to a key type that BoringSSL does not accept. */
    synchronized SslHandler newHandler(Channel connection, Executor handshakes) {
        Lane lane = Lane.of(connection);
        boolean member = lane == Lane.FORWARDING || lane == Lane.CONTROL;
        return (member || boringSsl == null ? jdk : boringSsl).newHandler(connection.alloc(), handshakes);
    }

    /** A connection that was accepted earlier, but begins its handshake only now, gets the JDK. */
    synchronized void release() {
        ReferenceCountUtil.release(boringSsl);
        boringSsl = null;
    }
}
