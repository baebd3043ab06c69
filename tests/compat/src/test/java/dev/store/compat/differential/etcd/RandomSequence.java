package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.Requests.bytes;

import com.google.protobuf.Message;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/** A seeded sequence of KV, lease, watch, lock and election requests. One watch of all keys runs throughout. */
final class RandomSequence {
    private final KeyComparison servers;
    private final RandomEtcdRequests requests;

    RandomSequence(KeyComparison servers, long seed) {
        this.servers = servers;
        this.requests = new RandomEtcdRequests(new Random(seed));
    }

    /** Stops early if the revisions diverge, because every later result would differ too. */
    void run(int steps) {
        try (WatchCall real = new WatchCall(servers.real());
                WatchCall store = new WatchCall(servers.store())) {
            real.create(Requests.watchAll());
            store.create(Requests.watchAll());
            for (int i = 0; i < steps; i++) {
                long revision = servers.revision();
                long ofStore = KeyComparison.revision(servers.store());
                if (revision != ofStore) {
                    servers.results().same("revision before step " + i, revision, ofStore);
                    return;
                }
                requests.revision(revision);
                step();
            }
            servers.prepare(Requests.put("end", ""));
            long end = servers.revision();
            servers.results().same("all events", real.eventsThrough(end), store.eventsThrough(end));
        }
    }

    private void step() {
        int choice = requests.number(100);
        if (choice < 20) {
            servers.same(requests.put());
        } else if (choice < 38) {
            read(requests.range().build());
        } else if (choice < 43) {
            rangeStream();
        } else if (choice < 49) {
            servers.same(requests.delete());
        } else if (choice < 79) {
            read(requests.txn().build());
        } else if (choice < 81) {
            servers.same(Requests.compact(requests.someRevision()).setPhysical(requests.chance(10)));
        } else if (choice < 93) {
            lease();
        } else if (choice < 96) {
            watch();
        } else if (choice < 98) {
            lock();
        } else {
            election();
        }
    }

    private void read(Message request) {
        read(request, server -> KeyCalls.send(server, request));
    }

    /** Leases are left out where the request has {@code keys_only}, which is a listed difference. */
    private void read(Message request, Function<EtcdConnection, Message> call) {
        String step = KeyComparison.describe(request);
        servers.same(step, server -> {
            String outcome = CallResult.of(() -> call.apply(server));
            return step.contains("keys_only") ? outcome.replaceAll(" lease: \\d+", "") : outcome;
        });
    }

    private void rangeStream() {
        RangeRequest.Builder range = requests.range();
        if (requests.chance(70)) {
            range.clearMinModRevision()
                    .clearMaxModRevision()
                    .clearMinCreateRevision()
                    .clearMaxCreateRevision();
        }
        if (range.getSortOrder() == RangeRequest.SortOrder.NONE) {
            range.clearSortTarget();
        }
        read(range.build(), server -> KeyCalls.rangeStream(server, range.build()));
    }

    private void lease() {
        long id = requests.lease();
        servers.same(
                switch (requests.number(6)) {
                    // Only ids up to 13 are ever granted.
                    case 0, 1, 2 ->
                        Requests.grant(
                                Math.min(Math.abs(id), 13),
                                requests.chance(5) ? 9_000_000_001L : 36_000 + requests.number(100));
                    case 3 -> LeaseRevokeRequest.newBuilder().setID(id);
                    case 4 -> LeaseKeepAliveRequest.newBuilder().setID(id);
                    default -> LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(requests.chance(70));
                });
    }

    private void watch() {
        WatchCreateRequest.Builder create = requests.watch();
        servers.same(KeyComparison.describe(create.build()), server -> {
            try (WatchCall call = new WatchCall(server)) {
                WatchResponse created = call.create(create);
                // Whatever the filter is, the watch sees one of these two writes last.
                long put = server.kv()
                        .put(PutRequest.newBuilder().setKey(create.getKey()).build())
                        .getHeader()
                        .getRevision();
                server.kv()
                        .deleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(create.getKey())
                                .build());
                boolean seesDeletion = !create.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE);
                List<String> seen = new ArrayList<>(List.of(CallResult.text(created)));
                if (!created.getCanceled()) {
                    seen.addAll(call.eventsThrough(seesDeletion ? put + 1 : put));
                }
                return seen;
            }
        });
    }

    private void lock() {
        LockRequest lock = LockRequest.newBuilder()
                .setName(bytes("lock" + requests.number(2)))
                .setLease(Math.abs(requests.lease()))
                .build();
        sameText(lock, server -> {
            var locks = LockGrpc.newBlockingStub(server.channel()).withDeadlineAfter(EtcdConnection.TIMEOUT);
            LockResponse held = locks.lock(lock);
            locks.unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
            return held;
        });
    }

    private void election() {
        CampaignRequest campaign = CampaignRequest.newBuilder()
                .setName(bytes("election" + requests.number(2)))
                .setLease(Math.abs(requests.lease()))
                .setValue(requests.value())
                .build();
        ProclaimRequest proclaim =
                ProclaimRequest.newBuilder().setValue(requests.value()).build();
        boolean comparesLeader = requests.chance(50);
        LeaderRequest leaderRequest =
                LeaderRequest.newBuilder().setName(campaign.getName()).build();
        sameText(leaderRequest, server -> elections(server).leader(leaderRequest));
        sameText(campaign, server -> {
            CampaignResponse elected = elections(server).campaign(campaign);
            elections(server)
                    .proclaim(
                            proclaim.toBuilder().setLeader(elected.getLeader()).build());
            Message leader = elections(server).leader(leaderRequest);
            elections(server)
                    .resign(ResignRequest.newBuilder()
                            .setLeader(elected.getLeader())
                            .build());
            return comparesLeader ? leader : elected;
        });
    }

    private static ElectionGrpc.ElectionBlockingStub elections(EtcdConnection server) {
        return ElectionGrpc.newBlockingStub(server.channel()).withDeadlineAfter(EtcdConnection.TIMEOUT);
    }

    /** Compares errors without their status code, which is a listed difference for locks and elections. */
    private void sameText(Message request, Function<EtcdConnection, Message> call) {
        servers.same(
                KeyComparison.describe(request),
                server ->
                        CallResult.of(() -> call.apply(server)).replaceFirst("^[A-Z_]+: etcdserver: ", "etcdserver: "));
    }
}
