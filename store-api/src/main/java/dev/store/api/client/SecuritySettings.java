package dev.store.api.client;

import dev.store.api.text.TokenText;
import dev.store.api.text.VariableText;
import dev.store.api.tls.Plaintext;
import dev.store.api.tls.TlsFiles;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The TLS and authentication settings of a {@link StoreClientBuilder}. */
final class SecuritySettings {
    /** The value of {@code STORE_CA} that selects the JVM's default trust store. */
    private static final String SYSTEM = "system";

    private boolean tls;
    private boolean insecurePlaintext;
    private @Nullable Path caFile;
    private @Nullable Path certificate;
    private @Nullable Path key;
    private @Nullable ChannelCredentials given;
    private @Nullable String serverName;
    private @Nullable TokenSource tokenSource;
    private @Nullable LoginExchange exchange;

    void tls() {
        tls = true;
    }

    void insecurePlaintext() {
        insecurePlaintext = true;
    }

    void caFile(Path file) {
        tls = true;
        caFile = file;
    }

    void certificate(Path chain, @Nullable Path secret) {
        tls = true;
        certificate = chain;
        key = secret;
    }

    void serverName(String name) {
        serverName = name;
    }

    void credentials(ChannelCredentials credentials) {
        given = credentials;
    }

    void token(String token) {
        tokenSource = TokenSource.fixed(TokenText.checked(token, "token"));
        exchange = null;
    }

    void tokenFile(Path file) {
        tokenSource = new TokenFile(file, System::nanoTime);
        exchange = null;
    }

    void login(String user, String password) {
        exchange = new LoginExchange(user, password);
        tokenSource = new LoginTokenSource(exchange, System::nanoTime, System::currentTimeMillis);
    }

    /** Applies environment variables; see {@link StoreClientBuilder#environment}. */
    void environment(Map<String, String> variables) {
        String ca = VariableText.get(variables, "STORE_CA");
        if (SYSTEM.equals(ca)) {
            tls();
        } else if (ca != null) {
            caFile(Path.of(ca));
        }
        String chain = VariableText.get(variables, "STORE_CERT");
        String secret = variables.getOrDefault("STORE_KEY", "");
        if (chain != null) {
            certificate(Path.of(chain), secret.isEmpty() ? null : Path.of(secret));
        } else if (!secret.isEmpty()) {
            throw new IllegalArgumentException("STORE_KEY: " + secret + " (expected: STORE_CERT too)");
        }
        String name = VariableText.get(variables, "STORE_SERVER_NAME");
        if (name != null) {
            tls();
            serverName(name);
        }
        String token = VariableText.get(variables, "STORE_TOKEN");
        if (token != null && token.startsWith("@")) {
            tokenFile(Path.of(token.substring(1)));
        } else if (token != null) {
            token(token);
        }
        insecurePlaintext |= Plaintext.isAllowed(Plaintext.VARIABLE, variables.get(Plaintext.VARIABLE));
    }

    /** Creates the client's channel factory. */
    ChannelFactory channels(long pingSeconds) {
        return new ChannelFactory(
                credentials(),
                tls ? TlsFiles.read(caFile, certificate, key) : null,
                pingSeconds,
                ColdStart.OF_PROCESS,
                serverName,
                tokenSource == null ? null : new AuthInterceptor(tokenSource),
                insecurePlaintext);
    }

    private ChannelCredentials credentials() {
        if (given != null) {
            if (tls) {
                throw new IllegalArgumentException(
                        "credentials: given beside files for TLS (expected: either of them)");
            }
            return given;
        }
        return tls ? TlsChannelCredentials.create() : InsecureChannelCredentials.create();
    }

    /** Passes the new client's connections to the password login, if there is one. */
    CallScope connected(CallScope scope) {
        LoginExchange logsIn = exchange;
        if (logsIn != null) {
            logsIn.bind(scope);
        } else if (tokenSource != null && !(tokenSource instanceof TokenFile) && certificate == null && given == null) {
            scope.context.useFixedToken();
        }
        return scope;
    }
}
