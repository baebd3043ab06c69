package dev.store.cli.contexts;

import dev.store.api.files.InputFiles;
import dev.store.cli.call.Endpoint;
import dev.store.cli.command.ConnectionConfig;
import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.contextfile.ClusterContext;
import dev.store.cli.contextfile.ClusterContexts;
import dev.store.cli.contextfile.ContextsFile;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store context add} command: create or update a context. */
@Command(
        name = "add",
        header = "Create or update a context. Settings that you omit are kept.",
        description = "The first context that you create becomes the current context.",
        footer = {
            "",
            "Examples:",
            "  store context add prod --endpoints a:7400,b:7400 --ca ca.pem",
            "  store context add prod --cert alice.pem --key alice-key.pem",
            "  store context add prod --unset token"
        })
final class ContextAdd extends OfflineCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Context name: letters, digits and . _ -")
    String name = "";

    @Option(names = "--endpoints", paramLabel = "HOST:PORT,...", order = 1, description = "Members to contact.")
    @Nullable
    String endpoints;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            order = 2,
            description = "Use TLS, and trust the CAs in this PEM file; `system` selects Java's trust store.")
    @Nullable
    String ca;

    @Option(names = "--cert", paramLabel = "FILE", order = 3, description = "Client certificate.")
    @Nullable
    String cert;

    @Option(names = "--key", paramLabel = "FILE", order = 4, description = "Private key of the client certificate.")
    @Nullable
    String key;

    @Option(
            names = "--server-name",
            paramLabel = "NAME",
            order = 5,
            description = "Name to expect in the members' certificates.")
    @Nullable
    String serverName;

    @Option(
            names = "--token",
            paramLabel = "TOKEN|@FILE",
            order = 6,
            description = "Authentication token. To get one with a password, use `store login`.")
    @Nullable
    String token;

    @Option(
            names = "--insecure-plaintext",
            order = 7,
            description = "Send passwords and tokens without TLS, although others on the network can read them.")
    @Nullable
    Boolean insecurePlaintext;

    @Option(
            names = "--unset",
            paramLabel = "SETTING",
            split = ",",
            order = 8,
            description = "Remove these settings, such as token or ca.")
    List<String> unset = List.of();

    ContextAdd(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        ContextsFile file = ContextsFile.of(context.environment());
        ClusterContexts contexts = file.read();
        ClusterContext cluster = contexts.all().getOrDefault(name, ClusterContext.empty());
        for (String field : unset) {
            if (!ClusterContext.FIELDS.contains(field)) {
                throw new IllegalArgumentException(
                        "--unset: \"" + field + "\" (expected: " + String.join(", ", ClusterContext.FIELDS) + ")");
            }
            cluster = cluster.with(field, "");
        }
        if (insecurePlaintext != null) {
            cluster = cluster.with(ClusterContext.INSECURE_PLAINTEXT, insecurePlaintext ? "true" : "");
        }
        if (endpoints != null) {
            var _ = Endpoint.parseList(endpoints);
        }
        cluster = set(cluster, ClusterContext.ENDPOINTS, endpoints);
        cluster = set(cluster, ClusterContext.CA, absolute(ca));
        cluster = set(cluster, ClusterContext.CERT, absolute(cert));
        cluster = set(cluster, ClusterContext.KEY, absolute(key));
        cluster = set(cluster, ClusterContext.SERVER_NAME, serverName);
        if (token != null) {
            cluster = cluster.with(ClusterContext.USER, "");
            cluster = set(cluster, ClusterContext.TOKEN, storedToken(token));
        }
        ClusterContexts changed = contexts.with(name, cluster);
        file.write(contexts.all().isEmpty() ? changed.withCurrent(name) : changed);
        return ExitCode.OK;
    }

    private static ClusterContext set(ClusterContext cluster, String field, @Nullable String value) {
        return value == null ? cluster : cluster.with(field, value);
    }

    /** A pipe is gone when the next command runs, so its token is stored instead of its name. */
    private static String storedToken(String token) {
        if (!token.startsWith("@")) {
            return token;
        }
        String file = token.substring(1);
        return InputFiles.isDescriptor(Path.of(file)) ? Input.token(file) : "@" + ConnectionConfig.absolute(file);
    }

    /** Later commands may run in another directory. */
    private static @Nullable String absolute(@Nullable String file) {
        if (file != null && InputFiles.isDescriptor(Path.of(file))) {
            throw new IllegalArgumentException(file + " is a pipe, and a context stores only the names of certificate"
                    + " files; name a regular file, or pass the pipe to each command");
        }
        return file == null ? null : ConnectionConfig.absolute(file);
    }
}
