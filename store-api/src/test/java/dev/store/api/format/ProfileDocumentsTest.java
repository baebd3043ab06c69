package dev.store.api.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the choice of profile documents. The cases that all clients share test the merge without a profile. */
class ProfileDocumentsTest {
    private static final String ON_PROFILE = "spring.config.activate.on-profile";

    private static ProfileDocuments of(Map<?, ?>... documents) {
        return Objects.requireNonNull(ProfileDocuments.of(List.of(documents)));
    }

    @Test
    void aDocumentCountsIfOneOfItsExpressionsMatches() {
        ProfileDocuments documents = of(
                Map.of("a", "common"),
                Map.of(ON_PROFILE, "!prod", "a", "not prod"),
                Map.of(ON_PROFILE, "test, prod & eu-west", "a", "listed"),
                Map.of(
                        ON_PROFILE,
                        List.of("prod"),
                        "spring.config.activate.on-cloud-platform",
                        "heroku",
                        "a",
                        "cloud"));

        assertThat(documents.values(List.of())).isEqualTo(Map.of("a", "common"));
        assertThat(documents.values(List.of("prod"))).isEqualTo(Map.of("a", "common"));
        assertThat(documents.values(List.of("dev"))).isEqualTo(Map.of("a", "not prod"));
        assertThat(documents.values(List.of("prod", "eu-west"))).isEqualTo(Map.of("a", "listed"));
        assertThat(documents.conditional()).containsExactly(2, 3, 4);
    }

    @Test
    void aConditionIsNoValueAndADottedNameReplacesTheNestedOne() {
        Map<String, ?> spring = Map.of("config", Map.of("activate", Map.of("onProfile", "prod")), "x", 1);
        ProfileDocuments documents =
                of(Map.of("db", Map.of("host", "a", "port", 1)), Map.of("spring", spring, "db.host", "b"));

        assertThat(documents.values(List.of("prod")))
                .isEqualTo(Map.of("db", Map.of("host", "b", "port", 1), "spring", Map.of("x", 1)));
    }

    @Test
    void aConflictOrAMalformedExpressionIsNamed() {
        assertThatThrownBy(() -> of(Map.of("a", Map.of("b", 1)), Map.of(ON_PROFILE, "p", "a", 1))
                        .values(List.of("p")))
                .hasMessageContaining("a is a mapping in one document");
        assertThatThrownBy(() ->
                        of(Map.of("a", 1), Map.of(ON_PROFILE, "a & b | c")).values(List.of("p")))
                .hasMessageContaining("document 2 has a malformed profile expression");
    }
}
