package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.store.e2e.released.InProcessCommand;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.Shell;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code config apply}, {@code compare} and {@code promote} on a real node. Each test has its own namespaces. */
class EnvironmentsIT {
    private static final AtomicInteger NAMESPACES = new AtomicInteger();
    private static final String GATEWAY = """
            gateway: edge
            listeners: [{port: 8080}]
            hosts: [{name: "*", routes: [{target: {service: pay}}]}]
            """;

    @TempDir
    static Path home;

    private static Cluster cluster;
    private static String administrator = "";

    @TempDir
    Path directory;

    private final String staging = "n" + NAMESPACES.incrementAndGet();
    private final String production = "n" + NAMESPACES.incrementAndGet();
    private final InProcessCommand store = new InProcessCommand(home, environment());

    @BeforeAll
    static void start() throws IOException {
        Path key = Files.writeString(home.resolve("master.key"), "A".repeat(43) + "=\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        cluster = Cluster.start(1, Map.of("secrets.key-file", key.toString()));
        InProcessCommand anonymous =
                new InProcessCommand(home, Map.of("STORE_ENDPOINTS", cluster.endpoints(), "STORE_TIMEOUT", "60s"));
        anonymous.succeed("user add root --role administrator --password-stdin < "
                + Files.writeString(home.resolve("password"), "a long password"));
        administrator = token(anonymous, "admin", "administrator");
        new InProcessCommand(home, environment()).succeed("access mode enforce");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Map<String, String> environment() {
        return Map.of(
                "STORE_ENDPOINTS",
                cluster.endpoints(),
                "STORE_TIMEOUT",
                "60s",
                "HOME",
                home.toString(),
                "STORE_TOKEN",
                administrator);
    }

    private static String token(InProcessCommand creator, String name, String role) {
        return JsonParser.parseString(creator.succeed("token create " + name + " --role " + role + " -o json"))
                .getAsJsonObject()
                .get("token")
                .getAsString();
    }

    /** Returns the option for a new token that has some actions on the group pay of staging. */
    private String narrow(String actions) {
        String name = staging + actions.replace(",", "");
        store.succeed("role add " + name);
        store.succeed("role grant " + name + " " + actions + " pay/ --prefix --kind configuration -n " + staging);
        return " --token " + token(store, name, name);
    }

    private long revision() {
        return JsonParser.parseString(inStaging("publish probe/a 1 --dry-run -o json"))
                .getAsJsonObject()
                .get("revision")
                .getAsLong();
    }

    @Test
    void aGuessedLayoutNeverPrunesTheEntriesOfFilesThatItMisreads() throws IOException {
        write("pay/a.yaml", "a: 1");
        write("pay/b.yaml", "b: 1");
        apply("--yes", 0);
        write("manifest.json", "{\"entries\": [{\"file\": \"pay/b.yaml\", \"group\": \"pay\", \"name\": \"b.yaml\"}]}");
        write("application.yml", "c: 1");
        assertThat(apply("--yes --prune", 2)).contains("pay/a.yaml: was skipped", "--layout");

        Files.delete(directory.resolve("application.yml"));
        Files.move(
                directory.resolve("pay"),
                Files.createDirectory(directory.resolve("main")).resolve("pay"));
        assertThat(apply("--yes --prune", 2)).contains("would delete them all");
        assertThat(apply("--yes --prune --layout groups", 0)).contains("2 to delete");
    }

    @Test
    void aManifestChoosesAFormatThatWasOnlyGuessed() throws IOException {
        write("pay/a.env", "A=1");
        apply("--yes", 0);
        write("manifest.json", "{\"entries\": [{\"file\": \"pay/a.env\", \"type\": \"dotenv\"}]}");

        assertThat(apply("--yes", 0)).contains("1 to update");
        apply("--dry-run", 0);
        run("config publish pay/a.env 'A=\"1' -n " + staging, 2);
        run("config compare no-such-1 no-such-2", 2);
    }

    @Test
    void secretsAreNeverShownAndChangeOnlyWhenNamed() throws IOException {
        write("pay/key", "hidden-1");
        write("pay/a", "1");
        assertThat(apply("--yes --secret pay/key", 0)).doesNotContain("hidden");
        apply("--dry-run --secret pay/key", 0);
        write("pay/key", "hidden-2");
        assertThat(apply("--yes", 0)).contains("ignored pay/key").doesNotContain("hidden");
        assertThat(apply("--yes --secret pay/key -o json" + narrow("read,write"), 0))
                .doesNotContain("hidden");
        Files.delete(directory.resolve("pay/key"));
        assertThat(apply("--yes --prune", 0)).contains("nothing to change");

        String both = staging + " " + production;
        store.succeed("config promote " + both + " --yes");
        assertThat(run("config compare " + both, 8)).contains("a secret that the target lacks");
        store.succeed("config publish pay/key hidden-0 -n " + production);
        assertThat(store.succeed("config promote " + both + " --yes --secret pay/key"))
                .doesNotContain("hidden");
        store.succeed("config compare " + both + " --secret pay/key");
        assertThat(store.succeed("config get pay/key -o json -n " + production))
                .contains("hidden-2", "\"secret\":true");
    }

    @Test
    void onlyTheNamedPrincipalsAbortACanaryRelease() {
        String start = "config gray start pay/a 1 --percent 100 --auto-abort -n " + staging;
        assertThat(run(start, 2)).contains("--rejections-from");
        store.succeed(start + " --rejections-from token:admin");
        StoreCommand process = new StoreCommand(Distribution.find(), directory, environment());
        String failing = "bin/store exec --entry pay/a -n " + staging;

        assertThat(process.shell(failing + " --as reader" + narrow("read") + " -- true")
                        .output())
                .contains("has no keys");
        process.shell(failing + " --as owner -- true");

        Await.until(
                Duration.ofMinutes(1), "the abort", () -> inStaging("gray list").contains("no canary"));
        assertThat(inStaging("history pay/a -o json")).contains("rejected by owner");
    }

    @Test
    void whereApprovalIsRequiredRepeatedRunsLeaveOneRequest() throws IOException {
        String writer = narrow("read,write");
        inStaging("approval require pay");
        write("pay/a", "1");
        apply("--dry-run" + narrow("read"), 8);
        assertThat(apply("--yes" + writer, 0)).contains("1 for approval", "request 1 awaits");
        long revision = revision();
        assertThat(apply("--yes --commit other" + writer, 0)).contains("request 1 awaits");
        assertThat(revision()).isEqualTo(revision);
        write("pay/a", "2");
        assertThat(apply("--yes" + writer, 0)).contains("request 1 was withdrawn", "request 2 awaits");
        run("config get pay/a -n " + staging, 1);

        store.succeed("user add bob --role administrator --password-stdin < " + home.resolve("password"));
        InProcessCommand bob = new InProcessCommand(
                home,
                Map.of(
                        "STORE_ENDPOINTS",
                        cluster.endpoints(),
                        "STORE_TIMEOUT",
                        "60s",
                        "HOME",
                        home.resolve("bob").toString()));
        bob.succeed("login bob --password-stdin < " + home.resolve("password"));
        bob.succeed("config approval approve 2 -n " + staging);
        apply("--dry-run" + writer, 0);

        store.succeed("config approval require pay -n " + production);
        inStaging("publish free/a 1");
        String promote = "config promote " + staging + " " + production + " --yes";
        assertThat(store.succeed(promote)).contains("applied 1 change", "request 1 awaits approval: publish pay/a");
        assertThat(store.succeed(promote + " --override urgent")).contains("applied 1 change");
    }

    @Test
    void aPromotionOrAPruneThatBreaksAPlaceholderIsRefused() throws IOException {
        inStaging("publish vault/db.yaml '{password: a, token: b}' --secret");
        store.succeed("config publish vault/db.yaml '{password: c}' --secret -n " + production);
        write("spring/shop.yaml", "t: \"${vault/db.yaml:token}\"\nu: \"${shared/db.yaml:url}\"");
        write("shared/db.yaml", "url: a");
        apply("--yes", 0);
        String promote = "config promote " + staging + " " + production + " --yes";

        assertThat(run(promote, 5)).contains("spring/shop.yaml", "${vault/db.yaml:token}", "--allow broken-references");
        run("config get shared/db.yaml -n " + production, 1);
        assertThat(store.succeed(promote + " --force")).contains("warning: spring/shop.yaml");
        Files.delete(directory.resolve("shared/db.yaml"));
        assertThat(apply("--yes --prune", 5)).contains("${shared/db.yaml:url}");
        assertThat(store.succeed("config import " + directory + " -n imported-" + staging))
                .contains("warning: spring/shop.yaml", "spring/shop.yaml version 1");
    }

    @Test
    void aLargeImportIsPlannedInPartsAndReportsEveryEntry() throws IOException {
        for (int i = 0; i < 300; i++) {
            write("pay/e" + i + ".yaml", "db: \"${vault/db.yaml:url}\"\ntext: " + "x".repeat(5_000));
        }
        write("vault/db.yaml", "url: a");
        String command = "import " + directory;

        assertThat(inStaging(command + " --dry-run")).contains("vault/db.yaml would become version 1", "+url: a");
        assertThat(inStaging(command))
                .contains("2 releases", "pay/e299.yaml version 1")
                .doesNotContain("warning");
        write("vault/db.yaml", "url: b");
        assertThat(inStaging(command)).contains("pay/e0.yaml unchanged, version 1", "vault/db.yaml version 2");
    }

    @Test
    void aPlanIsAppliedOnlyWhenConfirmedAndOnlyOnce() throws IOException {
        write("pay/limits.yaml", "max: 1\n");
        assertThat(apply("--dry-run", 8)).contains("create pay/limits.yaml", "+max: 1");
        assertThat(apply("", 2)).contains("+max: 1", "the plan was not applied");
        assertThat(apply("--yes -o json", 0)).contains("\"applied\":1");

        long revision = revision();
        assertThat(apply("--dry-run", 0)).contains("nothing to change, 1 unchanged");
        apply("--yes --commit other", 0);
        assertThat(revision()).isEqualTo(revision);
    }

    @Test
    void theHistoryHasTheCommitAndWhetherTheFilesDifferFromIt() throws IOException {
        write("pay/a", "1");
        write(".gitignore", "local");
        String git = "git -C " + directory + " -c user.name=t -c user.email=t@example.org ";
        Shell.run("sh", "-c", git + "init -q && " + git + "add . && " + git + "commit -qm first");
        String commit = Shell.run("sh", "-c", git + "rev-parse HEAD").strip();
        apply("--yes -m why", 0);
        write("pay/untracked", "2");
        apply("--yes", 0);

        assertThat(inStaging("history pay/a -o json"))
                .contains("why (git " + commit + ")")
                .doesNotContain("dirty");
        assertThat(inStaging("history pay/untracked -o json")).contains("git " + commit + ", dirty");
        write("pay/local", "decrypted");
        assertThat(apply("--yes", 0))
                .contains("git ignores it", "nothing to change")
                .doesNotContain("decrypted");
    }

    @Test
    void secretsThatTheSourceMarksAreHiddenAndRotated() throws IOException {
        write(".metadata.yml", "metadata: [{group: pay, dataId: shop.yaml, type: text}]");
        write("pay/shop.yaml", "a: 1");
        write("pay/cipher-db", "hush-1");
        store.succeed("config import " + directory + " -n " + production);
        assertThat(store.succeed("config get pay/cipher-db -o json -n " + production))
                .contains("\"secret\":true");
        write("manifest.json", "{\"entries\": [{\"file\": \"pay/key\", \"secret\": true}]}");
        write("pay/key", "hush-1");
        assertThat(apply("--yes", 0)).contains("shop.yaml has the type text").doesNotContain("hush");
        apply("--dry-run", 0);

        write("pay/key", "hush-2");
        apply("--dry-run --entry pay/shop.yaml", 0);
        apply("--dry-run", 8);
        assertThat(apply("--yes", 0)).doesNotContain("hush");
        assertThat(inStaging("get pay/key")).contains("hush-2");
        Files.createSymbolicLink(directory.resolve("pay/alias"), Path.of("key"));
        assertThat(apply("--yes", 2)).contains("the same file as the secret");
    }

    @Test
    void aChangeWhileTheUserReadsThePlanIsNotOverwritten() throws Exception {
        write("pay/a", "planned");
        String id = apply("--dry-run", 8).replaceAll("(?s).*plan (\\w+):.*", "$1");
        Path output = home.resolve("terminal");
        ProcessBuilder terminal = new ProcessBuilder(
                        "script",
                        "-qefc",
                        Distribution.find().command() + " config apply " + directory + " -n " + staging,
                        "/dev/null")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        terminal.environment().putAll(environment());
        terminal.environment().put("STORE_TRAINING", "off");
        terminal.environment().remove("CI");
        Process process = terminal.start();
        try {
            Await.until(Await.TIMEOUT, "the question", () -> read(output).contains("[y/N]"));
            inStaging("publish pay/a later");
            process.getOutputStream().write("y\n".getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(read(output)).isEqualTo(5);
        } finally {
            process.destroy();
        }

        assertThat(apply("--yes --plan " + id, 5)).contains("has changed since plan");
        assertThat(inStaging("get pay/a")).contains("later");
    }

    @Test
    void contentAndSchemasChangeTogetherAndAreValidatedBeforeAnyWrite() throws IOException {
        for (int i = 0; i < 110; i++) {
            write("pay/e" + i + ".yaml", "max: 1");
        }
        write(".schemas/pay.json", "{\"properties\": {\"max\": {\"const\": 1}}}");
        apply("--yes", 0);
        long revision = revision();

        write(".schemas/pay.json", "{\"properties\": {\"max\": {\"const\": 2}}}");
        for (int i = 0; i < 110; i++) {
            write("pay/e" + i + ".yaml", i == 99 ? "max: 1" : "max: 2");
        }
        assertThat(apply("--yes", 5)).contains("pay/e99.yaml");
        write("pay/e99.yaml", "max: 3");
        assertThat(apply("--yes", 5)).contains("pay/e99.yaml");
        assertThat(revision()).isEqualTo(revision);

        write("pay/e99.yaml", "max: 2");
        assertThat(apply("--yes", 0)).contains("store: applied 111 of 111");

        Files.delete(directory.resolve(".schemas/pay.json"));
        write("pay/e99.yaml", "max: 3");
        apply("--yes", 5);
        assertThat(apply("--yes --prune", 0)).contains("delete schema pay/");
    }

    @Test
    void pruningDeletesOnlyWhatIsKnownToBeGone() throws IOException {
        inStaging("publish pay/old 1");
        inStaging("publish pay/synced 1 -l kubernetes-owner=x");
        inStaging("publish other/a 1");
        assertThat(apply("--yes --prune", 2)).contains("has no selected entries");

        write("pay/a", "1");
        Path link = Files.createSymbolicLink(directory.resolve("pay/old"), Path.of("nothing"));
        assertThat(apply("--yes --prune", 2)).contains("--prune could delete");
        Files.delete(link);
        inStaging("gray start pay/old 2 --percent 1");
        assertThat(apply("--yes --prune --layout groups", 5)).contains("active canary release");
        inStaging("gray abort pay/old");
        assertThat(apply("--yes --prune --layout groups --group pay", 0))
                .contains("1 to create, 0 to update, 1 to delete");

        assertThat(inStaging("list")).contains("synced", "other").doesNotContain("old");
    }

    @Test
    void aSpringRepositoryIsServedWithItsPrecedence() throws Exception {
        write("application.yml", "a: shared\nb: shared\nc: shared");
        write("shop/application.properties", "b=directory\nc=directory\n# the end");
        write("shop/shop.properties", "# the start\nc=own");
        write("billing/application.yml", "a: billing");
        inStaging("publish other/a 1");
        assertThat(apply("--yes --prune", 0)).contains("0 to delete");

        URLConnection request = URI.create("http://" + cluster.endpoints() + "/spring/shop-default.properties")
                .toURL()
                .openConnection();
        request.setRequestProperty("x-store-namespace", staging);
        request.setRequestProperty("X-Config-Token", administrator);
        Properties served = new Properties();
        try (InputStream in = request.getInputStream()) {
            served.load(in);
        }
        assertThat(served).isEqualTo(Map.of("a", "shared", "b", "directory", "c", "own"));
    }

    @Test
    void promotionCopiesMetadataSchemasPoliciesAndGatewaysBetweenContexts() throws IOException {
        write("pay/a.yaml", "a: 1\n");
        write(".schemas/pay/a.yaml.json", "{}");
        write("store.traffic/pay.yaml", "service: pay\n");
        write("store.gateway/edge.yaml", GATEWAY);
        write("manifest.json", "{\"entries\": [{\"file\": \"pay/a.yaml\", \"labels\": {\"team\": \"core\"}}]}");
        apply("--yes", 0);
        store.succeed("context add live --endpoints " + cluster.endpoints() + " --token " + administrator);
        String both = staging + " live:" + production;

        assertThat(run("config compare " + both, 8))
                .contains("only in " + staging + ": schema pay/a.yaml", "4 differences");
        store.succeed("config promote " + both + " --yes");
        store.succeed("config compare " + both);
        assertThat(store.succeed("gateway list -n " + production)).contains("edge");

        inStaging("publish pay/a.yaml 'a: 2' -l team=edge");
        assertThat(run("config compare " + both, 8)).contains("-a: 1", "+a: 2", "\"team=core\" -> \"team=edge\"");
        run("config promote mistyped " + production + " --prune --yes", 2);
        run("config promote " + both + " --entry pay/mistyped --entry pay/a.yaml --yes", 1);
    }

    @Test
    void aPromotionRecordsTheCommitOfTheNewestSelectedVersion() throws IOException {
        write("pay/a", "1");
        write("pay/b", "1");
        apply("--yes --commit c0ffee1", 0);
        write("pay/a", "2");
        apply("--yes --commit c0ffee2 -m 'raise (a)'", 0);
        inStaging("publish other/c 1 -m 'not from git'");
        String promote = "config promote " + staging + " " + production + " --yes --prune";
        String history = "config history -o json -n " + production;

        store.succeed(promote + " --group pay");
        assertThat(store.succeed(history + " pay/b")).contains("\"promoted from " + staging + ", git c0ffee2\"");
        store.succeed(promote);
        assertThat(store.succeed(history + " other/c")).contains("\"promoted from " + staging + "\"");

        Files.delete(directory.resolve("pay/b"));
        apply("--yes --prune --group pay --commit c0ffee3", 0);
        store.succeed(promote);
        assertThat(store.succeed(history + " pay/b")).contains(", git c0ffee3\"");
    }

    @Test
    void aRoleForOneEntryCanApplyIt() throws IOException {
        write("pay/a", "1");
        store.succeed("role add " + staging);
        store.succeed("role grant " + staging + " read,write pay/a --kind configuration -n " + staging);

        apply("--yes --prune --entry pay/a --token " + token(store, staging, staging), 0);
    }

    @Test
    void applyingAnExportReproducesTheNamespace() throws IOException {
        write("schema", "{}");
        inStaging("publish pay/a 'a: 1' -t yaml -l team=core --description why");
        inStaging("publish pay/A '{}' -t json");
        inStaging("publish pay/guessed.ini a=1");
        inStaging("publish pay/stated a=1 -t ini");
        for (String target : List.of("pay/a", "pay/A", "other", "gone")) {
            inStaging("schema set " + target + " " + directory.resolve("schema"));
        }
        inStaging("export " + directory + " --overwrite");
        inStaging("schema delete gone");
        inStaging("export " + directory + " --overwrite");
        inStaging("export " + directory + " --overwrite --group pay");

        apply("--dry-run --prune", 0);
        assertThat(store.succeed("config apply " + directory + " --yes -n " + production))
                .contains("7 to create");
        store.succeed("config compare " + staging + " " + production);
    }

    @Test
    void whatWasTextStaysText() throws IOException {
        inStaging("publish pay/old.yaml { -t text");
        write("pay/old.yaml", "{{");
        write("pay/broken.ini", "[");
        write("pay/good.ini", "a=1");
        assertThat(apply("--yes", 0)).contains("this version is text");
        apply("--dry-run", 0);

        assertThat(inStaging("get pay/old.yaml -o json")).contains("\"type\":\"text\"");
        assertThat(inStaging("get pay/good.ini -o json")).contains("\"type\":\"ini\"");
        store.succeed("config promote " + staging + " " + production + " --yes");
        write("pay/good.ini", "[");
        apply("--yes", 0);
        store.succeed("config promote " + staging + " " + production + " --yes");
        store.succeed("config compare " + staging + " " + production);
    }

    private String apply(String options, int exitCode) {
        return run("config apply " + directory + " -n " + staging + " " + options, exitCode);
    }

    private String inStaging(String command) {
        return store.succeed("config " + command + " -n " + staging);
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

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
