package dev.store.server.etcd;

import static dev.store.server.etcd.EtcdStubs.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.store.server.etcd.v3.AuthRoleGetRequest;
import dev.store.server.etcd.v3.AuthUserGetRequest;
import dev.store.server.etcd.v3.AuthUserListRequest;
import dev.store.server.etcd.v3.AuthenticateRequest;
import dev.store.server.etcd.v3.CampaignRequest;
import dev.store.server.etcd.v3.CampaignResponse;
import dev.store.server.etcd.v3.CompactionRequest;
import dev.store.server.etcd.v3.DeleteRangeRequest;
import dev.store.server.etcd.v3.Event;
import dev.store.server.etcd.v3.HashKVRequest;
import dev.store.server.etcd.v3.LeaderRequest;
import dev.store.server.etcd.v3.LeaseGrantRequest;
import dev.store.server.etcd.v3.LeaseLeasesRequest;
import dev.store.server.etcd.v3.LeaseLeasesResponse;
import dev.store.server.etcd.v3.LeaseRevokeRequest;
import dev.store.server.etcd.v3.LeaseStatus;
import dev.store.server.etcd.v3.LeaseTimeToLiveRequest;
import dev.store.server.etcd.v3.LeaseTimeToLiveResponse;
import dev.store.server.etcd.v3.LockRequest;
import dev.store.server.etcd.v3.LockResponse;
import dev.store.server.etcd.v3.ProclaimRequest;
import dev.store.server.etcd.v3.PutRequest;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.ResignRequest;
import dev.store.server.etcd.v3.UnlockRequest;
import dev.store.server.etcd.v3.WatchCreateRequest;
import dev.store.server.etcd.v3.WatchCreateRequest.FilterType;
import dev.store.server.etcd.v3.WatchResponse;
import dev.store.server.testing.Seeds;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same calls, drawn at random within the protocol, to a member of Store and to a real etcd: the answers must be the same.
 * {@code -Detcd.calls} says how many, {@code -Dstore.seed} which ones: the build makes the same calls each time, so that a
 * change is judged by what it changes; other calls are drawn by another seed.
 */
@Timeout(1_800)
@Tag("full")
@ExtendWith(Seeds.class)
class EtcdDifferenceTest {
    private static final int ENOUGH = 10;

    private final int calls = Integer.getInteger("etcd.calls", 1_000);
    private final long seed = Seeds.orElse(20_261_128);
    private final RandomRequests requests = new RandomRequests(new Random(seed));
    private final Map<String, Integer> made = new TreeMap<>();
    private final List<String> differences = new ArrayList<>();
    private String last = "";
    private int number;
    private long current;
    private long compacted;
    private @Nullable TestCluster cluster;
    private @Nullable EtcdProcess process;
    private EtcdStubs store;
    private EtcdStubs etcd;

    @TempDir
    Path folder;

    @BeforeEach
    void start() throws IOException {
        TestCluster one = TestCluster.start(folder, 1, Map.of());
        cluster = one;
        store = new EtcdStubs(one.node(0).channel());
        EtcdProcess peer = EtcdProcess.start(folder);
        process = peer;
        etcd = peer.stubs();
    }

    @AfterEach
    void stop() {
        if (process != null) {
            process.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void storeAnswersAsEtcdDoes() throws Exception {
        EtcdProcess peer = Objects.requireNonNull(process);
        awaitEtcd();
        while (number < calls && differences.size() < ENOUGH) {
            assertThat(peer.isAlive())
                    .as("etcd lives after call %d: %s%n%s", number, last, peer.logHead())
                    .isTrue();
            current = revision();
            requests.revision(current);
            step();
        }
        assertThat(differences).as("differences").isEmpty();
        System.out.println("compared with etcd: calls=" + number + " seed=" + seed + " " + made);
    }

    private void awaitEtcd() {
        assertThat(etcd.kv()
                        .withWaitForReady()
                        .withDeadlineAfter(Duration.ofSeconds(30))
                        .range(EtcdStubs.rangeOf("a").build())
                        .getHeader()
                        .getRevision())
                .isEqualTo(1);
    }

    private long revision() {
        RangeRequest any = EtcdStubs.rangeOf("a").setSerializable(true).build();
        long present = etcd.kv().range(any).getHeader().getRevision();
        assertThat(store.kv().range(any).getHeader().getRevision())
                .as("revision after call %d (repeat with -Dstore.seed=%d); before: %s", number, seed, differences)
                .isEqualTo(present);
        return present;
    }

    private void step() throws Exception {
        int choice = requests.number(100);
        if (choice < 24) {
            PutRequest put = requests.put().build();
            same("put", put, stubs -> stubs.kv().put(put));
        } else if (choice < 48) {
            RangeRequest range = requests.range().build();
            same("range", range, stubs -> stubs.kv().range(range));
        } else if (choice < 56) {
            DeleteRangeRequest delete = requests.delete().build();
            same("delete", delete, stubs -> stubs.kv().deleteRange(delete));
        } else if (choice < 76) {
            var txn = requests.txn().build();
            same("txn", txn, stubs -> stubs.kv().txn(txn));
        } else if (choice < 78) {
            var compact = CompactionRequest.newBuilder()
                    .setRevision(requests.someRevision())
                    .setPhysical(requests.chance(50))
                    .build();
            if (compact.getRevision() <= current) {
                compacted = Math.max(compacted, compact.getRevision());
            }
            same("compact", compact, stubs -> stubs.kv().compact(compact));
        } else if (choice < 90) {
            lease();
        } else if (choice < 95) {
            watch();
        } else if (choice < 97) {
            lock();
        } else if (choice < 99) {
            election();
        } else {
            other();
        }
    }

    private void lease() {
        long id = requests.lease();
        switch (requests.number(5)) {
            case 0, 1 -> {
                // One id in eleven is never granted.
                var grant = LeaseGrantRequest.newBuilder()
                        .setID(id == 4711 ? 11 : id)
                        .setTTL(requests.chance(5) ? 9_000_000_001L : 3_600 + requests.number(100))
                        .build();
                same("grant", grant, stubs -> stubs.leases().leaseGrant(grant));
            }
            case 2 -> {
                var revoke = LeaseRevokeRequest.newBuilder().setID(id).build();
                same("revoke", revoke, stubs -> stubs.leases().leaseRevoke(revoke));
            }
            case 3 -> {
                var ask = LeaseTimeToLiveRequest.newBuilder()
                        .setID(id)
                        .setKeys(requests.chance(70))
                        .build();
                same("timeToLive", ask, stubs -> sorted(stubs.leases().leaseTimeToLive(ask)));
            }
            default -> {
                var ask = LeaseLeasesRequest.getDefaultInstance();
                same("leases", ask, stubs -> sorted(stubs.leases().leaseLeases(ask)));
            }
        }
    }

    private static LeaseTimeToLiveResponse sorted(LeaseTimeToLiveResponse answer) {
        LeaseTimeToLiveResponse.Builder sorted = answer.toBuilder()
                .clearKeys()
                .addAllKeys(answer.getKeysList().stream()
                        .sorted(com.google.protobuf.ByteString.unsignedLexicographicalComparator())
                        .toList());
        // Seconds have passed since the grant, not the same ones on both.
        return answer.getTTL() > 3_000 ? sorted.setTTL(3_000).build() : sorted.build();
    }

    private static LeaseLeasesResponse sorted(LeaseLeasesResponse answer) {
        return answer.toBuilder()
                .clearLeases()
                .addAllLeases(answer.getLeasesList().stream()
                        .sorted(Comparator.comparingLong(LeaseStatus::getID))
                        .toList())
                .build();
    }

    private void watch() throws Exception {
        WatchCreateRequest create = requests.watch().build();
        String ofEtcd;
        String ofStore;
        try (EtcdWatchCall inEtcd = new EtcdWatchCall(etcd);
                EtcdWatchCall inStore = new EtcdWatchCall(store)) {
            WatchResponse createdInEtcd = inEtcd.create(create.toBuilder());
            WatchResponse createdInStore = inStore.create(create.toBuilder());
            // Whatever is filtered, the last thing to be seen is now one of these two.
            long put = both(stubs -> stubs.put(create.getKey().toStringUtf8(), "the end"));
            both(stubs -> stubs.kv()
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(create.getKey())
                            .build())
                    .getHeader()
                    .getRevision());
            long last = create.getFiltersList().contains(FilterType.NODELETE) ? put : put + 1;
            ofEtcd = seen(inEtcd, createdInEtcd, last);
            ofStore = seen(inStore, createdInStore, last);
        }
        count("watch");
        compare("watch", create, ofEtcd, ofStore);
    }

    private long both(Function<EtcdStubs, Long> call) {
        long revision = call.apply(etcd);
        assertThat(call.apply(store)).as("seed " + seed + ", call " + number).isEqualTo(revision);
        return revision;
    }

    /** What a watch has told: how it was created, then either why it ended or its events up to the last. */
    private String seen(EtcdWatchCall call, WatchResponse created, long last) throws InterruptedException {
        StringBuilder seen = new StringBuilder(NormalForm.normalised(created).toString());
        if (created.getCanceled()) {
            return seen.toString();
        }
        List<Event> events = new ArrayList<>();
        while (events.isEmpty() || events.get(events.size() - 1).getKv().getModRevision() < last) {
            WatchResponse response = call.next();
            if (response.getCanceled()) {
                return seen.append("canceled, compact_revision: " + response.getCompactRevision())
                        .toString();
            }
            response.getEventsList().stream().map(this::comparable).forEach(events::add);
        }
        return seen.append(events.stream().map(Event::toString).collect(Collectors.joining("\n")))
                .toString();
    }

    /** Of an event whose previous entry is compacted, Store still gives that entry while it has it. */
    private Event comparable(Event event) {
        return event.getKv().getModRevision() <= compacted
                ? event.toBuilder().clearPrevKv().build()
                : event;
    }

    private void lock() {
        var lock = LockRequest.newBuilder()
                .setName(bytes("lock" + requests.number(2)))
                .setLease(requests.lease())
                .build();
        sameText("lock", lock, stubs -> {
            LockResponse held = stubs.locks().lock(lock);
            stubs.locks()
                    .unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
            return held;
        });
    }

    private void election() {
        var name = bytes("election" + requests.number(2));
        var campaign = CampaignRequest.newBuilder()
                .setName(name)
                .setLease(requests.lease())
                .setValue(requests.value())
                .build();
        var value = requests.value();
        boolean stays = requests.chance(10);
        LeaderRequest ask = LeaderRequest.newBuilder().setName(name).build();
        sameText("leader", ask, stubs -> stubs.elections().leader(ask));
        sameText("campaign", campaign, stubs -> {
            CampaignResponse elected = stubs.elections().campaign(campaign);
            stubs.elections()
                    .proclaim(ProclaimRequest.newBuilder()
                            .setLeader(elected.getLeader())
                            .setValue(value)
                            .build());
            Message leader = stubs.elections().leader(ask);
            stubs.elections()
                    .resign(ResignRequest.newBuilder()
                            .setLeader(elected.getLeader())
                            .build());
            return stays ? leader : elected;
        });
    }

    private void other() {
        switch (requests.number(5)) {
            case 0 -> {
                var ask = HashKVRequest.newBuilder()
                        .setRevision(requests.someRevision())
                        .build();
                same("hashKV", ask, stubs -> stubs.maintenance().hashKV(ask).toBuilder()
                        .clearHash()
                        .clearCompactRevision()
                        .build());
            }
            case 1 -> {
                var ask = AuthenticateRequest.newBuilder()
                        .setName("root")
                        .setPassword("x")
                        .build();
                same("authenticate", ask, stubs -> stubs.auth().authenticate(ask));
            }
            case 2 -> {
                var ask = AuthUserGetRequest.newBuilder().setName("root").build();
                same("userGet", ask, stubs -> stubs.auth().userGet(ask));
            }
            case 3 -> {
                var ask = AuthRoleGetRequest.newBuilder().setRole("root").build();
                same("roleGet", ask, stubs -> stubs.auth().roleGet(ask));
            }
            default -> {
                var ask = AuthUserListRequest.getDefaultInstance();
                same("userList", ask, stubs -> stubs.auth().userList(ask));
            }
        }
    }

    private void same(String what, Message request, Function<EtcdStubs, Message> call) {
        count(what);
        compare(what, request, NormalForm.of(() -> call.apply(etcd)), NormalForm.of(() -> call.apply(store)));
    }

    private void count(String what) {
        number++;
        made.merge(what, 1, Integer::sum);
    }

    private void compare(String what, Message request, String ofEtcd, String ofStore) {
        last = what + "\n" + request;
        if (!ofStore.equals(ofEtcd)) {
            differences.add("call " + number + ": " + what + "\n" + request + "-- etcd:\n" + ofEtcd + "\n-- Store:\n"
                    + ofStore);
        }
    }

    /** The codes of errors in lock and election are lost in etcd, where these services are clients of the others. */
    private void sameText(String what, Message request, Function<EtcdStubs, Message> call) {
        count(what);
        compare(
                what,
                request,
                NormalForm.of(() -> call.apply(etcd)),
                NormalForm.of(() -> call.apply(store)).replaceFirst("^[A-Z_]+: etcdserver: ", "UNKNOWN: etcdserver: "));
    }
}
