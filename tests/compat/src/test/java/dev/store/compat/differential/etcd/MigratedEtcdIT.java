package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.Requests.delete;
import static dev.store.compat.differential.etcd.Requests.getAll;
import static dev.store.compat.differential.etcd.Requests.grant;
import static dev.store.compat.differential.etcd.Requests.op;
import static dev.store.compat.differential.etcd.Requests.put;
import static dev.store.compat.differential.etcd.Requests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.store.compat.differential.FuzzSettings;
import dev.store.compat.migration.MigrateCommand;
import dev.store.harness.Cluster;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Migrates the result of random writes from a real etcd, and then requires equal responses to the same further requests. */
@Timeout(900)
class MigratedEtcdIT {
    private static final List<Long> LEASES = List.of(11L, 12L, 13L);
    private static final List<String> LEASED_KEYS = List.of("z", "d", "a");

    private final RandomEtcdRequests random = new RandomEtcdRequests(new Random(FuzzSettings.seed()));

    @Test
    void theCopyContinuesLikeTheSource() {
        try (Cluster cluster = Cluster.start(1, Map.of());
                RealEtcd etcd = RealEtcd.start(cluster.directory());
                EtcdConnection store = new EtcdConnection(cluster.endpoints());
                KeyComparison servers = new KeyComparison(etcd.connection(), store)) {
            LEASES.forEach(
                    id -> KeyCalls.send(servers.real(), grant(id, id * 86_400).build()));
            // No random request deletes this key. If all keys were created anew, the source would count as rebuilt.
            KeyCalls.send(servers.real(), put("0", "kept").build());
            // The second run updates the copy of the first.
            for (int run = 0; run < 2; run++) {
                fill(servers.real());
                new MigrateCommand(cluster, "etcd", etcd.endpoint()).verified("");
                servers.same(
                        "the keys",
                        server -> server.kv().range(getAll().build()).getKvsList());
                assertThat(KeyComparison.revision(store)).isGreaterThanOrEqualTo(servers.revision());
            }
            random.revision(servers.revision());
            alignRevisions(servers);

            for (int i = 0; i < 200; i++) {
                servers.same(comparable(random.range()));
            }
            compareLeases(servers);
            compareAndSwapEachKey(servers);
            for (int i = 0; i < FuzzSettings.count(200, 2_000) && servers.same(getAll()); i++) {
                servers.same(write());
                random.revision(servers.revision());
            }
        }
    }

    /** Ends with puts, so that most keys exist and each lease has one. */
    private void fill(EtcdConnection source) {
        for (int i = 0; i < 300; i++) {
            random.revision(KeyComparison.revision(source));
            Message request = (i < 250 ? write() : random.put()).build();
            var _ = CallResult.of(() -> KeyCalls.send(source, request));
        }
        for (int i = 0; i < LEASES.size(); i++) {
            KeyCalls.send(
                    source,
                    put(LEASED_KEYS.get(i), "leased").setLease(LEASES.get(i)).build());
        }
    }

    private Message.Builder write() {
        return random.chance(50) ? random.put() : random.chance(20) ? random.delete() : comparable(random.txn());
    }

    /** A migration does not copy the history, and the leases in a range of only keys are a listed difference. */
    private static RangeRequest.Builder comparable(RangeRequest.Builder range) {
        return range.clearRevision().clearKeysOnly();
    }

    private static TxnRequest.Builder comparable(TxnRequest.Builder txn) {
        Stream.concat(txn.getSuccessBuilderList().stream(), txn.getFailureBuilderList().stream())
                .forEach(op -> {
                    if (op.hasRequestRange()) {
                        comparable(op.getRequestRangeBuilder());
                    } else if (op.hasRequestTxn()) {
                        comparable(op.getRequestTxnBuilder());
                    }
                });
        return txn;
    }

    /** Store continues above the source. Once the source has caught up, all later revisions must be equal. */
    private static void alignRevisions(KeyComparison servers) {
        servers.prepare(put("padding", ""));
        while (servers.revision() < KeyComparison.revision(servers.store())) {
            KeyCalls.send(servers.real(), put("padding", "").build());
        }
        servers.same(delete("padding"));
    }

    private static void compareLeases(KeyComparison servers) {
        for (long id : LEASES) {
            LeaseTimeToLiveRequest.Builder request =
                    LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true);
            servers.same(request);
            long copied =
                    servers.store().leases().leaseTimeToLive(request.build()).getTTL();
            long original =
                    servers.real().leases().leaseTimeToLive(request.build()).getTTL();
            assertThat(copied).as("remaining seconds").isBetween(original - 1, original + 120);
            servers.same(LeaseKeepAliveRequest.newBuilder().setID(id));
        }
        servers.same(LeaseRevokeRequest.newBuilder().setID(LEASES.get(0)));
    }

    private static void compareAndSwapEachKey(KeyComparison servers) {
        for (KeyValue known : servers.real().kv().range(getAll().build()).getKvsList()) {
            TxnRequest.Builder swap = txn(op(
                            put(known.getKey().toStringUtf8(), "swapped").setPrevKv(true)))
                    .addCompare(Compare.newBuilder()
                            .setKey(known.getKey())
                            .setTarget(Compare.CompareTarget.MOD)
                            .setModRevision(known.getModRevision()));
            // The repetition is stale.
            servers.same(swap);
            servers.same(swap);
        }
    }
}
