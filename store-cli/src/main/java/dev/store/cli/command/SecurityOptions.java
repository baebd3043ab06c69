package dev.store.cli.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS and authentication options. The context supplies the values that they omit. */
public final class SecurityOptions implements FastOptions {
    @Option(
            names = "--context",
            paramLabel = "NAME",
            order = 104,
            description = "Context (saved connection profile) to use; see `store context`. Default:"
                    + " $STORE_CONTEXT, else the current context.")
    @Nullable
    String context;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            order = 105,
            description = "Use TLS, and trust the CAs in this PEM file; `system` selects Java's trust store. Default:"
                    + " $STORE_CA.")
    @Nullable
    String ca;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            order = 106,
            description = "Client certificate. Default: $STORE_CERT.")
    @Nullable
    String cert;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            order = 107,
            description = "Private key of the client certificate. Default: $STORE_KEY, else the certificate file.")
    @Nullable
    String key;

    @Option(
            names = "--server-name",
            paramLabel = "NAME",
            order = 108,
            description = "Name to expect in the members' certificates. Default: $STORE_SERVER_NAME, else the"
                    + " endpoint's host.")
    @Nullable
    String serverName;

    @Option(
            names = "--token",
            paramLabel = "TOKEN|@FILE",
            order = 109,
            description = "Authentication token. Prefer @FILE, because other local users can see arguments."
                    + " Default: $STORE_TOKEN.")
    @Nullable
    String token;

    @Option(
            names = "--insecure-plaintext",
            order = 110,
            description = "Send passwords and tokens without TLS, although others on the network can read them."
                    + " Default: $STORE_INSECURE_PLAINTEXT.")
    @Nullable
    Boolean insecurePlaintext;

    @Override
    public boolean value(String option, String value) {
        switch (option) {
            case "--context" -> context = value;
            case "--ca" -> ca = value;
            case "--cert" -> cert = value;
            case "--key" -> key = value;
            case "--server-name" -> serverName = value;
            case "--token" -> token = value;
            default -> {
                return false;
            }
        }
        return true;
    }
}
