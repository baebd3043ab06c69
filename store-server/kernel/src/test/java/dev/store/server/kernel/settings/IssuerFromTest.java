package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.Base64URL;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the key {@code issuer-from} of a provider. {@code ChartIT} uses it with a real token. */
class IssuerFromTest {
    @TempDir
    Path directory;

    @Test
    void issuerIsThatOfTheToken() throws IOException {
        assertThat(parse(jwt("{\"iss\": \"https://oidc.example\"}") + "\n", "")
                        .jwt()
                        .orElseThrow()
                        .issuer())
                .isEqualTo("https://oidc.example");
    }

    @Test
    void unusableTokenIsRefusedWithoutBeingShown() {
        for (String token :
                List.of("", "secret", "secret.secret.secret", jwt("{}"), jwt("null"), jwt("{\"iss\": 1}"))) {
            assertThatThrownBy(() -> parse(token, ""))
                    .hasMessageContaining("issuer-from")
                    .hasMessageNotContaining("secret");
        }
        assertThatThrownBy(() -> parse("", ", issuer: x"))
                .hasMessageContaining("issuer-from")
                .hasMessageContaining("is set");
    }

    private IdentityProvider parse(String token, String more) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), token);
        return ProvidersFile.parse("providers: [{name: k8s, audience: store, issuer-from: '" + file + "'" + more + "}]")
                .get(0);
    }

    private static String jwt(String claims) {
        return Base64URL.encode("{\"alg\": \"RS256\"}") + "." + Base64URL.encode(claims) + ".secret";
    }
}
