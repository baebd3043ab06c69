package dev.store.api.client;

import dev.store.api.text.HostPort;
import dev.store.api.tls.Plaintext;
import dev.store.api.tls.TlsFiles;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.TlsChannelCredentials;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates gRPC channels with the transport that is on the class path: Netty by default, or OkHttp. */
final class ChannelFactory {
    /** The largest message that a member may send. A page or a fragment has at most a few MiB. */
    static final int MAX_RESPONSE_BYTES = 16 * 1024 * 1024;

    private static final int WINDOW_BYTES = 2 << 20;

    private final ChannelCredentials credentials;
    private final @Nullable TlsFiles files;
    private final long pingSeconds;
    private final ColdStart coldStart;
    private final @Nullable String serverName;
    private final @Nullable ClientInterceptor authInterceptor;
    private final boolean insecurePlaintext;
    private final Timer timer = new Timer();
    private final Hangs hangs = new Hangs();

    ChannelFactory(ChannelCredentials credentials, long pingSeconds) {
        this(credentials, pingSeconds, ColdStart.OF_PROCESS);
    }

    ChannelFactory(ChannelCredentials credentials, long pingSeconds, ColdStart coldStart) {
        this(credentials, null, pingSeconds, coldStart, null, null, false);
    }

    /**
     * Creates the factory.
     *
     * @param credentials the credentials of all connections if there are no files
     * @param files the TLS files, whose current version each new connection uses
     * @param serverName the name to expect in the members' certificates; null for the host that is dialed
     * @param authInterceptor adds credentials to each call; null for anonymous calls
     * @param insecurePlaintext whether passwords and tokens may cross the network without TLS
     */
    ChannelFactory(
            ChannelCredentials credentials,
            @Nullable TlsFiles files,
            long pingSeconds,
            ColdStart coldStart,
            @Nullable String serverName,
            @Nullable ClientInterceptor authInterceptor,
            boolean insecurePlaintext) {
        this.credentials = credentials;
        this.files = files;
        this.pingSeconds = pingSeconds;
        this.coldStart = coldStart;
        this.serverName = serverName;
        this.authInterceptor = authInterceptor;
        this.insecurePlaintext = insecurePlaintext;
    }

    /** Refuses an address that this client's token or login must not be sent to. */
    void requireUsable(String address) {
        if (authInterceptor != null) {
            requireConfidential(address);
        }
    }

    /** Refuses an address on the way to which others could read a password or token. */
    void requireConfidential(String address) {
        if (credentials instanceof InsecureChannelCredentials
                && !insecurePlaintext
                && !Plaintext.isLoopback(HostPort.parse(address, null).host())) {
            throw new IllegalArgumentException(Plaintext.refusal(
                    address, "the CA (STORE_CA)", "insecurePlaintext (" + Plaintext.VARIABLE + "=true)"));
        }
    }

    /** The client's timer. */
    Timer timer() {
        return timer;
    }

    Hangs hangs() {
        return hangs;
    }

    boolean hasFiles() {
        return files != null;
    }

    /** Whether the TLS files have been replaced since the connection was created. */
    boolean isOutdated(Connection connection) {
        return files != null && files.snapshot() != connection.tls();
    }

    /** The identity that a connection gives its calls. Empty if it gives none, or if a token takes precedence. */
    String identity(Connection connection) {
        TlsFiles tls = connection.tls();
        return tls == null || authInterceptor != null ? "" : tls.identity();
    }

    String certificateHint() {
        return files == null
                ? ""
                : files.expiredCertificate().map(text -> "; " + text).orElse("");
    }

    ColdStart coldStart() {
        return coldStart;
    }

    @Nullable
    String token() {
        return authInterceptor instanceof AuthInterceptor tokens ? tokens.token() : null;
    }

    Connection connect(Endpoint endpoint, Dialer dialer) {
        TlsFiles tls = files == null ? null : files.snapshot();
        ManagedChannel channel = make(dialer, tls == null ? credentials : credentials(tls));
        return new Connection(endpoint, channel, tls, timer);
    }

    private static ChannelCredentials credentials(TlsFiles tls) {
        TlsChannelCredentials.Builder secure = TlsChannelCredentials.newBuilder();
        TrustManager[] trust = tls.trustManagers();
        if (trust != null) {
            secure.trustManager(trust);
        }
        KeyManager[] keys = tls.keyManagers();
        if (keys != null) {
            secure.keyManager(keys);
        }
        return secure.build();
    }

    private ManagedChannel make(Dialer dialer, ChannelCredentials security) {
        ManagedChannelBuilder<?> builder = Grpc.newChannelBuilder(dialer.target(), security)
                .defaultLoadBalancingPolicy(ConnectionRace.POLICY)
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
