package dev.store.server.mesh.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.re2j.PatternSyntaxException;
import dev.store.api.text.RegexText;
import dev.store.server.testing.Fuzz;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes the check of regular expressions against the limits of proxies. */
class ProxyRegexFuzzTest {
    private static final List<String> SAMPLES = List.of(
            "/a/([]a-z[:digit:]\\]]{1,64}|\\p{Greek}\\x{41}){2,}", "^/a/b?(?i)\\Q(|\\E{3}[^\\pL]*?$", "/a/(?:b|c)+");
    private static final List<String> PATHS = List.of("/", "/a", "/a/", "/a/b", "/a/bc", "/b", "/a/b(|||");

    /**
     * The scanner terminates on any input, and a path that an expression matches starts with the literal prefix that
     * was found.
     */
    @Test
    void theLiteralPrefixOfAnExpressionExcludesNoMatch() {
        Fuzz.damage(SAMPLES, text -> {
            var _ = ProxyRegex.problem(text);
            String literal = new PathCondition(PathCondition.Kind.REGEX, text).literal();
            try {
                assertThat(PATHS)
                        .filteredOn(RegexText.compile(text)::matches)
                        .allMatch(path -> path.startsWith(literal));
            } catch (PatternSyntaxException e) {
                assertThat(e.getDescription()).isNotEmpty();
            }
        });
    }
}
