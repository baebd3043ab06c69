package dev.store.server.keys.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import dev.store.server.kernel.settings.IdentityProvider;
import dev.store.server.testing.MockIssuer;
import dev.store.server.testing.TestCa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests fetching an identity provider's keys over HTTPS. */
class KeyFetcherTest {
    private static final String DISCOVERY = "/.well-known/openid-configuration";

    @TempDir
    Path directory;

    private TestCa authority;
    private MockIssuer server;

    @BeforeEach
    void start() throws Exception {
        authority = new TestCa(directory, "ca");
        server = new MockIssuer(authority.issue("CN=issuer", builder -> builder.addSanIpAddress("127.0.0.1")));
        server.serveIssuer(
                "", new ECKeyGenerator(Curve.P_256).keyID("published").generate());
        Files.writeString(directory.resolve("token"), "first\n");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void theTokenFileIsReadAgainForEachFetch() throws Exception {
        KeyFetcher fetcher = fetcher(server.url(), "ca.crt");
        server.requireToken("first");
        assertThat(fetcher.fetch()).contains("published");

        server.requireToken("second");
        assertThatThrownBy(fetcher::fetch).hasMessageContaining("401");
        Files.writeString(directory.resolve("token"), "second");
        assertThat(fetcher.fetch()).contains("published");
    }

    @Test
    void aServerOfAnotherCaOrWithAnotherNameIsRefused() throws Exception {
        var _ = new TestCa(directory, "other");
        assertThatThrownBy(fetcher(server.url(), "other.crt")::fetch).isInstanceOf(SSLException.class);

        try (MockIssuer misnamed =
                new MockIssuer(authority.issue("CN=issuer", builder -> builder.addSanDnsName("other.example")))) {
            assertThatThrownBy(fetcher(misnamed.url(), "ca.crt")::fetch).isInstanceOf(SSLException.class);
        }
    }

    @Test
    void aDiscoveryDocumentMustNameTheIssuerAndKeysOverHttps() {
        server.serve(DISCOVERY, Map.of("issuer", "https://other.example", "jwks_uri", server.url() + "/jwks"));
        assertThatThrownBy(fetcher(server.url(), "ca.crt")::fetch).hasMessageContaining("names the issuer");

        for (String uri : List.of(
                server.url().replace("https", "http"),
                directory.resolve("token").toUri().toString())) {
            server.serve(DISCOVERY, Map.of("issuer", server.url(), "jwks_uri", uri));
            assertThatThrownBy(fetcher(server.url(), "ca.crt")::fetch).hasMessageContaining("not https");
        }
    }

    private KeyFetcher fetcher(String issuer, String ca) {
        IdentityProvider.Keys keys = new IdentityProvider.Keys(
                "", Optional.of(directory.resolve(ca)), Optional.of(directory.resolve("token")));
        return new KeyFetcher(new IdentityProvider.Jwt(issuer, List.of("store"), keys, "sub"));
    }
}
