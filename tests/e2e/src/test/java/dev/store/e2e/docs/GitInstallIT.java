package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.StoreCommand;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Installs Store from a git URL with the commands of docs/operations/install.md, and uses it after the sources are gone. */
@Tag("long")
@Timeout(1_200)
class GitInstallIT {
    @TempDir
    Path directory;

    @Test
    void aCloneBuildsAnInstallationThatKnowsItsCommit() throws Exception {
        Snippet build = InstallPage.first(InstallPage.BUILD);
        try (Machine machine = Machine.ofCurrentUser(directory)) {
            String commit = publishSources(machine);
            String repository = System.getProperty("localRepository");
            if (repository != null) {
                machine.run("MAVEN_OPTS=\"${MAVEN_OPTS:-} -Dmaven.repo.local=" + repository + "\"");
            }
            machine.run(InstallPage.text(build).replace("GIT_URL", "file://$HOME/origin.git"));
            machine.run("cd; rm -rf store-admin/source");

            assertThat(machine.run(InstallPage.text(InstallPage.first(InstallPage.WORKSTATION))))
                    .containsPattern("client \\d\\S+ .* commit " + commit);
            machine.run(InstallPage.QUICK_START);
            int port = StoreCommand.freeBasePort();
            try {
                machine.run("STORE_ENDPOINTS=127.0.0.1:" + port
                        + "\nstore cluster start --wait 5m --nodes 1 --base-port " + port);
                assertThat(machine.run("store server --version")).contains(commit);
                assertThat(machine.run("store status")).contains(commit);
                assertThat(machine.run("grep starting: ~/cluster/node1/store.log"))
                        .contains("commit=" + commit);
                InstallPage.putGetAndWatch(machine);
            } finally {
                machine.attempt("store cluster destroy --yes");
            }
        }
    }

    /**
     * Commits the working tree to a new repository, and returns the commit. A clone of the checkout itself would miss
     * uncommitted changes, and the checkout need not be a repository.
     */
    private static String publishSources(Machine machine) throws Exception {
        String script = """
                git init -q --bare origin.git
                snapshot() { git -C "$sources" --git-dir="$HOME/origin.git" --work-tree=. "$@"; }
                snapshot add --all
                snapshot -c user.name=test -c user.email=test@example.com commit -q -m sources
                """;
        machine.run("sources='" + MarkdownTable.root().toAbsolutePath() + "'\n" + script);
        return machine.run("git --git-dir=origin.git rev-parse --short=12 HEAD").strip();
    }
}
