package dev.store.api.client;

import dev.store.api.Limits;
import dev.store.api.text.VariableText;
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

/** Builds a {@link StoreClient}. Not thread-safe. */
public final class StoreClientBuilder {
    private static final long DEFAULT_PING_SECONDS = 20;

    private List<String> endpoints = List.of();
    private CallSettings settings = CallSettings.DEFAULT;
    private final SecuritySettings security = new SecuritySettings();
    private @Nullable Executor callbacks;
    private boolean shuffled = true;
    private boolean failFast;
    private boolean namespaceChosen;
    private @Nullable TraceContext trace;
    private @Nullable ConfigInstance caller;

    StoreClientBuilder() {
        ProtobufCheck.requireSupportedVersion();
    }

    /** Sets 1 to 100 comma-separated {@code host:port} endpoints of some or all members. The default port is 7400. */
    public StoreClientBuilder endpoints(String list) {
        endpoints = EndpointParser.parse(list);
        return this;
    }

    /** Sets 1 to 100 {@code host:port} endpoints of some or all members. */
    public StoreClientBuilder endpoints(List<String> list) {
        return endpoints(String.join(",", list));
    }

    /** Tries the endpoints in the given order, instead of starting at a random one. */
    public StoreClientBuilder inOrder() {
        shuffled = false;
        return this;
    }

    /** Namespace of the keys; "default" if not set. */
    public StoreClientBuilder namespace(String namespace) {
        settings = settings.withNamespace(StoreClient.checkedNamespace(namespace));
        namespaceChosen = true;
        return this;
    }

    /**
     * Sets the timeout of a call, including retries: more than 0, at most 5 minutes. The default is 5 s. While a newly
     * started process is still making its first connection, a call may take up to twice as long.
     */
    public StoreClientBuilder timeout(Duration timeout) {
        settings = settings.withTimeout(timeout);
        return this;
    }

    /**
     * Sets whether writes carry an operation id, which makes them idempotent; on by default. See
     * {@link KvClient#exactlyOnce}.
     */
    public StoreClientBuilder exactlyOnce(boolean wanted) {
        settings = settings.withExactlyOnce(wanted);
        return this;
    }

    /**
     * Sets whether serializable reads wait for the highest revision that this client has seen; on by default. This
     * gives read-your-writes and monotonic reads, whichever member responds.
     */
    public StoreClientBuilder readYourWrites(boolean wanted) {
        settings = settings.withReadYourWrites(wanted);
        return this;
    }

    /**
     * Fails a call as soon as one connection attempt to every endpoint has failed, instead of retrying until the
     * timeout.
     */
    public StoreClientBuilder failFast() {
        failFast = true;
        return this;
    }

    /**
     * Completes futures on this executor instead of a network thread. If the executor rejects the task, or has not run
     * it by the call's timeout, a client thread completes the future. Listeners run on separate threads.
     */
    public StoreClientBuilder callbackExecutor(Executor executor) {
        callbacks = Objects.requireNonNull(executor, "executor");
        return this;
    }

    /**
     * Propagates the application's trace context, so that the cluster's spans join the caller's trace.
     *
     * @param headers supplies {@code traceparent} and optionally {@code tracestate} (<a
     *     href="https://www.w3.org/TR/trace-context/">W3C Trace Context</a>). It is called on the thread that makes the
     *     call. Other headers are ignored.
     */
    public StoreClientBuilder traceContext(Supplier<Map<String, String>> headers) {
        trace = new TraceContext(Objects.requireNonNull(headers, "headers"));
        return this;
    }

    /**
     * Sets the identity of this client as a caller of services, by which canary releases of traffic policies select it.
     * The default id is the value of {@code HOSTNAME}.
     *
     * @throws IllegalArgumentException if the id and labels exceed {@link Limits#TRAFFIC_CALLER_BYTES}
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

    /** Sets custom channel credentials, for cases that the TLS methods do not cover. The default is plaintext. */
    public StoreClientBuilder credentials(ChannelCredentials wanted) {
        security.credentials(Objects.requireNonNull(wanted, "wanted"));
        return this;
    }

    /** Enables TLS, and verifies the members' certificates against the JVM's default trust store. */
    public StoreClientBuilder tls() {
        security.tls();
        return this;
    }

    /**
     * Enables TLS, and trusts the CA certificates in a PEM file. Like all files here, it is reloaded when it changes.
     */
    public StoreClientBuilder authorities(Path file) {
        security.caFile(Objects.requireNonNull(file, "file"));
        return this;
    }

    /** Enables TLS, and authenticates with a client certificate. Both paths are PEM files, and may be the same file. */
    public StoreClientBuilder certificate(Path certificate, Path key) {
        security.certificate(Objects.requireNonNull(certificate, "certificate"), Objects.requireNonNull(key, "key"));
        return this;
    }

    /** Sets the name to expect in the members' certificates, instead of the host that is dialed. */
    public StoreClientBuilder serverName(String name) {
        security.serverName(Objects.requireNonNull(name, "name"));
        return this;
    }

    /**
     * Lets passwords and tokens cross the network without TLS, where others can read them. By default, the client sends them
     * without TLS only to {@code localhost} and loopback addresses.
     */
    public StoreClientBuilder insecurePlaintext() {
        security.insecurePlaintext();
        return this;
    }

    /** Authenticates with a bearer token. */
    public StoreClientBuilder token(String token) {
        security.token(Objects.requireNonNull(token, "token"));
        return this;
    }

    /** Authenticates with a bearer token from a file, which is reloaded when it changes. */
    public StoreClientBuilder tokenFile(Path file) {
        security.tokenFile(Objects.requireNonNull(file, "file"));
        return this;
    }

    /**
     * Authenticates with a password. The client logs in before the first call, and again before its token expires.
     */
    public StoreClientBuilder login(String user, String password) {
        security.login(Objects.requireNonNull(user, "user"), Objects.requireNonNull(password, "password"));
        return this;
    }

    /**
     * Applies the same environment variables as the command line: {@code STORE_ENDPOINTS}; {@code STORE_NAMESPACE}, unless
     * {@link #namespace} sets one; for TLS {@code STORE_CA} (a file, or {@code system} for the JVM's default trust store),
     * {@code STORE_CERT}, {@code STORE_KEY} and {@code STORE_SERVER_NAME}; {@code STORE_TOKEN} (a token, or {@code @FILE});
     * {@code STORE_INSECURE_PLAINTEXT}.
     *
     * @param variables such as {@link System#getenv()}
     * @throws IllegalArgumentException if a variable is set but empty
     */
    public StoreClientBuilder environment(Map<String, String> variables) {
        String list = VariableText.get(variables, "STORE_ENDPOINTS");
        if (list != null) {
            endpoints(list);
        }
        String namespace = namespaceChosen ? null : VariableText.get(variables, "STORE_NAMESPACE");
        if (namespace != null) {
            settings = settings.withNamespace(StoreClient.checkedNamespace(namespace));
        }
        security.environment(variables);
        return this;
    }

    /**
     * Creates the client, without connecting yet.
     *
     * @throws IllegalArgumentException if no endpoints were given, if the TLS files cannot be used, or if a password or token
     *     would cross the network without TLS
     */
    public StoreClient build() {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("endpoints: none (expected: 1 to " + EndpointParser.MAX_ENDPOINTS + ")");
        }
        Endpoints members = new Endpoints(endpoints, security.channels(DEFAULT_PING_SECONDS), shuffled);
        return new StoreClient(security.connected(
                new CallScope(new ClientContext(members, failFast, callbacks, trace, caller), settings)));
    }
}
