package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.settings.parsing.YamlFields;
import dev.store.server.testing.Fuzz;
import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an error in the identity provider file stops the node with a message that gives the line and the remedy. A
 * damaged file must never yield a rule without conditions, which would match every caller.
 */
class ProvidersFileFuzzTest {
    private static final String PROVIDER = "providers:\n- name: a\n  issuer: https://a.example\n  audience: store\n";
    private static final String SPIFFE = "providers:\n- name: b\n  trust-domain: example.org\n  svid-ca: bundle.pem\n";

    @Test
    void damagedFilesAreRefusedWithAReasonOrHaveOnlyRulesWithConditions() {
        String rules =
                "  rules:\n  - {subject: 'x:*', group: [a, b], claims: {a.b: 1}, roles: [r, 'team-${groups}']}\n";
        Fuzz.damage(
                List.of(
                        PROVIDER + "  ca: ca.pem\n  token-file: token\n  client-id: c\n  scopes: [email]\n" + rules,
                        SPIFFE + rules),
                text -> {
                    try {
                        ProvidersFile.parse(text)
                                .forEach(provider -> assertThat(provider.rules())
                                        .noneMatch(rule -> rule.conditions().isEmpty()));
                    } catch (YamlFields.Invalid e) {
                        assertThat(e.expected()).isNotBlank();
                    }
                });
    }

    @Test
    void theExamplesOfTheManualAreValid() throws IOException {
        String pages = Files.readString(Path.of("../../docs/reference/identity-providers.md"))
                + Files.readString(Path.of("../../docs/operations/authentication.md"));
        List<String> names = Pattern.compile("```yaml\n(providers:.*?)```", Pattern.DOTALL)
                .matcher(pages)
                .results()
                .map(block -> ProvidersFile.parse(block.group(1)).get(0).name())
                .toList();

        assertThat(names).containsExactly("k8s", "spire", "keycloak", "auth0", "corp");
    }

    @Test
    void mistakesAreNamed() {
        assertRefused(PROVIDER + "  rules:\n  - {subjekt: x, roles: [r]}", "line 6: unknown key \"subjekt\"");
        assertRefused(PROVIDER + "  rules:\n  - {roles: [r]}", "subject is missing");
        assertRefused(PROVIDER + "  rules:\n  - {claims: {}, roles: [r]}", "subject is missing");
        assertRefused(PROVIDER + "  rules:\n  - {subject: x, group: [], roles: [r]}", "group is an empty list");
        assertRefused(PROVIDER + "  rules:\n  - {subject: x, group: null, roles: [r]}", "group has no usable value");
        assertRefused(PROVIDER + "  rules:\n  - {subject: x, roles: ['${groups}']}", "roles contains");
        assertRefused(PROVIDER + "  keys: http://a.example/keys\n  token-file: token", "token-file is set");
        assertRefused(PROVIDER + "  local-users: true\n  rules: []", "local-users is true");
        assertRefused(PROVIDER + "  audience: other", "audience is set twice");
        assertRefused(PROVIDER + PROVIDER.replace("providers:\n", ""), "name a is used twice");
        assertRefused(PROVIDER.replace("name: a", "name: 'a:b'"), "name is");
        assertRefused(PROVIDER.replace("  audience: store\n", ""), "audience is missing");
        assertRefused(PROVIDER.replace("https://", ""), "keys is missing");
        assertRefused(PROVIDER + "  svid-ca: bundle.pem", "svid-ca is set");
        assertRefused(PROVIDER + "  client-secret-file: secret", "client-secret-file is set");
        assertRefused(PROVIDER + "  client-id: c\n  scopes: openid email", "scopes contains");
        assertRefused(PROVIDER + "  client-id: c\n  trust-domain: example.org", "client-id is set");
        assertRefused("providers: " + "[".repeat(100_000), "");
    }

    @Test
    void settingsNameTheFileAndRefuseSvidsWithoutTls(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("providers.yaml");
        SettingsSources sources = new SettingsSources(null, Map.of(), Map.of("access.providers", file.toString()));

        assertThatThrownBy(() -> TestProduct.PRODUCT.settings(sources)).hasMessageContaining(file + ": cannot be read");
        Files.writeString(file, SPIFFE);
        assertThatThrownBy(() -> TestProduct.PRODUCT.settings(sources)).hasMessageContaining("tls.mode other than off");
    }

    private static void assertRefused(String yaml, String problem) {
        assertThatThrownBy(() -> ProvidersFile.parse(yaml))
                .isInstanceOf(YamlFields.Invalid.class)
                .hasMessageContaining(problem);
    }
}
