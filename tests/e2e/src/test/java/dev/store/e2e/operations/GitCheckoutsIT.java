package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.e2e.released.InProcessCommand;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.SharedCluster;
import dev.store.harness.Shell;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code config apply} and {@code import} treat ignored files and incomplete checkouts, with the real git. */
@ExtendWith(SharedCluster.class)
class GitCheckoutsIT {
    private final String namespace = "git-" + UUID.randomUUID();
    private InProcessCommand store;

    @TempDir
    Path directory;

    @BeforeEach
    void connect(Cluster cluster, @TempDir Path home) {
        store = new InProcessCommand(home, Map.of("STORE_ENDPOINTS", cluster.endpoints(), "STORE_TIMEOUT", "60s"));
    }

    /** Runs a script in the directory. Its function {@code commit} commits everything, in a new repository if necessary. */
    private void script(String script) {
        Shell.run(
                "sh",
                "-ec",
                "commit() { git init -q; git add .; git -c user.name=t -c user.email=t@example.org commit -qm c; }; cd "
                        + directory + "; " + script);
    }

    @Test
    void ignoredFilesStayOutThroughSubmodulesAndLinksAndIfGitFails() throws IOException {
        write("pay/a", "1");
        write("pay/.gitignore", "db");
        write("pay/db", "decrypted");
        write("web/local", "decrypted");
        write(".schemas/local.json", "{\"title\": \"decrypted\"}");
        write(".gitignore", "local*");
        script("(cd pay; commit); ln -s local web/alias; git init -q");
        assertThat(apply("--dry-run", 8)).doesNotContain("decrypted");
        script("commit");

        assertThat(apply("--yes", 0)).contains("1 to create").doesNotContain("decrypted", "dirty");
        config("import " + directory);
        assertThat(config("list")).doesNotContain("db", "local", "alias");

        script("chown -R 1234 .");
        assertThat(apply("--yes --commit c", 6)).contains("safe.directory").doesNotContain("decrypted");
        run("config import " + directory + " -n " + namespace, 6);
    }

    @Test
    void anIgnoredFileIsNotMergedIntoASpringEntryButAGeneratedDirectoryIsRead() throws IOException {
        write("application.yml", "a: '{cipher}00'");
        write("shop.yml", "b: 1");
        write("shop/application.yml", "c: decrypted");
        write("build/pay/a.yml", "d: generated");
        write(".gitignore", "shop/\nbuild/");
        script("commit");

        assertThat(apply("--yes", 0)).contains("+b: 1", "has {cipher} values").doesNotContain("c: decrypted");
        assertThat(config("apply --yes " + directory.resolve("build"))).contains("+d: generated");
    }

    @Test
    void anIncompleteCheckoutIsNotPruned() throws IOException {
        write("repo/pay/a", "1");
        write("repo/web/a", "1");
        write("repo/web/b", "1");
        write("repo/.gitmodules", "[submodule \"pay\"]\n\tpath = pay\n\turl = ./pay\n");
        script(
                "cd repo; (cd pay; commit; echo 2 >b; commit); commit; git archive -o ../archive.zip HEAD; cd ..;"
                        + " git clone -q repo clone; for c in sparse stale deleted; do cp -a repo $c; done; rm deleted/pay/b;"
                        + " git -C sparse reset -q --hard; git -C sparse sparse-checkout set none; git -C stale/pay checkout -q HEAD~");
        String prune = "config apply --prune --yes -n " + namespace + " " + directory + "/";
        run(prune + "repo", 0);

        for (String source : List.of("clone", "sparse", "stale", "deleted", "archive.zip")) {
            assertThat(run(prune + source, 2)).contains("not checked out");
        }
        script("cd clone; rm web/b; commit");
        assertThat(run(prune + "clone --group web", 0)).contains("1 to delete", "dirty");
    }

    @Test
    void aPartOfAnArchiveWithoutItsSubmoduleIsNotPruned() throws IOException {
        write("repo/conf/pay/a", "1");
        write("repo/conf/web/a", "1");
        write("repo/.gitmodules", "[submodule \"pay\"]\n\tpath = conf/pay\n\turl = ./pay\n");
        script("mkdir copy; cd repo; (cd conf/pay; commit); commit; git archive -o ../part.zip HEAD:conf;"
                + " git archive HEAD | tar -x -C ../copy");
        String prune = "config apply --prune --yes -n " + namespace + " " + directory + "/";
        run(prune + "repo/conf", 0);

        for (String source : List.of("part.zip", "copy/conf")) {
            assertThat(run(prune + source, 2)).contains("not checked out");
            run(prune + source + " --group web", 0);
        }
    }

    @Test
    void ignoreFilesCountWithoutARepository() throws IOException {
        write("copy/.gitignore", "above");
        write("copy/conf/.gitignore", "db.*\n!db.txt\nlocal/");
        write("copy/conf/pay/db.txt", "public");
        for (String file : List.of("pay/db.yaml", "local/a")) {
            write("copy/conf/" + file, "decrypted");
        }
        script(
                "cd copy/conf; python3 -m zipfile -c ../../conf.zip .gitignore pay local; echo decrypted >pay/above; cd ../..;"
                        + " mkdir -p repo/build; cp -a copy repo/build; cd repo; echo build >.gitignore; commit");
        for (String source : List.of("conf.zip", "copy/conf", "repo/build/copy/conf")) {
            assertThat(run("config apply --dry-run -n " + namespace + " " + directory.resolve(source), 8))
                    .contains("1 to create", "pay/db.yaml: git ignores it")
                    .doesNotContain("decrypted");
        }
        config("import " + directory.resolve("copy/conf"));
        assertThat(config("list")).contains("db.txt").doesNotContain("db.yaml", "above", "local");
    }

    @Test
    void anEmptyDirectoryOfAnArchiveProtectsOnlyItsGroup() throws IOException {
        write("pay/a", "1");
        write("pay/b", "1");
        apply("--yes", 0);
        script("rm pay/b; mkdir logs; python3 -m zipfile -c conf.zip pay logs");
        assertThat(config("apply --prune --yes " + directory.resolve("conf.zip")))
                .contains("1 to delete");
    }

    @Test
    void aGitLfsPointerIsNotPublished() throws IOException {
        write("pay/ca.pem", "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 1\n");

        assertThat(apply("--yes", 2)).contains("pay/ca.pem: a Git LFS pointer");
    }

    @Test
    void aSourceThatDiffersFromItsCommitInLinksOrExportedFilesIsRefused() throws IOException {
        write("repo/pay/a", "1");
        write("repo/web/db", "1");
        write("repo/web/old", "1");
        write("repo/web/kept", "1");
        write("repo/.gitattributes", "web/db export-ignore\n");
        script(
                "cd repo; ln -s pay eu; commit; git archive -o ../all.zip HEAD; git clone -q -c core.symlinks=false . ../flat");
        String prune = "config apply --prune --yes -n " + namespace + " " + directory + "/";
        run(prune + "repo", 0);

        assertThat(run(prune + "flat", 2)).contains("eu: is a symbolic link in git");
        assertThat(run(prune + "all.zip", 2)).contains("eu: was skipped");
        script("cd repo; rm eu web/old; commit; git archive -o ../part.zip HEAD");
        assertThat(run(prune + "part.zip", 2)).contains("web/db: has the attribute export-ignore");
        assertThat(run(prune + "part.zip --group eu --group pay --layout groups", 0))
                .contains("1 to delete");
    }

    @Test
    void personalGitSettingsDoNotChangeAnArchiveOrACopy(Cluster cluster) throws IOException {
        for (String file : List.of("default", "named", "variable", "UPPER.LOG")) {
            write("copy/pay/" + file, "1");
        }
        write("copy/.gitignore", "*.log");
        script("cd copy; commit; git archive -o ../all.zip HEAD; rm -r .git");
        write("copy/pay/debug.log", "decrypted");
        write("xdg/git/ignore", "default");
        write(".gitignore", "named");
        write("gitconfig", "[core]\nexcludesFile = " + directory + "/.gitignore\nignoreCase = true\n");
        write("other", "variable");
        StoreCommand process =
                new StoreCommand(Distribution.find(), directory, Map.of("STORE_ENDPOINTS", cluster.endpoints()));

        for (String apply : List.of(
                "XDG_CONFIG_HOME=$PWD/xdg bin/store config apply all.zip",
                "GIT_CONFIG_GLOBAL=$PWD/gitconfig bin/store config apply copy",
                "GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=core.excludesFile GIT_CONFIG_VALUE_0=$PWD/other"
                        + " GIT_LITERAL_PATHSPECS=1 bin/store config apply all.zip")) {
            assertThat(process.shell(apply + " --dry-run --timeout 60s -n " + namespace)
                            .output())
                    .as(apply)
                    .contains("4 to create")
                    .doesNotContain("decrypted");
        }
    }

    @Test
    void aMergeConflictIsNotPublished() throws IOException {
        write("pay/a.properties", "a=1\n");
        script(
                "commit; git checkout -qb other; echo a=2 >pay/a.properties; commit; git checkout -q -; echo a=3 >pay/a.properties;"
                        + " commit; git -c user.name=t -c user.email=t@example.org merge other || true");

        assertThat(apply("--yes", 2)).contains("pay/a.properties: has a merge conflict");
    }

    @Test
    void aSecretOfTheManifestAboveTheSourceIsNotReadAsPlainText() throws IOException {
        write("manifest.json", "{\"entries\": [{\"file\": \"pay/db.yaml\", \"secret\": true}]}");
        write("pay/db.yaml", "password: decrypted");

        assertThat(run("config apply --dry-run -n " + namespace + " " + directory.resolve("pay"), 2))
                .contains("pay/db.yaml: is a secret")
                .doesNotContain("decrypted");
    }

    private String apply(String options, int exitCode) {
        return run("config apply " + directory + " -n " + namespace + " " + options, exitCode);
    }

    private String config(String command) {
        return store.succeed("config " + command + " -n " + namespace);
    }

    private String run(String line, int exitCode) {
        StoreCommand.Result result = store.run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private void write(String path, String content) throws IOException {
        Files.createDirectories(directory.resolve(path).getParent());
        Files.writeString(directory.resolve(path), content);
    }
}
