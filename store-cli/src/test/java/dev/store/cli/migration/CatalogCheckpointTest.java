package dev.store.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the stored form of the catalog's checkpoint, with the hashes of its entries. */
class CatalogCheckpointTest {
    /** The checkpoint of a run that was interrupted while it changed a service's port from 80 to 81. */
    private static final ByteString STORED =
            ByteString.fromHex("01086f6c643a3835303009010161070153f5ea744f8c76c702b63e3c6dacac798c0d0fe6201eecd672");

    @Test
    void anInterruptedRunOwnsTheOldAndTheNewStateAndNoOther() throws IOException {
        CatalogCheckpoint.Copy copy = CatalogCheckpoint.Copy.between(node(80), node(81));
        CatalogCheckpoint checkpoint = new CatalogCheckpoint("old:8500", 9, 1, new TreeMap<>(Map.of("a", copy)));

        assertThat(CatalogCheckpoint.parse(STORED)).isEqualTo(checkpoint);
        assertThat(checkpoint.serialize()).isEqualTo(STORED);
        assertThat(List.of(node(80), node(81))).allMatch(copy::matches);
        assertThat(List.of(node(82), CatalogNode.absent("a"))).noneMatch(copy::matches);
    }

    @Test
    void damageCausesOnlyTheDeclaredException() {
        Random random = new Random(Long.getLong("store.seed", 1));
        for (int i = 0; i < 2_000; i++) {
            byte[] damaged = Arrays.copyOf(STORED.toByteArray(), 1 + random.nextInt(2 * STORED.size()));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();

            Throwable thrown = catchThrowable(() -> CatalogCheckpoint.parse(ByteString.copyFrom(damaged)));

            assertThat(thrown == null || thrown instanceof IOException)
                    .as("%s for %s", thrown, Arrays.toString(damaged))
                    .isTrue();
        }
    }

    private static CatalogNode node(int port) {
        JsonObject service =
                entry("{Service: web, ID: web, Port: " + port + ", Tags: [], Proxy: {Expose: {}}, ModifyIndex: 8}");
        return new CatalogNode(
                "a",
                7,
                0,
                entry("{Node: a, Address: host, Meta: {k: ''}}"),
                new TreeMap<>(Map.of("web", service)),
                new TreeMap<>());
    }

    private static JsonObject entry(String json) {
        return CatalogEntries.normalize(JsonParser.parseString(json).getAsJsonObject());
    }
}
