package dev.store.server.etcd.kv;

import static dev.store.server.etcd.EtcdStubs.bytes;
import static dev.store.server.etcd.EtcdStubs.deleteOf;
import static dev.store.server.etcd.EtcdStubs.op;
import static dev.store.server.etcd.EtcdStubs.putOf;
import static dev.store.server.etcd.EtcdStubs.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.server.etcd.EtcdStubs;
import dev.store.server.etcd.EtcdWatchCall;
import dev.store.server.etcd.v3.CampaignRequest;
import dev.store.server.etcd.v3.Event;
import dev.store.server.etcd.v3.LeaderRequest;
import dev.store.server.etcd.v3.LeaseGrantRequest;
import dev.store.server.etcd.v3.LeaseRevokeRequest;
import dev.store.server.etcd.v3.TxnRequest;
import dev.store.server.etcd.v3.WatchCreateRequest;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests values whose size is between Store's own limit and etcd's request limit, written through a follower. */
@Tag("slow")
class LargeValueTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.of(3);

    private static final String VALUE = "v".repeat(Limits.REQUEST_BYTES - 64);

    private TestCluster.Node follower;
    private EtcdStubs etcd;

    @BeforeEach
    void connect() {
        follower = SHARED.get().follower();
        etcd = new EtcdStubs(follower.channel());
    }

    @AfterEach
    void deleteKeys() {
        etcd.kv().deleteRange(deleteOf("large/", "large0").build());
    }

    @Test
    void aValueNearTheRequestLimitIsStoredComparedAndWatched() throws Exception {
        etcd.put("large/a", VALUE);
        try (EtcdWatchCall watch = new EtcdWatchCall(etcd)) {
            watch.create(
                    WatchCreateRequest.newBuilder().setKey(bytes("large/a")).setPrevKv(true));
            etcd.kv()
                    .txn(TxnRequest.newBuilder()
                            .addSuccess(op(putOf("large/a", VALUE)))
                            .build());

            Event event = watch.nextEvent();
            assertThat(event.getKv().getValue().size()).isEqualTo(VALUE.length());
            assertThat(event.getPrevKv().getValue().size()).isEqualTo(VALUE.length());
        }
        TxnRequest compare = TxnRequest.newBuilder()
                .addCompare(EtcdStubs.valueIs("large/a", VALUE))
                .build();
        assertThat(etcd.kv().txn(compare).getSucceeded()).isTrue();
    }

    @Test
    void theJsonGatewayWritesSuchAValueAndStoresClientReadsIt() throws Exception {
        String body = "{\"key\":\"" + base64("large/json") + "\",\"value\":\"" + base64(VALUE) + "\"}";
        HttpResponse<String> put = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create("http://" + follower.clientEndpoint() + "/v3/kv/put"))
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());

        assertThat(put.statusCode()).as(put.body()).isEqualTo(200);
        try (StoreClient client = follower.connect()) {
            assertThat(client.kv()
                            .get("large/json")
                            .join()
                            .entry()
                            .orElseThrow()
                            .value()
                            .size())
                    .isEqualTo(VALUE.length());
        }
    }

    @Test
    void theLeaderOfAnElectionCanHaveSuchAValue() {
        long lease = etcd.leases()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();

        etcd.elections()
                .campaign(CampaignRequest.newBuilder()
                        .setName(bytes("large"))
                        .setLease(lease)
                        .setValue(bytes(VALUE))
                        .build());

        LeaderRequest leaderRequest =
                LeaderRequest.newBuilder().setName(bytes("large")).build();
        assertThat(etcd.elections().leader(leaderRequest).getKv().getValue().size())
                .isEqualTo(VALUE.length());
        etcd.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    @Test
    void aFollowerRelaysALargeResultOfAWrite() {
        for (int i = 0; i < 7; i++) {
            etcd.put("large/" + i, VALUE);
        }

        assertThat(etcd.kv()
                        .deleteRange(
                                deleteOf("large/", "large0").setPrevKv(true).build())
                        .getPrevKvsCount())
                .isEqualTo(7);
        assertThat(etcd.kv().range(rangeOf("large/", "large0").build()).getCount())
                .isZero();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
