package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.harness.Distribution;
import dev.store.harness.NodeClient;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Publishes and deletes 200,000 entry names on a member with a heap of 128 MiB and default settings. */
@Tag("long")
@Timeout(1_800)
class EntryTurnoverIT {
    private static final int NAMES = 200_000;
    private static final int BATCH = 50;

    private final int port = StoreCommand.freeBasePort();

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws IOException {
        store("cluster destroy --yes");
    }

    @Test
    void aSmallMemberSurvivesNamesThatComeAndGo() throws IOException {
        store("cluster start --nodes 1 --wait 5m --base-port " + port);
        store("namespace quota ci --keys " + 4 * BATCH);
        try (NodeClient client = new NodeClient("127.0.0.1:" + port)) {
            for (int first = 0; first < NAMES; first += BATCH) {
                publishAndDelete(client, first);
            }
        }

        store("cluster stop");
        store("cluster start --wait 5m");
        store("config rollback previews/e0 1 -n ci");
        assertThat(store("config get previews/e0 -n ci")).contains("content 0");
        assertThat(store("namespace delete ci --yes --timeout 1m"))
                .contains("deleted entries: " + (NAMES - 1), "namespace ci deleted");
    }

    private static void publishAndDelete(NodeClient client, int first) {
        ConfigPublishRequest.Builder publication =
                ConfigPublishRequest.newBuilder().setNamespace("ci");
        ConfigDeleteRequest.Builder deletion = ConfigDeleteRequest.newBuilder().setNamespace("ci");
        for (int i = first; i < first + BATCH; i++) {
            ConfigKey key =
                    ConfigKey.newBuilder().setGroup("previews").setName("e" + i).build();
            publication.addDraftsBuilder().setKey(key).setContent(ByteString.copyFromUtf8("content " + i));
            deletion.addDeletionsBuilder().setKey(key);
        }
        var config = ConfigGrpc.newBlockingStub(client.channel());
        assertThat(config.publish(publication.build()).getOutcomesCount()).isEqualTo(BATCH);
        assertThat(config.delete(deletion.build()).getOutcomesCount()).isEqualTo(BATCH);
    }

    private String store(String arguments) throws IOException {
        Map<String, String> environment = Map.of(
                "STORE_ENDPOINTS",
                "127.0.0.1:" + port,
                "STORE_LOCAL_DIR",
                directory + "/cluster",
                "STORE_SERVER_JVM_OPTS",
                "-Xmx128m -XX:+UseSerialGC");
        StoreCommand.Result result = new StoreCommand(
                        Distribution.find(), Files.createTempDirectory(directory, "command"), environment)
                .shell("cd .. && bin/store " + arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
