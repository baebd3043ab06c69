package dev.store.api.client;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigInstance;
import io.grpc.ChannelCredentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Settings of a {@link StoreClient}. Not thread-safe. */
public final class StoreClientBuilder {
    private static final long DEFAULT_PING_SECONDS = 20;

    private List<String> endpoints = List.of();
    private Settings settings = Settings.DEFAULT;
    private final Security security = new Security();
    private @Nullable Executor callbacks;
    private boolean shuffled = true;
    private boolean failFast;
    private @Nullable TraceContext trace;
    private @Nullable ConfigInstance caller;

    StoreClientBuilder() {
        ProtobufCheck.requireSupportedVersion();
    }

    /** {@code host:port} of some or all members, with commas between: 1 to 64. A missing port is 7400. */
    public StoreClientBuilder endpoints(String list) {
        endpoints = Addresses.parse(list);
        return this;
    }

    /** {@code host:port} of some or all members: 1 to 64. */
    public StoreClientBuilder endpoints(List<String> list) {
        return endpoints(String.join(",", list));
    }

    /** Asks the endpoints in the order given, rather than starting at a random one. */
    public StoreClientBuilder inOrder() {
        shuffled = false;
        return this;
    }

    /** Namespace of the keys; "default" if not set. */
    public StoreClientBuilder namespace(String namespace) {
        settings = settings.withNamespace(StoreClient.checkedNamespace(namespace));
        return this;
    }

    /**
     * Time for a call with all its attempts: more than 0, at most 5 minutes. 5 s if not set. A process that has just begun, and is
     * still connecting for the first time, takes up to twice as long.
     */
    public StoreClientBuilder timeout(Duration timeout) {
        settings = settings.withTimeout(timeout);
        return this;
    }

    /** Whether mutations carry an operation id; on if not set. See {@link KvClient#exactlyOnce}. */
    public StoreClientBuilder exactlyOnce(boolean wanted) {
        settings = settings.withExactlyOnce(wanted);
        return this;
    }

    /**
     * Whether serializable reads wait for the highest revision that this client has seen, so that they never go back in
     * time, whichever member answers; on if not set.
     */
    public StoreClientBuilder readYourWrites(boolean wanted) {
        settings = settings.withReadYourWrites(wanted);
        return this;
    }

    /** Fails a call as soon as every endpoint was tried once and none could be connected to. */
    public StoreClientBuilder failFast() {
        failFast = true;
        return this;
    }

    /**
     * Completes futures on this executor, rather than on a network thread. Where it refuses, or has not come to it by the call's
     * timeout, the client does it itself. Listeners have threads of their own.
     */
    public StoreClientBuilder callbackExecutor(Executor executor) {
        callbacks = Objects.requireNonNull(executor, "executor");
        return this;
    }

    /**
     * Sends along of which trace a call is a part, so that the cluster's spans of it are seen there.
     *
     * @param headers tells {@code traceparent} and, if there is one, {@code tracestate}
     *     (<a href="https://www.w3.org/TR/trace-context/">W3C Trace Context</a>); asked in the thread that makes the call, and
     *     other names are passed over
     */
    public StoreClientBuilder traceContext(Supplier<Map<String, String>> headers) {
        trace = new TraceContext(Objects.requireNonNull(headers, "headers"));
        return this;
    }

    /**
     * Says who calls services by this client, so that gray releases of traffic policies can choose it. If not set, its id is what
     * {@code HOSTNAME} says.
     *
     * @throws IllegalArgumentException if id and labels have more than {@link Limits#TRAFFIC_CALLER_BYTES}
     */
    public StoreClientBuilder caller(String id, Map<String, String> labels) {
        ConfigInstance said =
                ConfigInstance.newBuilder().setId(id).putAllLabels(labels).build();
        if (said.getSerializedSize() > Limits.TRAFFIC_CALLER_BYTES) {
            throw new IllegalArgumentException("caller: " + said.getSerializedSize() + " bytes (expected: at most "
                    + Limits.TRAFFIC_CALLER_BYTES + ")");
        }
        caller = said;
        return this;
    }

    /** How to secure connections, for what the methods below do not offer; plaintext if not set. */
    public StoreClientBuilder credentials(ChannelCredentials wanted) {
        security.credentials(Objects.requireNonNull(wanted, "wanted"));
        return this;
    }

    /** Encrypts connections, and checks the certificates of members by the authorities that the JVM trusts. */
    public StoreClientBuilder tls() {
        security.tls();
        return this;
    }

    /**
     * Encrypts connections, and trusts the authorities in a PEM file: that of the cluster's CA. As all files here, it is read
     * again when it changes.
     */
    public StoreClientBuilder authorities(Path file) {
        security.authorities(Objects.requireNonNull(file, "file"));
        return this;
    }

    /** Encrypts connections, and proves by a certificate who the client is: PEM files, which may be one and the same. */
    public StoreClientBuilder certificate(Path certificate, Path key) {
        security.certificate(Objects.requireNonNull(certificate, "certificate"), Objects.requireNonNull(key, "key"));
        return this;
    }

    /** The name that the certificates of members must have, rather than the host that was dialed. */
    public StoreClientBuilder serverName(String name) {
        security.serverName(Objects.requireNonNull(name, "name"));
        return this;
    }

    /** Proves by a token who the client is. Without TLS, whoever listens on the way can use it too. */
    public StoreClientBuilder token(String token) {
        security.token(Objects.requireNonNull(token, "token"));
        return this;
    }

    /** The same with a token in a file, which is read again when it changes. */
    public StoreClientBuilder tokenFile(Path file) {
        security.tokenFile(Objects.requireNonNull(file, "file"));
        return this;
    }

    /**
     * Proves by a password who the client is: it logs in before the first call, and again before what it got for that expires.
     * Without TLS, whoever listens on the way learns the password.
     */
    public StoreClientBuilder login(String user, String password) {
        security.login(Objects.requireNonNull(user, "user"), Objects.requireNonNull(password, "password"));
        return this;
    }

    /**
     * Takes what variables say, as the command line does: {@code STORE_ENDPOINTS}; for TLS {@code STORE_CA} (a file, or
     * {@code system} for the authorities that the JVM trusts), {@code STORE_CERT}, {@code STORE_KEY} and
     * {@code STORE_SERVER_NAME}; {@code STORE_TOKEN} (a token, or {@code @FILE}). Those that are missing or empty change nothing.
     *
     * @param variables such as {@link System#getenv()}
     */
    public StoreClientBuilder environment(Map<String, String> variables) {
        String list = variables.getOrDefault("STORE_ENDPOINTS", "");
        if (!list.isEmpty()) {
            endpoints(list);
        }
        security.environment(variables);
        return this;
    }

    /**
     * The client. Nothing is dialed yet.
     *
     * @throws IllegalArgumentException if no endpoints were given, or files for TLS cannot be used
     */
    public StoreClient build() {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("endpoints: none (expected: 1 to " + Addresses.MOST + ")");
        }
        Endpoints members = new Endpoints(endpoints, security.channels(DEFAULT_PING_SECONDS), shuffled);
        return new StoreClient(
                security.connected(new Scope(new Connection(members, failFast, callbacks, trace, caller), settings)));
    }
}
