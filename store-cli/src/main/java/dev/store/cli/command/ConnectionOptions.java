package dev.store.cli.command;

import dev.store.api.text.VariableText;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Credentials;
import dev.store.cli.call.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that all commands with a cluster connection share. */
public final class ConnectionOptions implements FastOptions {
    private static final long TIMEOUT_MILLIS_MAX = 86_400_000;
    private static final long DEFAULT_TIMEOUT_MILLIS = 5_000;
    private static final String TIMEOUT_VARIABLE = "STORE_TIMEOUT";

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT,...",
            order = 100,
            description = {
                "Members to contact, tried in this order. Default: $STORE_ENDPOINTS, else those of the",
                "context, else 127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420."
            })
    @Nullable
    String endpoints;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 101,
            description = "Timeout of each request, such as 500ms, 5s or 1m. Default: $STORE_TIMEOUT, else 5s.")
    @Nullable
    String timeout;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            order = 102,
            description = "Namespace to use. Default: $STORE_NAMESPACE, else `default`.")
    @Nullable
    String namespace;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "text",
            order = 103,
            description = "Output format: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    Format output = Format.text;

    @Mixin
    final SecurityOptions security = new SecurityOptions();

    private String timeoutSource = "--timeout";
    private @Nullable ConnectionConfig config;
    private @Nullable Credentials credentials;

    public boolean json() {
        return output == Format.json;
    }

    public List<Endpoint> endpoints(Map<String, String> environment) {
        return Endpoint.parseList(config(environment).endpoints());
    }

    /** Returns the resolved endpoints and credentials. */
    public ConnectionConfig config(Map<String, String> environment) {
        ConnectionConfig cached = config;
        if (cached == null) {
            cached = ConnectionConfig.of(endpoints, security, environment);
            config = cached;
        }
        return cached;
    }

    String namespace(Map<String, String> environment) {
        String given = namespace != null ? namespace : VariableText.get(environment, "STORE_NAMESPACE");
        return given == null ? "" : given;
    }

    /** Takes the timeout from the environment, unless the command line sets one. */
    void inherit(Map<String, String> environment) {
        String given = environment.getOrDefault(TIMEOUT_VARIABLE, "").strip();
        if (timeout == null && !given.isEmpty()) {
            timeout = given;
            timeoutSource = TIMEOUT_VARIABLE;
        }
    }

    public long timeoutMillis() {
        return timeoutMillis(DEFAULT_TIMEOUT_MILLIS);
    }

    /** Returns the timeout that the user set, or the command's own default. */
    public long timeoutMillis(long defaultMillis) {
        String timeoutText = timeout;
        if (timeoutText == null) {
            return defaultMillis;
        }
        long millis = Durations.parseMillis(timeoutSource, timeoutText);
        if (millis < 1 || millis > TIMEOUT_MILLIS_MAX) {
            throw new IllegalArgumentException(timeoutSource + ": " + timeoutText + " (expected: 1ms to 1d)");
        }
        return millis;
    }

    /**
     * Returns the timeout for each of several members that are queried in turn: the default, or the member's share of a
     * longer overall timeout.
     */
    public long timeoutMillisPerMember(int members, long defaultMillis) {
        long all = timeoutMillis(defaultMillis);
        return Math.min(all, Math.max(defaultMillis, all / Math.max(1, members)));
    }

    public boolean hasNamespaceOption() {
        return namespace != null;
    }

    /**
     * Creates a client with only the settings of a saved context. Options and variables do not apply, so that a token for
     * one cluster is never sent to another.
     */
    public BlockingClient clientOfContext(Context context, String name) {
        SecurityOptions only = new SecurityOptions();
        only.context = name;
        Map<String, String> environment = new HashMap<>(context.environment());
        environment.keySet().removeAll(ConnectionConfig.VARIABLES);
        ConnectionConfig saved = ConnectionConfig.of(null, only, environment);
        return new BlockingClient(Endpoint.parseList(saved.endpoints()), saved.credentials(context), timeoutMillis());
    }

    /** Creates a client for these members, with the configured credentials. */
    BlockingClient newClient(Context context, List<Endpoint> members, long millis) {
        Credentials cached = credentials;
        if (cached == null) {
            cached = config(context.environment()).credentials(context);
            credentials = cached;
        }
        return new BlockingClient(members, cached, millis);
    }

    @Override
    public boolean value(String option, String value) {
        switch (option) {
            case "--endpoints" -> endpoints = value;
            case "--timeout" -> timeout = value;
            case "-n", "--namespace" -> namespace = value;
            case "-o", "--output" -> {
                if (value.equals("json")) {
                    output = Format.json;
                } else if (value.equals("text")) {
                    output = Format.text;
                } else {
                    return false;
                }
            }
            default -> {
                return security.value(option, value);
            }
        }
        return true;
    }
}
