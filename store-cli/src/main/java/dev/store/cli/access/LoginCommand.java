package dev.store.cli.access;

import dev.store.api.error.StoreException;
import dev.store.api.tls.Plaintext;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import dev.store.api.v1.OidcTokens;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.api.v1.WhoAmIResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Credentials;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.ConnectionConfig;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.contextfile.ClusterContext;
import dev.store.cli.contextfile.ClusterContexts;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.contextfile.SavedLogin;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store login} command: log in, and save the token in the context. */
@Command(
        name = "login",
        header = "Log in with a password or a browser, and save the token in the context.",
        description =
                "If no context is in use, a new one is created from the connection options and environment variables.",
        footer = {
            "",
            "Examples:",
            "  store login alice",
            "  store login alice --endpoints a:7400 --ca ca.pem",
            "  store login alice --password-stdin < password.txt",
            "  store login --oidc"
        })
public final class LoginCommand extends CallCommand {
    /** Password hashing is slow by design, and can take seconds on a busy member. */
    private static final long DEFAULT_TIMEOUT_MILLIS = 30_000;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "USER",
            description = "User name. Default: the user who last logged in, else $$USER.")
    String user = "";

    @Mixin
    final Password password = new Password();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            order = 2,
            description = "Lifetime of the token, 1m to 30d. Default: 12h.")
    @Nullable
    String ttl;

    @Option(
            names = "--oidc",
            paramLabel = "PROVIDER",
            arity = "0..1",
            order = 3,
            description = "Log in at an identity provider, in a browser. Name the provider if the cluster has several.")
    @Nullable
    String provider;

    @Option(
            names = "--redirect-port",
            paramLabel = "PORT",
            order = 4,
            description = "With --oidc: the port of 127.0.0.1 to which the browser returns. Default: a free port.")
    int redirectPort;

    public LoginCommand(Context context) {
        super(context);
    }

    @Override
    protected BlockingClient blockingClient() {
        return blockingClient(cluster.endpoints(context.environment()), cluster.timeoutMillis(DEFAULT_TIMEOUT_MILLIS));
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        // Before the user types a password.
        client.requireConfidential();
        ContextsFile file = ContextsFile.of(context.environment());
        if (provider != null) {
            return loginInBrowser(file, provider);
        }
        if (redirectPort != 0) {
            throw new IllegalArgumentException("--redirect-port: " + redirectPort + " (expected: only with --oidc)");
        }
        String name = cluster.config(context.environment()).context();
        String userName = userName(file.read().all().getOrDefault(name, ClusterContext.empty()));
        LoginRequest request = LoginRequest.newBuilder()
                .setUser(userName)
                .setPassword(password.readCurrent(context, userName))
                .setTtlMs(Durations.parseMillis("--ttl", ttl == null ? "12h" : ttl))
                .build();
        LoginResponse response = client.unary(AccessGrpc.getLoginMethod(), request);
        return print(userName, save(file, userName, response.getToken()), response.getExpiresAtMs(), false);
    }

    private int loginInBrowser(ContextsFile file, String providerName) throws IOException {
        if (!user.isEmpty() || password.fromInput || ttl != null) {
            throw new IllegalArgumentException(
                    "--oidc: given with USER, --password-stdin or --ttl (expected: none of them; they apply to passwords)");
        }
        if (redirectPort < 0 || redirectPort > 65_535) {
            throw new IllegalArgumentException("--redirect-port: " + redirectPort + " (expected: 1 to 65535)");
        }
        BrowserLogin result = BrowserLogin.run(context, this::blockingClient, providerName, redirectPort);
        OidcTokens tokens = result.response().getTokens();
        SavedLogin login = SavedLogin.create(file);
        long expiresAtMs;
        Saved saved;
        try {
            expiresAtMs = login.save(result.provider(), tokens).expiresAtMs();
            saved = save(file, "", login.reference());
        } catch (IOException | RuntimeException e) {
            login.delete();
            throw e;
        }
        warnIfNoPermissions(tokens.getIdToken());
        return print(
                result.response().getPrincipal(),
                saved,
                expiresAtMs,
                !tokens.getRefreshToken().isEmpty());
    }

    private void warnIfNoPermissions(String token) {
        Credentials anonymous = cluster.config(context.environment()).anonymous();
        try (BlockingClient client = new BlockingClient(
                cluster.endpoints(context.environment()), anonymous.withToken(token, null), cluster.timeoutMillis())) {
            WhoAmIResponse me = client.unary(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
            if (me.getMode() == AccessMode.ACCESS_MODE_ENFORCE && me.getGrantsCount() == 0) {
                context.err()
                        .println("store: " + Text.escapeControls(me.getPrincipal())
                                + " has no role with a permission; ask an administrator for one, and log in again");
            }
        } catch (StoreException e) {
            context.err().println("store: your permissions could not be checked: " + e.getMessage());
        }
    }

    /** The context in which a token was saved, and whether it is the current one. */
    private record Saved(String name, boolean current) {}

    private Saved save(ContextsFile file, String userName, String token) throws IOException {
        ClusterContexts contexts = file.read();
        ConnectionConfig connection = cluster.config(context.environment());
        boolean create = connection.context().isEmpty();
        String name = create ? freeName(contexts) : connection.context();
        ClusterContext changed = (create ? contextFrom(connection.variables()) : contexts.named(name))
                .with(ClusterContext.USER, userName)
                .with(ClusterContext.TOKEN, token);
        ClusterContexts all = contexts.with(name, changed);
        boolean first = contexts.current().isEmpty() && create;
        file.write(first ? all.withCurrent(name) : all);
        return new Saved(name, first || contexts.current().equals(name));
    }

    private String userName(ClusterContext saved) {
        String last = saved.get(ClusterContext.USER);
        String userName = !user.isEmpty()
                ? user
                : !last.isEmpty() ? last : context.environment().getOrDefault("USER", "");
        if (userName.isEmpty()) {
            throw new IllegalArgumentException("USER: missing (expected: your user name)");
        }
        return userName;
    }

    private static String freeName(ClusterContexts contexts) {
        String name = "default";
        for (int number = 2; contexts.all().containsKey(name); number++) {
            name = "default-" + number;
        }
        return name;
    }

    private static ClusterContext contextFrom(Map<String, String> variables) {
        return ClusterContext.empty()
                .with(ClusterContext.ENDPOINTS, variables.getOrDefault("STORE_ENDPOINTS", ""))
                .with(ClusterContext.CA, ConnectionConfig.absolute(variables.getOrDefault("STORE_CA", "")))
                .with(ClusterContext.CERT, ConnectionConfig.absolute(variables.getOrDefault("STORE_CERT", "")))
                .with(ClusterContext.KEY, ConnectionConfig.absolute(variables.getOrDefault("STORE_KEY", "")))
                .with(ClusterContext.SERVER_NAME, variables.getOrDefault("STORE_SERVER_NAME", ""))
                .with(ClusterContext.INSECURE_PLAINTEXT, variables.getOrDefault(Plaintext.VARIABLE, ""));
    }

    private int print(String userName, Saved saved, long expiresAtMs, boolean renewed) throws IOException {
        String name = saved.name();
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("user", userName)
                    .field("context", name)
                    .field("expires_at_ms", expiresAtMs)
                    .endObject()
                    .take());
            return ExitCode.OK;
        }
        context.println("logged in as " + Text.escapeControls(userName)
                + (renewed ? "" : " until " + Text.time(expiresAtMs)) + ", context " + name);
        if (!saved.current()) {
            context.err()
                    .println("store: this is not the current context; select it with --context " + name
                            + " or `store context use " + name + "`");
        }
        return ExitCode.OK;
    }
}
