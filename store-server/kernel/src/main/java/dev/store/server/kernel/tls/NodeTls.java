package dev.store.server.kernel.tls;

import static io.netty.handler.ssl.ApplicationProtocolNames.HTTP_1_1;
import static io.netty.handler.ssl.ApplicationProtocolNames.HTTP_2;

import dev.store.api.tls.Reloader;
import dev.store.raft.MemberTls;
import dev.store.server.kernel.admission.Lane;
import dev.store.server.kernel.settings.ClientCertificates;
import dev.store.server.kernel.settings.TlsMode;
import dev.store.server.kernel.settings.TlsProvider;
import dev.store.server.kernel.settings.TlsSettings;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS configuration of a node's ports, with hot reload. The files are reloaded while the node runs, all together,
 * and only if they are consistent with each other.
 */
public final class NodeTls implements MemberTls, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);

    /**
     * A resumed session skips the certificate check. The JDK ignores this timeout for TLS 1.2 session tickets, so {@link TlsConnections}
     * checks the certificate of every new connection again.
     */
    private static final int SESSION_SECONDS = 1;

    private static final int WAITING_STEPS_PER_THREAD = 16;
    private static final int POLL_SECONDS = 2;

    /** Set on connections whose client certificate authenticates the caller. */
    private static final AttributeKey<NodeTls> SERVED_BY = AttributeKey.valueOf("store-tls");

    private final TlsSettings settings;
    private final MemberNames names;
    private final Clock clock;
    private final AdvancedTlsX509KeyManager key = new AdvancedTlsX509KeyManager();
    private final DialedMembers dialed = new DialedMembers();
    private final TlsConnections connections;
    private final NodeTrustManager members;
    private final CertificateExpiry expiry;
    private final ThreadPoolExecutor handshakes =
            pool(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), "store-tls");
    private final ThreadPoolExecutor memberHandshakes = pool(1, "store-tls-members");
    private final ScheduledExecutorService poller;
    private final NodeTrustManager clientTrust;

    private final Reloader<CredentialFiles, TlsCredentials> files;
    private volatile Contexts contexts;
    private final AtomicLong generation = new AtomicLong();
    // Guarded by this.
    private @Nullable String problem;
    private volatile @Nullable String persistentProblem;

    /** Recreated on each reload, so that no session is resumed whose certificate may have been revoked since. */
    private record Contexts(PortContexts grpc, PortContexts http, Map<Lane, SslContext> dialing) {
        void release() {
            grpc.release();
            http.release();
        }
    }

    private NodeTls(TlsSettings settings, String node, Map<String, Path> providerAuthorities, Clock clock) {
        this.names = new MemberNames(settings.memberName());
        this.connections = new TlsConnections(this::credentials, this::isMember, System::nanoTime, clock);
        this.settings = settings;
        this.clock = clock;
        this.expiry = new CertificateExpiry(clock, LOG::warn);
        this.files = new Reloader<>(
                () -> CredentialFiles.read(settings, providerAuthorities),
                read -> TlsCredentials.of(read, names.of(node), clock.instant()));
        take(credentials());
        this.members = new NodeTrustManager(this::credentials, names, dialed);
        this.clientTrust = new NodeTrustManager(this::credentials, null, dialed);
        this.contexts = contexts();
        // A dedicated thread, because the files may be on a network file system that hangs.
        this.poller = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("store-certificates", true));
        var _ = poller.scheduleWithFixedDelay(this::poll, 0, POLL_SECONDS, TimeUnit.SECONDS);
    }

    private static ThreadPoolExecutor pool(int threads, String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory(name, true));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private Contexts contexts() {
        ClientCertificates clientCertificates = settings.clientCertificates();
        ClientAuth auth = clientCertificates == ClientCertificates.REQUIRE ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
        ClientAuth overHttp = clientCertificates == ClientCertificates.NONE ? ClientAuth.NONE : auth;
        try {
            Map<Lane, SslContext> dialing = new EnumMap<>(Lane.class);
            for (Lane lane : List.of(Lane.FORWARDING, Lane.CONTROL)) {
                dialing.put(lane, client(HTTP_2, lane.protocol()));
            }
            dialing.put(Lane.CLIENT, client(HTTP_2));
            boolean boringSsl = usesBoringSsl();
            return new Contexts(
                    // Members connect to this port too, so it asks for a certificate whatever the setting for clients
                    // is. ALPN prefers HTTP/1.1, because gRPC clients offer only HTTP/2: a client that offers both is
                    // not a gRPC client, and gRPC would reject its requests.
                    server(boringSsl, auth, HTTP_1_1, HTTP_2), server(boringSsl, overHttp, HTTP_2, HTTP_1_1), dialing);
        } catch (SSLException e) {
            throw new IllegalStateException("this JDK does not support TLS", e);
        }
    }

    private boolean usesBoringSsl() {
        if (settings.provider() != TlsProvider.BORINGSSL) {
            return false;
        }
        String obstacle = BoringSsl.obstacle(credentials().chain().get(0).getPublicKey());
        if (obstacle != null) {
            LOG.warn("using the JDK's TLS instead of BoringSSL, because {}", obstacle);
        }
        return obstacle == null;
    }

    private SslContext client(String... protocols) throws SSLException {
        return common(SslContextBuilder.forClient().keyManager(key), SslProvider.JDK, members, protocols);
    }

    private PortContexts server(boolean boringSsl, ClientAuth auth, String... protocols) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forServer(key).clientAuth(auth);
        return new PortContexts(
                common(builder, SslProvider.JDK, clientTrust, protocols),
                boringSsl ? common(builder, SslProvider.OPENSSL_REFCNT, clientTrust, protocols) : null);
    }

    /**
     * Reads a node's TLS files.
     *
     * @return null if TLS is off
     * @throws TlsException if the files cannot be used
     */
    public static @Nullable NodeTls open(TlsSettings settings, String node) {
        return open(settings, node, Map.of());
    }

    /**
     * Reads the TLS files of a node that also accepts the client certificates of identity providers.
     *
     * @param providerAuthorities their CA files, by provider name
     */
    public static @Nullable NodeTls open(TlsSettings settings, String node, Map<String, Path> providerAuthorities) {
        return settings.mode() == TlsMode.OFF
                ? null
                : new NodeTls(settings, node, providerAuthorities, Clock.systemUTC());
    }

    private static SslContext common(
            SslContextBuilder builder, SslProvider provider, NodeTrustManager trust, String... protocols)
            throws SSLException {
        return builder.trustManager(trust)
                .sslProvider(provider)
                .protocols("TLSv1.3", "TLSv1.2")
                .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        protocols))
                .sessionTimeout(SESSION_SECONDS)
                .sessionCacheSize(TlsConnections.MAX_HANDSHAKES)
                .build();
    }

    /**
     * Enables TLS on a connection of the client port, if the client starts a handshake. Call it before the first read.
     */
    public void serveGrpc(Channel connection) {
        if (settings.clientCertificates() != ClientCertificates.NONE) {
            connection.attr(SERVED_BY).set(this);
        }
        connection
                .pipeline()
                .addFirst(new TlsDetector(
                        contexts.grpc,
                        this,
                        step -> (Lane.of(connection) == Lane.CLIENT ? handshakes : memberHandshakes).execute(step)));
    }

    /** Whether so many handshakes wait for a thread or for their clients that further ones should not begin. */
    public boolean handshakesWait() {
        return handshakes.getQueue().size() > WAITING_STEPS_PER_THREAD * handshakes.getMaximumPoolSize()
                || connections.isNearlyFull();
    }

    /** Like {@link #serveGrpc}, for a connection of the HTTP port. */
    public void serveHttp(Channel connection) {
        connection.attr(SERVED_BY).set(this);
        connection.pipeline().addFirst(new TlsDetector(contexts.http, this, handshakes));
    }

    /** The TLS context for connecting to other members; null if those connections use plain text. */
    public @Nullable SslContext dialing(Lane lane) {
        return dialsWithTls() ? contexts.dialing.get(lane) : null;
    }

    /** The certificate that authenticates the client of a connection; null if there is none. */
    public static @Nullable PeerCertificate clientCertificate(Channel connection) {
        NodeTls tls = connection.attr(SERVED_BY).get();
        SslHandler handler = connection.pipeline().get(SslHandler.class);
        if (tls == null || handler == null) {
            return null;
        }
        List<X509Certificate> chain = TlsConnections.chain(handler.engine().getSession());
        return chain.isEmpty() ? null : tls.credentials().describe(chain);
    }

    /** Whether a connection uses TLS. */
    public static boolean isEncrypted(Channel connection) {
        return connection.pipeline().get(SslHandler.class) != null;
    }

    /** Whether the other end of a session presented the certificate of a member. */
    public boolean isMember(SSLSession session) {
        return isMember(TlsConnections.chain(session));
    }

    /** The time until the certificate of a client expires; empty for a member, and for a client without one. */
    Optional<Duration> timeLeftOfClient(SSLSession session) {
        List<X509Certificate> chain = TlsConnections.chain(session);
        return chain.isEmpty() || isMember(chain)
                ? Optional.empty()
                : Optional.of(Duration.between(
                        clock.instant(), chain.get(0).getNotAfter().toInstant()));
    }

    private boolean isMember(List<X509Certificate> chain) {
        return !chain.isEmpty() && names.matches(chain.get(0)) && credentials().trustsMember(chain);
    }

    /** The configured {@code tls.mode}. */
    public TlsMode mode() {
        return settings.mode();
    }

    /** The earliest expiry of the certificates that this node needs. */
    public Instant expiresAt() {
        return CertificateExpiry.earliest(credentials(), clock.instant());
    }

    /** The expiry of each certificate that this node uses, by subject. */
    public Map<String, Instant> certificates() {
        return credentials()
                .all()
                .collect(Collectors.toMap(
                        TlsCredentials::subject,
                        certificate -> certificate.getNotAfter().toInstant(),
                        (one, other) -> one.isBefore(other) ? one : other));
    }

    /** Warnings for operators: files that cannot be reloaded, and certificates that expire soon. */
    public List<String> problems() {
        String unusable = persistentProblem;
        List<String> soon = expiry.soon(credentials());
        return unusable == null
                ? soon
                : Stream.concat(Stream.of(unusable), soon.stream()).toList();
    }

    private void poll() {
        try {
            reload();
        } catch (RuntimeException e) {
            LOG.error("cannot reload the TLS files", e);
        }
    }

    /** Reloads the files if they have changed, and closes connections whose certificate is no longer valid. */
    synchronized void reload() {
        try {
            if (files.reload()) {
                take(credentials());
                Contexts previous = contexts;
                contexts = contexts();
                previous.release();
                generation.incrementAndGet();
                connections.check();
                LOG.info("certificates reloaded: expires={}", expiresAt());
            }
            problem = null;
            persistentProblem = null;
        } catch (TlsException e) {
            String found = String.valueOf(e.getMessage());
            // Warn only when the problem persists, because files are inconsistent for a moment while they are replaced
            // one by one.
            if (found.equals(problem) && !found.equals(persistentProblem)) {
                LOG.warn("keeping the current certificates, because the files cannot be used: {}", found);
                persistentProblem = found;
            }
            problem = found;
        }
        dialed.check(credentials());
        connections.closeExpired();
        expiry.check(credentials());
    }

    private void take(TlsCredentials next) {
        key.updateIdentityCredentials(next.chain().toArray(new X509Certificate[0]), next.key());
    }

    private TlsCredentials credentials() {
        return files.value();
    }

    @Override
    public boolean dialsWithTls() {
        return settings.mode().dials();
    }

    @Override
    public boolean acceptsPlaintext() {
        return settings.mode().takesPlain();
    }

    @Override
    public long generation() {
        return generation.get();
    }

    @Override
    public X509ExtendedKeyManager keyManager() {
        return key;
    }

    @Override
    public X509ExtendedTrustManager trustManager() {
        return members;
    }

    @Override
    public Connection onAccepted(String from, Runnable end) {
        return connections.begins(from, end);
    }

    @Override
    public void whenRevoked(Runnable redial) {
        dialed.whenRevoked(redial);
    }

    @Override
    public void close() {
        poller.shutdownNow();
        handshakes.shutdown();
        memberHandshakes.shutdown();
        contexts.release();
    }
}
