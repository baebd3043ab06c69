package dev.store.server.authorization;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.internal.SecretEncoding;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDiffRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigPurgeRequest;
import dev.store.api.v1.ConfigReceiptsRequest;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Grant;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.SnapshotRequest;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/** Tests that the content of a secret entry reaches permitted callers, and nothing and nobody else. */
@Tag("slow")
class SecretEntriesTest {
    private static final String MARKER = "s3cr3t-marker";
    private static final String CONTENT = "password: " + MARKER + "\n";

    @TempDir
    static Path directory;

    private static AuditedNode node;
    private static ConfigGrpc.ConfigBlockingStub root;

    /** May read, write and manage all configuration, but may not reveal it. */
    private static ConfigGrpc.ConfigBlockingStub editor;

    @BeforeAll
    static void start() throws IOException {
        node = new AuditedNode(directory);
        Grant configuration = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                .addActions(AccessAction.ACCESS_ACTION_MANAGE)
                .build();
        node.permissions().role("manager", configuration).token("editor", "manager", "writer");
        root = ConfigGrpc.newBlockingStub(node.permissions().as("root"));
        editor = ConfigGrpc.newBlockingStub(node.permissions().as("editor"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static ConfigKey key(String entry) {
        return ConfigKey.newBuilder()
                .setGroup(entry.substring(0, entry.indexOf('/')))
                .setName(entry.substring(entry.indexOf('/') + 1))
                .build();
    }

    private static ConfigDraft draft(String entry, String content, boolean secret) {
        return ConfigDraft.newBuilder()
                .setKey(key(entry))
                .setType(ConfigType.CONFIG_TYPE_YAML)
                .setContent(ByteString.copyFromUtf8(content))
                .setSecret(secret)
                .build();
    }

    private static ConfigPublishResponse publish(
            ConfigGrpc.ConfigBlockingStub by, String entry, String content, boolean secret) {
        return by.publish(ConfigPublishRequest.newBuilder()
                .addDrafts(draft(entry, content, secret))
                .addAllAllow(secret ? List.of("lost-readers") : List.of())
                .build());
    }

    private static ConfigGetRequest.Builder get(String entry) {
        return ConfigGetRequest.newBuilder().setKey(key(entry));
    }

    private static String content(String entry) {
        return root.get(get(entry).build()).getEntry().getContent().toStringUtf8();
    }

    private static void startCanary(String entry, String content, boolean secret) {
        var _ = editor.startGray(ConfigStartGrayRequest.newBuilder()
                .setDraft(SecretEncoding.encode(draft(entry, content, secret)))
                .setRule(ConfigGrayRule.newBuilder().setPercent(100))
                .build());
    }

    private static BlockingClientCall<ConfigSubscribeRequest, ConfigSubscribeResponse> subscribe(
            String token, ConfigSubscription.Builder subscription) throws Exception {
        var call = ConfigGrpc.newBlockingV2Stub(node.permissions().as(token))
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .subscribe();
        call.write(ConfigSubscribeRequest.newBuilder().setStart(subscription).build());
        return call;
    }

    private static List<String> snapshot(BlockingClientCall<ConfigSubscribeRequest, ConfigSubscribeResponse> call)
            throws Exception {
        List<String> contents = new ArrayList<>();
        ConfigSubscribeResponse message;
        do {
            message = call.read();
            message.getChangesList()
                    .forEach(change ->
                            contents.add(change.getEntry().getContent().toStringUtf8()));
        } while (!message.getInStep());
        return contents;
    }

    private static HttpResponse<String> http(String token, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + node.node().clientEndpoint() + path))
                .header("Authorization", "Bearer " + TestAccessControl.secret(token))
                .timeout(Duration.ofSeconds(60))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString(ISO_8859_1));
    }

    private static boolean isMarked(String text) {
        byte[] hash = Sha256.newDigest().digest(CONTENT.getBytes(ISO_8859_1));
        return text.contains(MARKER) || text.contains(new String(hash, ISO_8859_1));
    }

    /** The generated requests name the entries own/own and theirs/theirs, with every flag that a method has. */
    private static ResponseCollector callEveryMethod(String token, boolean onlyGet) throws Exception {
        GeneratedRequests requests = new GeneratedRequests(List.of(1L), List.of(1L));
        ResponseCollector probes = new ResponseCollector();
        // Deletions come last, so that the other calls find the entries.
        ServedMethods.of(node.permissions().as("root")).stream()
                .filter(method -> !onlyGet || method.getFullMethodName().equals("store.v1.Config/Get"))
                // A rule would refuse the writes of the other calls and tests.
                .filter(method -> !method.getFullMethodName().equals("store.v1.Review/SetRule"))
                .sorted(Comparator.comparing(
                        method -> method.getFullMethodName().matches(".*/(Delete|Publish|StartGray)")))
                .forEach(method -> {
                    var type = ServedMethods.request(method);
                    boolean aboutEntries =
                            method.getFullMethodName().matches("store.v1.(Config|Review|Events|Subscriptions)/.*");
                    (aboutEntries ? requests.all(type) : requests.whole(type))
                            .forEach(request -> probes.call(node.permissions().as(token), method, request));
                });
        probes.awaitAll();
        return probes;
    }

    @Test
    void anAutomaticAbortIsAuditedWithoutTheSubscribersError() throws Exception {
        ConfigKey key = key("aborted/db");
        var _ = editor.startGray(ConfigStartGrayRequest.newBuilder()
                .setDraft(draft("aborted/db", CONTENT, true))
                .setRule(ConfigGrayRule.newBuilder().setPercent(100))
                .setAutoAbort(1)
                .addRejectionsFrom("token:root")
                .build());
        var call = subscribe(
                "root",
                ConfigSubscription.newBuilder()
                        .addEntries(key)
                        .setInstance(ConfigInstance.newBuilder().setId("app-1")));
        snapshot(call);

        call.write(ConfigSubscribeRequest.newBuilder()
                .setAck(ConfigAck.newBuilder().setKey(key).setVersion(1).setFailure("bad " + MARKER))
                .build());
        call.halfClose();

        TestCluster.await("the audit line of the abort", () -> node.text().contains("system:canary"));
        assertThat(node.newLines().toString())
                .contains("\"rejected_by\":[\"app-1\"]")
                .doesNotContain(MARKER);
        assertThat(root.history(ConfigHistoryRequest.newBuilder().setKey(key).build())
                        .toString())
                .contains("rejected by app-1")
                .doesNotContain(MARKER);
    }

    @Test
    void aMarkedSecretIsInNoFileBackupMetricOrUnpermittedResponse(@TempDir Path backup) throws Exception {
        for (String entry : List.of("own/own", "theirs/theirs", "spring/shop.yaml")) {
            publish(root, entry, "old: " + MARKER, true);
            publish(root, entry, CONTENT, false);
        }
        startCanary("theirs/theirs", "canary: " + MARKER, false);
        publish(root, "spring/other.yaml", "plain-control: ${own/own:password}", false);
        try (ResponseCollector control = callEveryMethod("root", true)) {
            TestCluster.await(
                    "the marker in a permitted response",
                    () -> control.stream().anyMatch(probe -> isMarked(probe.received())));
        }
        for (String path : List.of("/spring/shop/default", "/spring/other/default", "/spring/other-default.yml")) {
            HttpResponse<String> permitted = http("root", path);
            assertThat(permitted.body()).contains(MARKER);
            assertThat(permitted.headers().firstValue("Cache-Control")).contains("no-store");
            assertThat(http("editor", path).statusCode()).isEqualTo(403);
        }

        try (ResponseCollector probes = callEveryMethod("editor", false)) {
            assertThat(probes.stream().filter(probe -> isMarked(probe.received())))
                    .isEmpty();
        }

        assertThat(http("root", "/metrics").body())
                .contains("store_config_entries")
                .doesNotContain(MARKER);
        var _ = node.newLines();
        for (Path place : List.of(directory, unpackBackup(backup))) {
            List<String> files = contents(place);
            assertThat(files.stream().anyMatch(text -> text.contains("plain-control")))
                    .isTrue();
            assertThat(files.stream().anyMatch(SecretEntriesTest::isMarked)).isFalse();
        }
    }

    private static Path unpackBackup(Path target) throws IOException {
        ByteString.Output zip = ByteString.newOutput();
        MaintenanceGrpc.newBlockingStub(node.permissions().as("root"))
                .snapshot(SnapshotRequest.getDefaultInstance())
                .forEachRemaining(chunk -> zip.write(
                        chunk.getData().toByteArray(), 0, chunk.getData().size()));
        try (ZipInputStream files = new ZipInputStream(zip.toByteString().newInput())) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                Files.copy(files, target.resolve(file.getName().replace('/', '-')));
            }
        }
        return target;
    }

    private static List<String> contents(Path root) throws IOException, RocksDBException {
        List<String> contents = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.add(file.toString().endsWith(".sst") ? values(file) : Files.readString(file, ISO_8859_1));
            }
        }
        return contents;
    }

    /** RocksDB's tables are compressed, which would hide the marker. */
    private static String values(Path table) throws RocksDBException {
        StringBuilder values = new StringBuilder();
        try (Options options = new Options();
                ReadOptions read = new ReadOptions();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(table.toString());
            try (SstFileReaderIterator rows = reader.newIterator(read)) {
                for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                    values.append(new String(rows.value(), ISO_8859_1));
                }
            }
        }
        return values.toString();
    }

    @Test
    void everyReadOfTheContentIsAudited() throws Exception {
        publish(root, "audited/db", CONTENT, true);
        publish(root, "audited/app", "url: ${audited/db:password}", false);
        var _ = node.newLines();

        ConfigDiffRequest.Builder diff = ConfigDiffRequest.newBuilder().setKey(key("audited/db"));
        assertThat(root.diff(diff.build()).getMasked()).isTrue();
        assertThat(root.get(get("audited/db").setMetadataOnly(true).build())
                        .getEntry()
                        .getMasked())
                .isTrue();
        assertThat(root.diff(diff.setReveal(true).build()).getUnified()).contains(MARKER);
        ConfigEntry resolved =
                root.get(get("audited/app").setResolve(true).build()).getEntry();
        assertThat(resolved.getSecret()).isTrue();
        assertThat(resolved.getContent().toStringUtf8()).isEqualTo("url: " + MARKER);
        assertThat(snapshot(subscribe("root", ConfigSubscription.newBuilder().addEntries(key("audited/db")))))
                .containsExactly(CONTENT);

        assertThat(node.newLines())
                .filteredOn(line -> line.at("/what/key/group").asString().equals("audited"))
                .extracting(line ->
                        line.get("event").asString() + " " + line.get("method").asString() + " "
                                + line.at("/what/key/name").asString() + " " + line.at("/what/version"))
                .containsExactly(
                        "reveal store.v1.Config/Diff db 1",
                        "reveal store.v1.Config/Get db 1",
                        "reveal store.v1.Config/Subscribe db 1");
    }

    @Test
    void aPurgeDoesNotUncoverThePlainVersionsOfASecretEntry() {
        String entry = "purged/db";
        long plain = publish(editor, entry, "a: 1", false).getHeader().getRevision();
        publish(editor, entry, "a: 1", true);
        editor.delete(ConfigDeleteRequest.newBuilder()
                .addDeletions(ConfigDeletion.newBuilder().setKey(key(entry)))
                .build());
        root.purge(ConfigPurgeRequest.newBuilder().setKey(key(entry)).build());
        publish(editor, entry, "a: 2", false);

        ConfigListRequest past = ConfigListRequest.newBuilder()
                .setGroup("purged")
                .setRevision(plain)
                .setWithContent(true)
                .build();
        assertThat(editor.list(past).getEntries(0).getContent()).isEmpty();
    }

    @Test
    void anEntryLosesItsPlainVersionsAndStaysSecretThroughEveryChange() {
        String entry = "sticky/db";
        long plain = publish(editor, entry, "a: 1", false).getHeader().getRevision();
        assertThatThrownBy(() -> startCanary(entry, "a: 2", true)).hasMessageContaining("publish it as a secret first");
        assertThat(publish(editor, entry, "a: 1", true).getWarningsList())
                .anyMatch(warning -> warning.contains("backups still hold them"));
        ConfigEntry past = editor.list(ConfigListRequest.newBuilder()
                        .setGroup("sticky")
                        .setRevision(plain)
                        .setWithContent(true)
                        .build())
                .getEntries(0);
        assertThat(past.getMasked()).isTrue();
        assertThat(past.getContent().concat(past.getChecksum())).isEmpty();
        ConfigEndGrayRequest end =
                ConfigEndGrayRequest.newBuilder().setKey(key(entry)).build();
        startCanary(entry, "a: 3", false);
        var _ = editor.abortGray(end);
        startCanary(entry, "a: 4", false);
        var _ = editor.promoteGray(end);
        assertThat(content(entry)).isEqualTo("a: 4");
        var deleted = editor.delete(ConfigDeleteRequest.newBuilder()
                .addDeletions(ConfigDeletion.newBuilder().setKey(key(entry)))
                .build());
        assertThat(publish(editor, entry, "", false).getOutcomes(0).getVersion())
                .isEqualTo(deleted.getOutcomes(0).getVersion() + 1);
        assertThat(content(entry)).isEmpty();
        var back = ConfigRollbackRequest.newBuilder().setKey(key(entry)).addAllow("rejected-version");
        var restored = editor.rollback(back.setToVersion(3).build());
        assertThat(restored.getOutcomes(0).getChanged()).isTrue();

        assertThat(content(entry)).isEqualTo("a: 3");
        assertThat(editor.history(ConfigHistoryRequest.newBuilder()
                                .setKey(key(entry))
                                .build())
                        .getVersionsList())
                .filteredOn(version -> !version.getDeleted())
                .allMatch(ConfigEntry::getMasked)
                .extracting(ConfigEntry::getVersion)
                .containsExactly(7L, 6L, 4L, 3L, 2L);
    }

    @Test
    void aCallerThatMayNotRevealCannotTestAGuess() {
        publish(root, "guess/db", CONTENT, true);
        ConfigSetSchemaRequest schema = ConfigSetSchemaRequest.newBuilder()
                .setGroup("guess")
                .setSchema(ByteString.copyFromUtf8("{\"properties\": {\"password\": {\"pattern\": \"^x\"}}}"))
                .setDryRun(true)
                .build();

        assertThat(publish(root, "guess/db", CONTENT, true).getOutcomes(0).getChanged())
                .isFalse();
        assertThat(publish(editor, "guess/db", CONTENT, true).getOutcomes(0).getChanged())
                .isTrue();
        assertThat(root.setSchema(schema).getViolationsList()).hasSize(1);
        assertThatThrownBy(() -> editor.setSchema(schema)).hasMessageContaining("not checked");
        assertThat(editor.setSchema(schema.toBuilder().addAllow("unchecked").build())
                        .getViolationsList())
                .isEmpty();
    }

    @Test
    void aPasswordThatLooksLikeAPlaceholderIsInsertedAsItIsAndNeverQuoted() {
        String password = "$${a}${" + MARKER + "/x}";
        publish(root, "literal/db", "password: '" + password + "'", true);
        publish(root, "literal/app", "a: \"${literal/db:password}\"", false);

        assertThat(root.get(get("literal/app").setResolve(true).build())
                        .getEntry()
                        .getContent()
                        .toStringUtf8())
                .contains(password);
        assertThatThrownBy(() -> root.get(get("literal/db").setResolve(true).build()))
                .hasMessageContaining("a placeholder in literal/db")
                .hasMessageNotContaining(MARKER);
    }

    @Test
    void errorsNameThePositionButNotTheContent() {
        assertThatThrownBy(() -> publish(root, "errors/db", "a: 1\nb: *" + MARKER, true))
                .hasMessageContaining("line 2")
                .hasMessageNotContaining(MARKER);
        assertThatThrownBy(() -> publish(root, "store.traffic/web", "{}", true))
                .hasMessageContaining("not a traffic policy");
    }

    @Test
    void aSubscriptionToTheGroupSkipsASecretAndOneThatNamesItIsDenied() throws Exception {
        publish(root, "follow/db", CONTENT, true);
        publish(root, "follow/app", "a: 1", false);

        assertThat(snapshot(subscribe("editor", ConfigSubscription.newBuilder().addGroups("follow"))))
                .containsExactly("a: 1");
        var named = subscribe("editor", ConfigSubscription.newBuilder().addEntries(key("follow/db")));
        assertThatThrownBy(named::read).hasMessageContaining("reveal of configuration \"follow/db\"");
    }

    @Test
    void aSubscriberThatMayNotRevealLosesAnEntryThatBecomesSecret() throws Exception {
        publish(root, "turn/db", "a: 1", false);
        var call = subscribe("editor", ConfigSubscription.newBuilder().addGroups("turn"));
        assertThat(snapshot(call)).containsExactly("a: 1");

        publish(root, "turn/db", CONTENT, true);

        assertThat(call.read().getChanges(0).getEntry())
                .isEqualTo(ConfigEntry.newBuilder()
                        .setKey(key("turn/db"))
                        .setDeleted(true)
                        .build());
        call.halfClose();
    }

    @Test
    void aResumingSubscriberGetsEveryVersionAndItsRejectionIsNotQuoted() throws Exception {
        for (int i = 1; i <= 3; i++) {
            publish(root, "resume/db", "a: " + i, true);
        }
        var call = subscribe(
                "root",
                ConfigSubscription.newBuilder()
                        .addEntries(key("resume/db"))
                        .setInstance(ConfigInstance.newBuilder().setId("i-1"))
                        .addKnown(ConfigKnown.newBuilder()
                                .setKey(key("resume/db"))
                                .setVersion(1)));
        assertThat(snapshot(call)).containsExactly("a: 2", "a: 3");

        call.write(ConfigSubscribeRequest.newBuilder()
                .setAck(ConfigAck.newBuilder()
                        .setKey(key("resume/db"))
                        .setVersion(3)
                        .setFailure("bad: " + MARKER))
                .build());

        ConfigReceiptsRequest receipts =
                ConfigReceiptsRequest.newBuilder().setKey(key("resume/db")).build();
        TestCluster.await(
                "the rejection",
                () -> !editor.receipts(receipts).getReceipts(0).getFailure().isEmpty());
        assertThat(editor.receipts(receipts).toString()).doesNotContain(MARKER);
    }
}
