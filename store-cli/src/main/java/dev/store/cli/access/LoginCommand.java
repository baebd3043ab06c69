package dev.store.cli.access;

import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import dev.store.cli.call.AccessMethods;
import dev.store.cli.call.Calls;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.ExitCode;
import dev.store.cli.command.Reach;
import dev.store.cli.known.KnownCluster;
import dev.store.cli.known.KnownClusters;
import dev.store.cli.known.KnownFile;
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
    private static final long USUAL_TIMEOUT_MILLIS = 30_000;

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
    protected Calls calls() {
        return calls(cluster.endpoints(context.environment()), cluster.timeoutMillis(USUAL_TIMEOUT_MILLIS));
    }

    @Override
    protected int run(Calls calls) throws IOException {
        KnownFile file = KnownFile.of(context.environment());
        KnownClusters known = file.read();
        Reach reach = cluster.reach(context.environment());
        String name = reach.context().isEmpty() ? freeName(known) : reach.context();
        KnownCluster kept = known.all().getOrDefault(name, KnownCluster.unknown());
        String who = who(kept);
        LoginRequest request = LoginRequest.newBuilder()
                .setUser(who)
                .setPassword(password.known(context, who))
                .setTtlMs(Durations.parseMillis("--ttl", ttl))
                .build();
        LoginResponse response = calls.unary(AccessMethods.login(), request);
        KnownCluster changed = (reach.context().isEmpty() ? madeOf(reach.variables()) : kept)
                .with(KnownCluster.USER, who)
                .with(KnownCluster.TOKEN, response.getToken());
        KnownClusters all = known.with(name, changed);
        boolean first = known.current().isEmpty() && reach.context().isEmpty();
        file.write(first ? all.using(name) : all);
        return print(who, name, response, first || known.current().equals(name));
    }

    private String who(KnownCluster kept) {
        String last = kept.get(KnownCluster.USER);
        String who = !user.isEmpty()
                ? user
                : !last.isEmpty() ? last : context.environment().getOrDefault("USER", "");
        if (who.isEmpty()) {
            throw new IllegalArgumentException("USER: missing (expected: your user name)");
        }
        return who;
    }

    private static String freeName(KnownClusters known) {
        String name = "default";
        for (int number = 2; known.all().containsKey(name); number++) {
            name = "default-" + number;
        }
        return name;
    }

    private static KnownCluster madeOf(Map<String, String> variables) {
        return KnownCluster.unknown()
                .with(KnownCluster.ENDPOINTS, variables.getOrDefault("STORE_ENDPOINTS", ""))
                .with(KnownCluster.CA, Reach.absolute(variables.getOrDefault("STORE_CA", "")))
                .with(KnownCluster.CERT, Reach.absolute(variables.getOrDefault("STORE_CERT", "")))
                .with(KnownCluster.KEY, Reach.absolute(variables.getOrDefault("STORE_KEY", "")))
                .with(KnownCluster.SERVER_NAME, variables.getOrDefault("STORE_SERVER_NAME", ""));
    }

    private int print(String who, String name, LoginResponse response, boolean current) throws IOException {
        if (json()) {
            context.println(new Json()
                    .object()
                    .field("user", who)
                    .field("context", name)
                    .field("expires_at_ms", response.getExpiresAtMs())
                    .endObject()
                    .take());
            return ExitCode.OK;
        }
        context.println("logged in as " + who + " until " + Text.time(response.getExpiresAtMs()) + ", context " + name);
        if (!current) {
            context.err()
                    .println("store: this is not the current context; select it with --context " + name
                            + " or `store context use " + name + "`");
        }
        return ExitCode.OK;
    }
}
