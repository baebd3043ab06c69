package dev.store.cli.command;

import dev.store.api.files.InputFiles;
import dev.store.api.text.TokenText;
import dev.store.api.text.VariableText;
import dev.store.api.tls.Plaintext;
import dev.store.api.tls.TlsFiles;
import dev.store.cli.call.Credentials;
import dev.store.cli.call.Endpoint;
import dev.store.cli.contextfile.ClusterContext;
import dev.store.cli.contextfile.ClusterContexts;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.contextfile.SavedLogin;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The resolved connection settings: endpoints, TLS files and token. Options take precedence over environment variables,
 * and variables over the context.
 *
 * <p>If the user specifies members that are not in the current context, that context is ignored unless it is selected
 * explicitly. This prevents its token from being sent to another cluster.
 */
public final class ConnectionConfig {
    private static final String ENDPOINTS_DEFAULT = "127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420";
    private static final String SYSTEM = "system";
    private static final String TOKEN = "STORE_TOKEN";

    /** The variables that take precedence over a context. */
    static final List<String> VARIABLES = List.of(
            "STORE_ENDPOINTS", "STORE_CA", "STORE_CERT", "STORE_KEY", "STORE_SERVER_NAME", TOKEN, Plaintext.VARIABLE);

    private final ContextsFile file;
    private final String context;
    private final String endpoints;
    private final Map<String, String> security = new LinkedHashMap<>();

    private boolean insecurePlaintext;

    /** The context's login at an identity provider, if its token is the one in use. */
    private @Nullable SavedLogin login;

    private ConnectionConfig(ContextsFile file, String context, String endpoints) {
        this.file = file;
        this.context = context;
        this.endpoints = endpoints;
    }

    static ConnectionConfig of(@Nullable String endpoints, SecurityOptions options, Map<String, String> environment) {
        String explicit = endpoints != null ? endpoints : VariableText.get(environment, "STORE_ENDPOINTS");
        ContextsFile file = ContextsFile.of(environment);
        String name = options.context != null ? options.context : VariableText.get(environment, "STORE_CONTEXT");
        ClusterContexts known = file.read();
        String used = name != null ? name : known.current();
        ClusterContext cluster = used.isEmpty() ? ClusterContext.empty() : known.named(used);
        if (name == null && explicit != null && !covers(cluster, explicit)) {
            used = "";
            cluster = ClusterContext.empty();
        }
        String contextEndpoints = cluster.get(ClusterContext.ENDPOINTS);
        ConnectionConfig config = new ConnectionConfig(
                file,
                used,
                explicit != null ? explicit : contextEndpoints.isEmpty() ? ENDPOINTS_DEFAULT : contextEndpoints);
        config.set("STORE_CA", options.ca, environment, config.file(cluster, ClusterContext.CA));
        boolean ownCert =
                config.set("STORE_CERT", options.cert, environment, config.file(cluster, ClusterContext.CERT));
        // The context's key does not match an explicitly given certificate. An empty key is in the certificate's file.
        String key = options.key != null ? options.key : environment.get("STORE_KEY");
        config.set("STORE_KEY", key, environment, ownCert ? "" : config.file(cluster, ClusterContext.KEY));
        config.set("STORE_SERVER_NAME", options.serverName, environment, cluster.get(ClusterContext.SERVER_NAME));
        // An explicitly given certificate replaces the identity of the context's token.
        boolean ownToken = config.set(
                TOKEN, options.token, environment, ownCert ? "" : config.file(cluster, ClusterContext.TOKEN));
        if (!ownToken && config.security.containsKey(TOKEN)) {
            config.login = SavedLogin.of(file, cluster);
        }
        config.insecurePlaintext = allowsPlaintext(options, environment, cluster);
        return config;
    }

    private static boolean allowsPlaintext(
            SecurityOptions options, Map<String, String> environment, ClusterContext cluster) {
        if (options.insecurePlaintext != null) {
            return options.insecurePlaintext;
        }
        String variable = environment.get(Plaintext.VARIABLE);
        String field = ClusterContext.INSECURE_PLAINTEXT;
        return variable != null
                ? Plaintext.isAllowed(Plaintext.VARIABLE, variable)
                : Plaintext.isAllowed("the context's " + field, cluster.get(field));
    }

    private static boolean covers(ClusterContext cluster, String explicit) {
        String own = cluster.get(ClusterContext.ENDPOINTS);
        if (own.isEmpty()) {
            return false;
        }
        Set<Endpoint> members = new HashSet<>(Endpoint.parseList(own));
        return members.containsAll(Endpoint.parseList(explicit));
    }

    /** Resolves one setting, and returns whether an option or variable set it. */
    private boolean set(String variable, @Nullable String option, Map<String, String> environment, String known) {
        String explicit = option != null ? option : VariableText.get(environment, variable);
        String value = explicit != null ? explicit : known;
        if (!value.isEmpty()) {
            security.put(variable, value);
        }
        return explicit != null;
    }

    /** Resolves a file name from a context. Relative paths are relative to the directory of the contexts file. */
    private String file(ClusterContext cluster, String field) {
        String value = cluster.get(field);
        boolean token = field.equals(ClusterContext.TOKEN);
        if (value.isEmpty() || (token && !value.startsWith("@")) || value.equals(SYSTEM)) {
            return value;
        }
        Path directory = file.directory();
        String path = token ? value.substring(1) : value;
        return (token ? "@" : "")
                + (directory == null ? path : directory.resolve(path).toString());
    }

    /** Makes a path absolute. An empty string and {@code system} are returned unchanged. */
    public static String absolute(String file) {
        return file.isEmpty() || file.equals(SYSTEM)
                ? file
                : Path.of(file).toAbsolutePath().normalize().toString();
    }

    /** Returns the name of the context in use, or an empty string if there is none. */
    public String context() {
        return context;
    }

    /** Whether the endpoints are those of a local cluster of three nodes, which apply if no others are given. */
    public boolean hasDefaultEndpoints() {
        return endpoints.equals(ENDPOINTS_DEFAULT);
    }

    /** Returns the endpoints as {@code HOST:PORT,…}. */
    public String endpoints() {
        return endpoints;
    }

    /** Returns the settings as the environment variables that the Java client reads. */
    public Map<String, String> variables() {
        Map<String, String> variables = new LinkedHashMap<>(security);
        variables.put("STORE_ENDPOINTS", endpoints);
        if (insecurePlaintext) {
            variables.put(Plaintext.VARIABLE, "true");
        }
        return variables;
    }

    /** Loads the TLS files and the token for the minimal client that short commands use. */
    public Credentials credentials(Context commandContext) {
        String token = security.getOrDefault(TOKEN, "");
        Credentials anonymous = anonymous();
        TlsFiles tls = anonymous.tls();
        if (tls != null) {
            tls.certificate()
                    .ifPresent(own ->
                            CertificateExpiryWarning.warn(own, security.get("STORE_CERT"), file, commandContext));
        }
        if (login != null) {
            return anonymous.withToken(null, new LoginRenewal(login, Endpoint.parseList(endpoints), anonymous));
        }
        String first = token.isEmpty() ? null : resolveToken(token);
        if (first != null && token.startsWith("@") && !InputFiles.isPipe(Path.of(token.substring(1)))) {
            return anonymous.withToken(first, new ReloadedToken(token.substring(1), first));
        }
        return anonymous.withToken(first, null);
    }

    /** Returns the TLS settings without a token. */
    public Credentials anonymous() {
        return new Credentials(
                isPlain() ? null : tls(), security.get("STORE_SERVER_NAME"), null, null, insecurePlaintext);
    }

    private boolean isPlain() {
        return security.size() == (security.containsKey(TOKEN) ? 1 : 0);
    }

    /** Whether passwords and tokens may cross the network without TLS. */
    public boolean insecurePlaintext() {
        return insecurePlaintext;
    }

    /** Like {@link #variables}, and renews a login at an identity provider for as long as this process runs. */
    public Map<String, String> renewedVariables(Context commandContext) {
        if (isPlain() && security.containsKey(TOKEN)) {
            // The Java client would refuse too, but name its own settings.
            Endpoint.parseList(endpoints).forEach(anonymous()::requireConfidential);
        }
        if (login != null) {
            new LoginRenewal(login, Endpoint.parseList(endpoints), anonymous()).keepCurrent(commandContext.err());
        }
        return variables();
    }

    private TlsFiles tls() {
        String ca = security.get("STORE_CA");
        return TlsFiles.read(
                ca == null || ca.equals(SYSTEM) ? null : Path.of(ca), path("STORE_CERT"), path("STORE_KEY"));
    }

    private @Nullable Path path(String variable) {
        String path = security.get(variable);
        return path == null ? null : Path.of(path);
    }

    private static String resolveToken(String token) {
        return token.startsWith("@") ? Input.token(token.substring(1)) : TokenText.checked(token, "token");
    }
}
