package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A backward-compatibility fixture with the records of feature level 13: a change request with a step of a plan, a rule that follows
 * references, and a secret that was made plain.
 */
final class PlanRecords {
    private static final String IN = " -n plans";
    private static final int APPROVAL_REQUIRED = 7;

    private PlanRecords() {}

    private static Path file(Release release) {
        return release.directory().resolve("planner.token");
    }

    /** @param scratch a directory for the source of the plan */
    static void record(Release release, InProcessCommand store, Path scratch) throws IOException {
        String token =
                store.succeed("token create planner --role administrator").strip();
        String as = IN + " --token " + token;
        store.succeed("config publish shared/db.yaml 'url: first' --secret" + as);
        store.succeed("config publish shared/db.yaml 'url: second' --plain" + as);
        store.succeed("config publish pay/old.yaml 'db: ${shared/db.yaml:url}'" + as);
        store.succeed("config approval require pay --with-references" + as);
        Path source = scratch.resolve("plan");
        Files.writeString(Files.createDirectories(source.resolve(".schemas")).resolve("pay.json"), "{}");
        Files.writeString(
                Files.createDirectories(source.resolve("pay")).resolve("new.yaml"), "db: ${shared/db.yaml:url}");
        store.succeed("config apply " + source + " --layout groups --group pay --prune --yes" + as);
        Files.writeString(file(release), token + "\n");
    }

    /** Checks the records, if the release has them. The caller must be the administrator root. */
    static void check(Release release, InProcessCommand store) {
        if (!Files.exists(file(release))) {
            return;
        }
        assertThat(store.succeed("config get shared/db.yaml --version 1 -o json" + IN))
                .contains("first", "\"secret\":true");
        assertThat(store.run("config publish shared/db.yaml 'url: third'" + IN).exitCode())
                .isEqualTo(APPROVAL_REQUIRED);
        store.succeed("config approval approve 1" + IN);
        assertThat(store.succeed("config get pay/new.yaml --resolve -o json" + IN))
                .contains("second")
                .doesNotContain("\"secret\":true");
        assertThat(store.succeed("config list" + IN)).doesNotContain("old.yaml");
        assertThat(store.succeed("config schema get pay" + IN)).contains("{}");
    }
}
