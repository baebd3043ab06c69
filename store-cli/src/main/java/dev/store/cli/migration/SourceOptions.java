package dev.store.cli.migration;

import dev.store.api.text.HostPort;
import dev.store.api.text.TokenText;
import dev.store.api.tls.Plaintext;
import dev.store.api.tls.TlsFiles;
import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS and authentication options for the source. Store's own credentials are never sent there. */
final class SourceOptions {
    private static final int CREDENTIAL_BYTES = 4_096;

    @Option(
            names = "--source-ca",
            paramLabel = "FILE",
            description =
                    "Use TLS for the source, and trust the CAs in this PEM file; `system` selects Java's trust store.")
    @Nullable
    String ca;

    @Option(names = "--source-cert", paramLabel = "FILE", description = "Client certificate for the source.")
    @Nullable
    Path certificate;

    @Option(
            names = "--source-key",
            paramLabel = "FILE",
            description = "Private key of that certificate. Default: the certificate file.")
    @Nullable
    Path key;

    @Option(
            names = "--source-credential",
            paramLabel = "FILE",
            description =
                    "File with USER:PASSWORD for etcd, ZooKeeper or Nacos, or a token for Consul; - for standard input.")
    @Nullable
    String credentialFile;

    Server server(Context context, MigrateFrom.Kind kind, String address, long timeoutMillis, boolean insecurePlaintext)
            throws IOException {
        String plain = address.replaceFirst("(?i)^https://", "");
        int defaultPort = switch (kind) {
            case etcd -> 2379;
            case consul -> 8500;
            case zookeeper -> 2181;
            case nacos -> 8848;
        };
        HostPort parsed = Server.parse(
                "ADDRESS", kind == MigrateFrom.Kind.nacos ? plain.replaceFirst("/nacos/?$", "") : plain, defaultPort);
        boolean secure = !plain.equals(address) || ca != null || certificate != null || key != null;
        TlsFiles tls =
                secure ? TlsFiles.read(ca == null || ca.equals("system") ? null : Path.of(ca), certificate, key) : null;
        if (credentialFile != null && !secure && !insecurePlaintext && !Plaintext.isLoopback(parsed.host())) {
            throw new IllegalArgumentException(Plaintext.refusal(parsed, "--source-ca", "--insecure-plaintext"));
        }
        String credential = credential(context, kind);
        return new Server(kind.name(), parsed, tls, parsed.host(), () -> credential, (int) timeoutMillis);
    }

    private String credential(Context context, MigrateFrom.Kind kind) throws IOException {
        if (credentialFile == null) {
            return "";
        }
        String text = Input.text(context, credentialFile, CREDENTIAL_BYTES).replaceFirst("[\r\n]+\\z", "");
        if (kind == MigrateFrom.Kind.consul) {
            return TokenText.checked(text.strip(), "--source-credential");
        }
        if (!text.matches(".+:.*")) {
            throw new IllegalArgumentException(
                    "--source-credential: invalid content (expected: one line with USER:PASSWORD)");
        }
        return text;
    }
}
