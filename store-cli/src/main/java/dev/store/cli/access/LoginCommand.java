package dev.store.cli.access;

import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import dev.store.cli.call.AccessMethods;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.ConnectionConfig;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.contextfile.ClusterContext;
import dev.store.cli.contextfile.ClusterContexts;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store login} command: log in with a password, and save the token in the context. */
@Command(
        name = "login",
        header = "Log in with a password, and save the token in the context.",
        description =
                "If no context is in use, a new one is created from the connection options and environment variables.",
        footer = {
            "",
            "Examples:",
            "  store login alice",
            "  store login alice --endpoints a:7400 --ca ca.pem",
            "  store login alice --password-stdin < password.txt"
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
            defaultValue = "12h",
            order = 2,
            description = "Lifetime of the token, 1m to 30d. Default: ${DEFAULT-VALUE}.")
    String ttl = "12h";

    public LoginCommand(Context context) {
        super(context);
    }

    @Override
    protected BlockingClient blockingClient() {
        return blockingClient(cluster.endpoints(context.environment()), cluster.timeoutMillis(DEFAULT_TIMEOUT_MILLIS));
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ContextsFile file = ContextsFile.of(context.environment());
        ClusterContexts contexts = file.read();
        ConnectionConfig connection = cluster.config(context.environment());
        String name = connection.context().isEmpty() ? freeName(contexts) : connection.context();
        ClusterContext saved = contexts.all().getOrDefault(name, ClusterContext.empty());
        String userName = userName(saved);
        LoginRequest request = LoginRequest.newBuilder()
                .setUser(userName)
                .setPassword(password.readCurrent(context, userName))
                .setTtlMs(Durations.parseMillis("--ttl", ttl))
                .build();
        LoginResponse response = client.unary(AccessMethods.login(), request);
        ClusterContext changed = (connection.context().isEmpty() ? contextFrom(connection.variables()) : saved)
                .with(ClusterContext.USER, userName)
                .with(ClusterContext.TOKEN, response.getToken());
        ClusterContexts all = contexts.with(name, changed);
        boolean first = contexts.current().isEmpty() && connection.context().isEmpty();
        file.write(first ? all.withCurrent(name) : all);
        return print(userName, name, response, first || contexts.current().equals(name));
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
                .with(ClusterContext.SERVER_NAME, variables.getOrDefault("STORE_SERVER_NAME", ""));
    }

    private int print(String userName, String name, LoginResponse response, boolean current) throws IOException {
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("user", userName)
                    .field("context", name)
                    .field("expires_at_ms", response.getExpiresAtMs())
                    .endObject()
                    .take());
            return ExitCode.OK;
        }
        context.println(
                "logged in as " + userName + " until " + Text.time(response.getExpiresAtMs()) + ", context " + name);
        if (!current) {
            context.err()
                    .println("store: this is not the current context; select it with --context " + name
                            + " or `store context use " + name + "`");
        }
        return ExitCode.OK;
    }
}
