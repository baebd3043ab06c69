package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.released.BreakingChanges;
import dev.store.released.ReleasedNames;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the changelog lists each type and member that a module excludes from japicmp's comparison with the current release. */
class JapicmpExcludesTest {
    private static final String PLUGIN = "<artifactId>japicmp-maven-plugin</artifactId>";
    private static final Pattern EXCLUDE = Pattern.compile("<exclude>\\s*([^<]*?)\\s*</exclude>");

    /** ReleasedProtosTest compares the generated messages field by field. */
    private static final String GENERATED = "dev.store.api.v1";

    /** The manual lets internal code change in any release. */
    private static final String INTERNAL = "@dev.store.api.Internal";

    @ParameterizedTest
    @ValueSource(strings = {"store-api", "store-testing", "clients/spring"})
    void everyExcludedNameIsABreakingChange(String module) throws IOException {
        String pom = Files.readString(BreakingChanges.checkout().resolve(module).resolve("pom.xml"));

        assertThat(unlisted(pom, BreakingChanges.read()))
                .as("names that no breaking change in CHANGELOG.md has")
                .isEmpty();
    }

    @Test
    void aRowPermitsOnlyTheExclusionOfItsOwnNames() {
        String pom = PLUGIN + """
                <exclude>dev.store.api.Kv#get(java.lang.String)</exclude>
                <exclude>dev.store.api.Kv#put(int)</exclude>
                <exclude>dev.store.api.Kv$Key#Kv$Key(int)</exclude>
                <exclude>dev.store.api.Kv#MAX</exclude>
                <exclude>dev.store.api.Kv</exclude>
                <exclude>dev.store.api.Lease</exclude>
                <exclude>dev.store.api</exclude>
                </plugin>
                """;

        assertThat(unlisted(pom, BreakingChangesTest.row("`Kv.get`, `new Kv.Key`, `Kv.MAX`, `Lease`, `put`, `api`")))
                .containsExactly("Kv.put", "Kv", "dev.store.api");
    }

    private static List<String> unlisted(String pom, BreakingChanges changes) {
        assertThat(pom).containsOnlyOnce(PLUGIN);
        int start = pom.indexOf(PLUGIN);
        return EXCLUDE.matcher(pom.substring(start, pom.indexOf("</plugin>", start)))
                .results()
                .map(exclude -> exclude.group(1))
                .filter(exclude -> !exclude.equals(GENERATED) && !exclude.equals(INTERNAL))
                .map(JapicmpExcludesTest::name)
                .filter(name -> !changes.lists(name))
                .toList();
    }

    /** In japicmp's syntax, a constructor is a method with the name of its class. */
    private static String name(String exclude) {
        String qualified = exclude.replaceFirst("#[A-Z].*\\(.*|\\(.*", "").replace('#', '.');
        return ReleasedNames.java(qualified, exclude.contains("(")).get(0);
    }
}
