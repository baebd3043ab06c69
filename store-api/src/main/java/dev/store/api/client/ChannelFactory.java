package dev.store.api.client;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Creates gRPC channels with the transport that is on the class path: Netty by default, or OkHttp. */
final class ChannelFactory {
    /** The largest message that a member may send. A page or a fragment has at most a few MiB. */
    static final int MAX_RESPONSE_BYTES = 16 * 1024 * 1024;

    private static final int WINDOW_BYTES = 2 << 20;

    private final ChannelCredentials credentials;
    private final long pingSeconds;
    private final ColdStart coldStart;
    private final @Nullable String serverName;
    private final @Nullable ClientInterceptor authInterceptor;

    ChannelFactory(ChannelCredentials credentials, long pingSeconds) {
        this(credentials, pingSeconds, ColdStart.OF_PROCESS);
    }

    ChannelFactory(ChannelCredentials credentials, long pingSeconds, ColdStart coldStart) {
        this(credentials, pingSeconds, coldStart, null, null);
    }

    /**
     * Creates the factory.
     *
     * @param serverName the name to expect in the members' certificates; null for the host that is dialed
     * @param authInterceptor adds credentials to each call; null for anonymous calls
     */
    ChannelFactory(
            ChannelCredentials credentials,
            long pingSeconds,
            ColdStart coldStart,
            @Nullable String serverName,
            @Nullable ClientInterceptor authInterceptor) {
        this.credentials = credentials;
        this.pingSeconds = pingSeconds;
        this.coldStart = coldStart;
        this.serverName = serverName;
        this.authInterceptor = authInterceptor;
    }

    ColdStart coldStart() {
        return coldStart;
    }

    @Nullable
    String token() {
        return authInterceptor instanceof AuthInterceptor tokens ? tokens.token() : null;
    }

    ManagedChannel make(String address) {
        // In a URI, brackets are allowed only around a host, and here the address is a path (RFC 3986, 3.2.2).
        String target = "dns:///" + address.replace("[", "%5B").replace("]", "%5D");
        ManagedChannelBuilder<?> builder = Grpc.newChannelBuilder(target, credentials)
                // This client does its own retries, because only it knows which ones are safe.
                .disableRetry()
                .disableServiceConfigLookUp()
                .maxInboundMessageSize(MAX_RESPONSE_BYTES)
                .keepAliveTime(pingSeconds, TimeUnit.SECONDS)
                .keepAliveTimeout(10, TimeUnit.SECONDS);
        if (!builder.getClass().getName().startsWith("io.grpc.okhttp.")) {
            // Run callbacks on the transport's thread, because a hand-off costs more than they do. Not with OkHttp: it
            // runs callbacks while holding a lock that every new call and message needs. Starting a call while holding
            // a lock that a callback waits for would then deadlock.
            builder.directExecutor();
            fixWindow(builder);
        }
        if (serverName != null) {
            builder.overrideAuthority(serverName);
        }
        if (authInterceptor != null) {
            builder.intercept(authInterceptor);
        }
        return builder.build();
    }

    /**
     * Turns off the tuning of the flow control window, for which Netty's transport answers almost every message with a ping. The
     * application chooses the transport, so the builder's class is not known here.
     */
    private static void fixWindow(ManagedChannelBuilder<?> builder) {
        try {
            builder.getClass().getMethod("flowControlWindow", int.class).invoke(builder, WINDOW_BYTES);
        } catch (ReflectiveOperationException e) {
            // Another transport keeps its own flow control.
        }
    }
}
