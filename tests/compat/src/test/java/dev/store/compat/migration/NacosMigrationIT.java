package dev.store.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrates the configuration of a {@link MockNacos}. Each test has its own source, and its own namespace in Store. */
@Timeout(900)
class NacosMigrationIT {
    private static final String DUBBO = "dubbo/a.OrderService:1.0.0::provider:app";

    private static Cluster cluster;

    private final String namespace = UUID.randomUUID().toString();
    private MockNacos nacos;

    @BeforeAll
    static void startStore(@TempDir Path keys) throws IOException {
        new StoreCommand(Distribution.find(), keys, Map.of()).run("config", "key", "add", "master.key");
        cluster = Cluster.start(
                1, Map.of("secrets.key-file", keys.resolve("master.key").toString()));
        Files.writeString(cluster.directory().resolve("login"), "nacos:" + MockNacos.PASSWORD + "\n");
        Files.writeString(cluster.directory().resolve("wrong"), "nacos:mistyped");
    }

    @AfterAll
    static void stopStore() {
        cluster.close();
    }

    @BeforeEach
    void startNacos() {
        nacos = new MockNacos(2, namespace);
    }

    @AfterEach
    void stopNacos() {
        nacos.close();
    }

    private void replaceNacos(int major, String id) {
        nacos.close();
        nacos = new MockNacos(major, id);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void entriesAreCopiedWithTheirMetadataAndLaterChanges(int major) {
        replaceNacos(major, "public");
        String options = " --source-namespace public";
        nacos.put(
                "DEFAULT_GROUP/shop", "a: 订\r\n", "type", "yaml", "desc", "订单", "appName", "shop", "configTags", "x,y");
        nacos.put("DEFAULT_GROUP/broken.yaml", "a: [");
        nacos.put("DEFAULT_GROUP/cipher-aes-db.yaml", "pin: 004217", "encryptedDataKey", "key", "md5", "other");
        nacos.put("订单/" + "长".repeat(256), "long");
        nacos.put(DUBBO, "{}");
        fill(101);

        assertThat(migrate(8, options + " --dry-run"))
                .contains(
                        "106 missing in Store",
                        "copied as text: DEFAULT_GROUP/broken.yaml",
                        "alias public=" + namespace);
        assertThat(migrate(0, options))
                .contains("verified: the source and Store have the same 106 entries", "not checked: other namespaces");
        assertThat(store(0, "config get DEFAULT_GROUP/shop -o json"))
                .contains("a: 订\\r\\n", "\"yaml\"", "订单", "\"app\":\"shop\"", "\"tags\":\"x,y\"");
        assertThat(store(0, "config get dubbo/a.OrderService@1.0.0@@provider@app"))
                .startsWith("{}");
        assertThat(store(0, "config list DEFAULT_GROUP -o json")).contains("\"secret\":true");

        nacos.put("DEFAULT_GROUP/cipher-aes-db.yaml", "pin: 1", "md5", "another");
        nacos.put("g/1", "value", "desc", "new");
        nacos.delete(DUBBO);
        assertThat(migrate(0, options)).contains("0 created, 2 updated, 1 deleted", "same 105 entries");
        assertThat(nacos.requests())
                .allMatch(request -> request.startsWith("GET ") || request.endsWith("/login"))
                .noneMatch(request -> request.contains("s3cret") || request.contains("token"));
    }

    @Test
    void anotherClientsEntriesAreKept() {
        fill(3);
        store(0, "config publish g/0 local");
        store(0, "config publish g/own local");
        assertThat(migrate(5, "")).contains("another client has changed the data in Store at g/0: other content");
        store(1, "config get g/1");

        store(0, "config publish g/0 value");
        assertThat(migrate(0, ""))
                .contains("like copies: g/0.", "same 3 entries", "1 created in Store by another client");

        store(0, "config publish g/1 local");
        store(0, "config delete g/2");
        IntStream.range(0, 3).forEach(i -> nacos.put("g/" + i, "newer"));
        assertThat(migrate(5, " --allow-deletions --allow-other-source"))
                .contains("g/1: other content", "g/2: deleted");
        assertThat(migrate(0, " --allow-incomplete")).contains("same 1 entry", "2 changed in Store");
        assertThat(store(0, "config get g/0")).startsWith("newer");
        assertThat(store(0, "config get g/1")).startsWith("local");
        store(1, "config get g/2");
    }

    @Test
    void aWriteInStoreDuringTheCopyIsKept() {
        fill(1);
        migrate(0, "");
        nacos.put("g/0", "newer");
        nacos.beforeRequest(request -> {
            if (request.contains("show=all")) {
                store(0, "config publish g/0 local");
            }
        });
        assertThat(migrate(5, "")).contains("during the migration");
        assertThat(store(0, "config get g/0")).startsWith("local");
    }

    @Test
    void anEntryThatBecomesEmptyIsCopied() {
        nacos.put("g/rules", "[1]", "type", "json");
        migrate(0, "");
        nacos.put("g/rules", "[]", "type", "json");

        migrate(0, "");

        assertThat(store(0, "config get g/rules")).startsWith("[]");
    }

    @Test
    void whatCannotBeCopiedNeedsConsent() {
        fill(2);
        nacos.setBeta("g/1", true);
        nacos.put("g/large", "x".repeat(1 << 20));
        nacos.put("g/cipher-kms-db", "ciphertext", "encryptedDataKey", "key");
        nacos.put("g/tagged", "value", "configTags", "x".repeat(300));
        assertThat(migrate(5, ""))
                .contains(
                        "g/1: it has a beta",
                        "g/large: its 1048576",
                        "kms-db: Nacos returns it encrypted",
                        "g/tagged: ");
        store(1, "config get g/0");
        assertThat(migrate(0, " --allow-incomplete")).contains("same 1 entry", "4 cannot be copied");
    }

    @Test
    void aSourceThatLooksEmptyOrPartialDeletesNothing() {
        fill(8);
        migrate(0, "");
        nacos.unlist("g/7");
        assertThat(migrate(0, "")).contains("same 8 entries");
        assertThat(migrate(5, " --source-namespace typo")).contains("has no data any more");

        nacos.lose("g/0");
        assertThat(migrate(5, " --allow-deletions")).contains("it lacks g/0, and its history shows no deletion");
        IntStream.range(0, 3).forEach(i -> nacos.delete("g/" + i));
        assertThat(migrate(0, "")).contains("3 deleted");
        IntStream.range(3, 5).forEach(i -> nacos.delete("g/" + i));
        assertThat(migrate(5, " --allow-other-source")).contains("shrunk from 8 to 3");
        nacos.delete("g/5");
        assertThat(migrate(5, "")).contains("no longer has 3 of the 5");
        assertThat(migrate(0, " --allow-deletions")).contains("3 deleted", "same 2 entries");
    }

    @Test
    void aListWhosePagesShiftIsReadAgain() {
        fill(102);
        AtomicBoolean shifted = new AtomicBoolean();
        nacos.beforeRequest(request -> {
            if (request.contains("pageNo=2") && !shifted.getAndSet(true)) {
                nacos.delete("g/0");
            }
        });
        assertThat(migrate(8, " --dry-run --prefix g/10")).contains("3 missing in Store", "g/100");
    }

    @Test
    void aRestoredRebuiltOrForeignSourceIsRefused() {
        fill(2);
        migrate(0, "");
        nacos.put("g/0", "old", "modifyTime", 1);
        assertThat(migrate(5, "")).contains("g/0 is older than its copy");
        IntStream.range(0, 2).forEach(i -> nacos.lose("g/" + i));
        fill(2);
        assertThat(migrate(5, "")).contains("2 entries were created anew");

        try (MockNacos _ = nacos) {
            nacos = new MockNacos(3, namespace);
        }
        IntStream.range(0, 4).forEach(i -> nacos.put("g/" + i % 2, "foreign"));
        assertThat(migrate(5, "")).contains("no entry shows that this is the same cluster");
        assertThat(store(0, "config get g/0")).startsWith("value");
        migrate(0, " --allow-other-source");
        assertThat(migrate(0, "")).contains("no differences");
    }

    @Test
    void onlyTheOptionChoosesAnotherNamespaceThanThatOfTheClients() {
        fill(1);
        StoreCommand command = cluster.command(cluster.directory());
        String line = "STORE_NAMESPACE=production bin/store migrate from nacos " + nacos.address()
                + " --source-credential login --source-namespace ";
        assertThat(command.shell(line + namespace).output()).contains("into the namespace " + namespace, "verified");
        assertThat(command.shell(line + "Dev_1").output()).contains("--namespace is missing");
    }

    @Test
    void aPasswordStaysSecret() {
        MigrateCommand anonymous = new MigrateCommand(cluster, "nacos", nacos.address());
        assertThat(anonymous.run(7, "--source-credential wrong")).doesNotContain("mistyped");
        anonymous.run(7, "");
        assertThat(new MigrateCommand(cluster, "nacos", "http://nacos:mistyped@" + nacos.address()).run(2, ""))
                .doesNotContain("mistyped");
        assertThat(migrate(1, "")).contains("no data to copy");
    }

    @Test
    void changesAreFollowedThroughAnOutageButAClearingIsNot() {
        replaceNacos(3, namespace);
        fill(6);
        StoreCommand command = cluster.command(cluster.directory());
        File output = command.newOutput();
        Process following = command.start(output, source().arguments(options(" --follow")));
        try {
            await(following, output, "6 created");
            // The entry changes between a list and its read, and then back.
            nacos.beforeRequest(request -> {
                if (request.contains("config?dataId=0")) {
                    nacos.put("g/0", "brief");
                } else if (request.contains("beta?dataId=0")) {
                    nacos.put("g/0", "listed");
                    nacos.beforeRequest(_ -> {});
                }
            });
            nacos.put("g/0", "listed");
            Await.until(
                    Await.TIMEOUT,
                    "the last content",
                    () -> !following.isAlive() || store(0, "config get g/0").startsWith("listed"));
            nacos.failWith(404);
            await(following, output, "retrying");
            nacos.expireTokens();
            nacos.put("g/0", "newer");
            nacos.delete("g/1");
            nacos.failWith(0);
            await(following, output, "0 created, 1 updated, 1 deleted");
            nacos.delete("g/2");
            await(following, output, "deletions wait for the final run");
            assertThat(store(0, "config get g/2")).startsWith("value");
            IntStream.range(3, 6).forEach(i -> nacos.delete("g/" + i));
            await(following, output, "--allow-deletions.");
            assertThat(following.onExit().join().exitValue()).isEqualTo(5);
        } finally {
            following.destroyForcibly();
        }
    }

    static void await(Process process, File output, String text) {
        Await.until(
                Await.TIMEOUT,
                text,
                () -> !process.isAlive() || contentOf(output).contains(text));
        assertThat(contentOf(output)).contains(text);
    }

    private void fill(int count) {
        IntStream.range(0, count).forEach(i -> nacos.put("g/" + i, "value"));
    }

    private MigrateCommand source() {
        return new MigrateCommand(cluster, "nacos", nacos.address());
    }

    private String options(String more) {
        return "--source-credential login -n " + namespace + more;
    }

    private String migrate(int exitCode, String more) {
        return source().run(exitCode, options(more));
    }

    private String store(int exitCode, String command) {
        StoreCommand.Result result =
                cluster.command(cluster.directory()).run((command + " -n " + namespace).split(" ", -1));
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }
}
