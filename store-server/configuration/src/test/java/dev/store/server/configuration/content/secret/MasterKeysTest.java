package dev.store.server.configuration.content.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.files.MasterKeyFile;
import dev.store.api.v1.ConfigChange;
import dev.store.api.v1.ConfigChangeKind;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigRotateKeyRequest;
import dev.store.api.v1.ConfigRotateKeyResponse;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.StatusRequest;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the life of master keys in a cluster whose members each have their own key file. */
class MasterKeysTest {
    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init")
    private TestCluster cluster;

    @Test
    void keysAreRotatedAndReplacedWhileTheClusterServes() throws Exception {
        String old = newKey();
        String next = newKey();
        String wrong = newKey();
        give(0, old);
        give(1, old);
        give(2, wrong);
        Map<String, String> settings = Map.of(
                "secrets.key-file",
                directory.resolve(TestCluster.NODE_NAME + ".key").toString());
        try (TestCluster started = TestCluster.start(directory.resolve("data"), 3, settings)) {
            cluster = started;
            TestCluster.await("the first secret", () -> fails(() -> publish(2, "first", true), "is missing on n1, n2"));
            TestCluster.awaitServed("the first secret", () -> publish(0, "first", true));
            aMemberWithAWrongKeySaysSoAndClientsUseAnother();

            give(0, next + old);
            assertThatThrownBy(() -> rotate(0)).hasMessageContaining("is missing on n2, n3");
            give(1, next + old);
            give(2, next + old);
            assertThat(rotate(0).getWarningsList()).isEmpty();
            publish(1, "second", true);
            for (int i = 0; i < 3; i++) {
                give(i, next);
            }
            // A rotation makes every member read its file.
            assertThat(rotate(1).getWarningsList()).singleElement().asString().contains("already in use");
            for (int i = 0; i < 3; i++) {
                awaitContent(i, "first");
                awaitContent(i, "second");
            }

            aLostKeyIsReplacedAndStillWorksIfItIsFound(next, wrong);
        }
    }

    private void aMemberWithAWrongKeySaysSoAndClientsUseAnother() throws InterruptedException {
        TestCluster.await(
                "the warning",
                () -> cluster.node(2)
                        .maintenance()
                        .status(StatusRequest.getDefaultInstance())
                        .toString()
                        .contains("cannot serve secret entries"));
        assertThatThrownBy(() -> content(2, "first")).hasMessageContaining("has other master keys");
        assertThatThrownBy(() -> publish(2, "other", true)).hasMessageContaining("has other master keys");
        publish(2, "plain", false);
        assertThat(content(2, "plain")).isEqualTo("plain");
        String endpoints = List.of(2, 0, 1).stream()
                .map(index -> cluster.node(index).clientEndpoint())
                .collect(Collectors.joining(","));
        // A client picks its first member at random.
        for (int i = 0; i < 6; i++) {
            try (StoreClient client = StoreClient.builder()
                            .endpoints(endpoints)
                            .timeout(Duration.ofSeconds(30))
                            .build();
                    LiveConfig config =
                            client.config().follow().entry("g/first").open(Duration.ofSeconds(30))) {
                assertThat(config.version("g/first").orElseThrow().text()).isEqualTo("first");
                assertThat(client.config().get("g/first").join().text()).isEqualTo("first");
            }
        }
    }

    private void aLostKeyIsReplacedAndStillWorksIfItIsFound(String lost, String replacement) throws Exception {
        publish(0, "second", true, true);
        for (int i = 0; i < 3; i++) {
            give(i, replacement);
        }
        assertThat(rotate(0).getWarningsList()).singleElement().asString().contains("older secrets cannot be read");
        publish(0, "second", true);
        awaitContent(1, "second");
        aResumingSubscriberSkipsTheVersionThatIsLost();
        assertThatThrownBy(() -> content(0, "first"))
                .hasMessageContaining("g/first: this version needs an earlier master key");

        give(0, replacement + lost);
        assertThat(rotate(0).getWarningsList()).isEmpty();
        awaitContent(2, "first");
    }

    private void aResumingSubscriberSkipsTheVersionThatIsLost() throws Exception {
        ConfigKey key = ConfigKey.newBuilder().setGroup("g").setName("second").build();
        var call = ConfigGrpc.newBlockingV2Stub(cluster.node(1).channel())
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .subscribe();
        call.write(ConfigSubscribeRequest.newBuilder()
                .setStart(ConfigSubscription.newBuilder()
                        .addEntries(key)
                        .addKnown(ConfigKnown.newBuilder().setKey(key).setVersion(1)))
                .build());
        ConfigChange change = call.read().getChanges(0);
        assertThat(change.getKind()).isEqualTo(ConfigChangeKind.CONFIG_CHANGE_KIND_GAP);
        assertThat(change.getEntry().getVersion()).isEqualTo(3);
        call.halfClose();
    }

    private static boolean fails(Runnable call, String message) {
        try {
            call.run();
            return false;
        } catch (RuntimeException e) {
            return String.valueOf(e.getMessage()).contains(message);
        }
    }

    private String newKey() throws IOException {
        Path file = Files.createTempDirectory(directory, "key").resolve("key");
        var _ = MasterKeyFile.add(file);
        return Files.readString(file);
    }

    private void give(int node, String keys) throws IOException {
        Files.move(
                Files.writeString(directory.resolve("part"), keys),
                directory.resolve("n" + (node + 1) + ".key"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private ConfigGrpc.ConfigBlockingStub config(int node) {
        return ConfigGrpc.newBlockingStub(cluster.node(node).channel());
    }

    private ConfigRotateKeyResponse rotate(int node) {
        return config(node).rotateKey(ConfigRotateKeyRequest.getDefaultInstance());
    }

    /** The content of an entry is its name. */
    private void publish(int node, String name, boolean secret) {
        publish(node, name, secret, false);
    }

    private void publish(int node, String name, boolean secret, boolean force) {
        var _ = config(node)
                .publish(ConfigPublishRequest.newBuilder()
                        .setForce(force)
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(ConfigKey.newBuilder().setGroup("g").setName(name))
                                .setContent(ByteString.copyFromUtf8(name))
                                .setSecret(secret))
                        .build());
    }

    private String content(int node, String name) {
        return config(node)
                .get(ConfigGetRequest.newBuilder()
                        .setKey(ConfigKey.newBuilder().setGroup("g").setName(name))
                        .build())
                .getEntry()
                .getContent()
                .toStringUtf8();
    }

    private void awaitContent(int node, String name) {
        TestCluster.awaitServed(name, () -> assertThat(content(node, name)).isEqualTo(name));
    }
}
