package dev.store.server.mesh.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigType;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.testing.HeapUse;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** Tests that the memory estimate of traffic policies is close to their real heap usage. */
@Tag("full")
@Isolated("measures the heap")
class PolicyMemoryTest {
    private static final int POLICIES = 1_500;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final PolicyView view = new PolicyView(
            new PolicyParser((group, name, type, content) -> JSON.readTree(content.toByteArray())), (_, _, _) -> {});

    private static KeyRecord row(ByteString value) {
        return new KeyRecord(value, 1, 1, 1, 0, 1, 1, "", 0);
    }

    private static String policy(int service, int routes) {
        return IntStream.range(0, routes)
                .mapToObj(i -> """
                        {"name": "route-%1$d", "match": {"path-prefix": "/api/%1$d", "headers": {"team": "t%1$d"}},
                         "targets": [{"service": "old-%2$d", "weight": 95}, {"service": "new-%2$d", "weight": 5}], "timeout": "2s",
                         "retry": {"attempts": 3, "on": ["unavailable"]}}
                        """.formatted(i, service))
                .collect(Collectors.joining(
                        ",",
                        "{\"balancing\": \"random\", \"subsets\": {\"v1\": {\"version\": 1}}, \"routes\": [",
                        "]}"));
    }

    private void load(int routes) {
        view.loading();
        for (int i = 0; i < POLICIES; i++) {
            view.load(
                    "default",
                    RecordKind.CONFIG,
                    RecordKey.of(RecordKind.CONFIG, PolicyParser.GROUP, "service-" + i),
                    row(ConfigRecord.newBuilder().setNewestVersion(1).build().toByteString()));
        }
        for (int i = 0; i < POLICIES; i++) {
            ConfigVersionRecord version = ConfigVersionRecord.newBuilder()
                    .setType(ConfigType.CONFIG_TYPE_JSON)
                    .setContent(ByteString.copyFromUtf8(policy(i, routes)))
                    .build();
            view.load(
                    "default",
                    RecordKind.CONFIG_VERSION,
                    RecordKey.numbered(RecordKey.of(RecordKind.CONFIG_VERSION, PolicyParser.GROUP, "service-" + i), 1),
                    row(version.toByteString()));
        }
        view.loaded(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 10})
    void theEstimateIsNearWhatPoliciesTake(int routes) {
        load(routes);

        long estimate = view.memory().heldBytes();
        assertThat(view.count()).isEqualTo(POLICIES);
        long taken = HeapUse.freed(() -> load(routes), () -> {
            view.loading();
            view.loaded(2);
        });

        assertThat(estimate).isBetween(taken * 3 / 4, taken * 3 / 2);
    }
}
