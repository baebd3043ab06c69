package dev.store.server.regions;

import static dev.store.server.regions.Region.groups;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.RegionDescribeRequest;
import dev.store.api.v1.RegionExportRequest;
import dev.store.api.v1.RegionExportResponse;
import dev.store.api.v1.RegionsGrpc;
import io.grpc.stub.BlockingClientCall;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the rounds of an export that take several responses. */
@Tag("slow")
class ExportRoundsTest extends TwoRegions {
    /** Reads one round, and runs an action after its first response. */
    private List<ConfigEntry> round(Runnable meanwhile) throws Exception {
        RegionExportRequest request = RegionExportRequest.newBuilder()
                .setNamespace(us.namespace)
                .setRegion("us")
                .setSelection(groups("shared"))
                .setHistory(us.regions()
                        .describe(RegionDescribeRequest.getDefaultInstance())
                        .getHistory())
                .build();
        BlockingClientCall<RegionExportRequest, RegionExportResponse> call =
                RegionsGrpc.newBlockingV2Stub(us.channel()).export();
        List<ConfigEntry> entries = new ArrayList<>();
        try {
            for (boolean more = true; more; ) {
                call.write(request);
                RegionExportResponse response = call.read();
                more = response.getMore();
                if (entries.isEmpty()) {
                    assertThat(more).isTrue();
                    meanwhile.run();
                }
                entries.addAll(response.getEntriesList());
            }
            return entries;
        } finally {
            call.cancel("the round is over", null);
        }
    }

    @Test
    void aRoundHasTheVersionsOfItsStartAndPutsTargetsBeforeTheirUsers() throws Exception {
        us.publish("shared/z", "v: 1");
        us.publish("shared/m", "v: ${shared/z:v}");
        us.publish("shared/b", "v: ${shared/m:v}");
        us.publish("shared/a", "v: " + "x".repeat(600_000));
        us.config()
                .setRetention(ConfigSetRetentionRequest.newBuilder()
                        .setNamespace(us.namespace)
                        .setGroup("shared")
                        .setRetention(ConfigRetention.newBuilder().setMaxVersions(1))
                        .build());

        List<ConfigEntry> round = round(() -> us.publish("shared/z", "v: 2"));

        assertThat(round)
                .extracting(entry -> entry.getKey().getName() + entry.getVersion())
                .containsExactly("a1", "z1", "m1", "b1");
    }
}
