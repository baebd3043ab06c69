package dev.store.server.discovery.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServicePolicy;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.CheckRecord;
import dev.store.raft.v1.HeartbeatRecord;
import dev.store.raft.v1.InstanceRecord;
import dev.store.raft.v1.ServiceRecord;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.testing.DiscoveryCalls;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the records of a service into a view in simulated time, as registrations, expiries and the reaper would. */
final class SimulatedService {
    static final int FOREVER = 1_000_000;
    private static final int TTL_SECONDS = 15;

    private final ServiceView view = new ServiceView();
    private final Map<ByteString, RecordChange> stored = new HashMap<>();
    private final List<Life> lives = new ArrayList<>();
    private final List<RecordChange> transaction = new ArrayList<>();
    private final Map<String, RemovalTimer> timers = new HashMap<>();
    private long revision;
    private int now;
    private int electedAt = FOREVER;
    private int leaderLostAt = FOREVER;
    private boolean removes = true;
    private boolean everProtected;

    private record Life(InstanceKey key, int start, int lastHeartbeat) {}

    /** Adds instances that start {@code period} seconds apart, and send heartbeats for {@code life} seconds each. */
    SimulatedService add(String name, int count, int start, int period, int life) {
        for (int i = 0; i < count; i++) {
            lives.add(new Life(new InstanceKey("web", name, "" + i), start + i * period, start + i * period + life));
        }
        return this;
    }

    /** Nothing expires in this period, and every lease gets a whole TTL at its end. The timers for removals restart. */
    SimulatedService withoutLeader(int from, int until) {
        leaderLostAt = from;
        electedAt = until;
        return this;
    }

    SimulatedService withoutRemovals() {
        removes = false;
        return this;
    }

    SimulatedService threshold(int percent) {
        write(
                RecordKind.SERVICE,
                InstanceKey.serviceRecord("web"),
                ServiceRecord.newBuilder()
                        .setPolicy(ServicePolicy.newBuilder().setProtectPercent(percent))
                        .build());
        return this;
    }

    /** Runs up to a second, and checks that a member that starts then shows the same. */
    SimulatedService runUntil(int second) {
        for (; now <= second; now++) {
            lives.forEach(this::step);
        }
        ServiceView restarted = new ServiceView();
        stored.forEach((key, change) ->
                restarted.load("default", change.kind(), key, Objects.requireNonNull(change.current())));
        restarted.loaded(revision);
        assertThat(Objects.requireNonNull(restarted.service("default", "web"))
                        .version()
                        .checksum())
                .isEqualTo(snapshot().version().checksum());
        return this;
    }

    private void step(Life life) {
        InstanceKey key = life.key;
        int due = life.lastHeartbeat + TTL_SECONDS;
        int expiry = due < leaderLostAt ? due : Math.max(due, electedAt + TTL_SECONDS);
        int timerStart = now < leaderLostAt ? expiry : Math.max(expiry, electedAt);
        if (now == life.start) {
            write(RecordKind.HEARTBEAT, key.heartbeatRecord(), HeartbeatRecord.getDefaultInstance(), false);
            write(
                    RecordKind.INSTANCE,
                    key.instanceRecord(),
                    InstanceRecord.newBuilder()
                            .setInstance(DiscoveryCalls.ephemeral("web", key.node(), key.id(), TTL_SECONDS * 1_000L))
                            .build());
        } else if (now == expiry) {
            write(RecordKind.HEARTBEAT, key.heartbeatRecord(), null);
            boolean crashed = new CrashLoop(snapshot().instances())
                    .certainlyIncludes(Objects.requireNonNull(view.find("default", key)));
            write(
                    RecordKind.CHECK,
                    key.checkRecord(InstanceKey.HEARTBEAT),
                    CheckRecord.newBuilder().setCrashed(crashed).build());
        } else if (removes && now >= timerStart) {
            LiveInstance live = view.find("default", key);
            if (live != null
                    && timers.computeIfAbsent(key + "@" + timerStart, any -> new RemovalTimer(timerStart * 1_000L))
                            .isDue(
                                    live,
                                    60_000,
                                    PanicThreshold.holdMs(snapshot()).applyAsLong(live),
                                    now * 1_000L)) {
                write(RecordKind.INSTANCE, key.instanceRecord(), null, false);
                write(RecordKind.CHECK, key.checkRecord(InstanceKey.HEARTBEAT), null, false);
                write(
                        RecordKind.SERVICE,
                        key.serviceRecord(),
                        ServiceRecord.newBuilder()
                                .setPolicy(snapshot().policy())
                                .build());
            }
        }
    }

    private void write(RecordKind kind, ByteString key, @Nullable MessageLite value) {
        write(kind, key, value, true);
    }

    private void write(RecordKind kind, ByteString key, @Nullable MessageLite value, boolean commit) {
        long ms = 1_700_000_000_000L + now * 1_000L;
        long next = revision + 1;
        KeyRecord record = value == null
                ? null
                : new KeyRecord(
                        value.toByteString(), next, next, 1, kind == RecordKind.HEARTBEAT ? 1 : 0, ms, ms, "", 0);
        RecordChange change = new RecordChange("default", kind, key, record, next, ms, "");
        stored.compute(key, (same, before) -> value == null ? null : change);
        transaction.add(change);
        if (commit) {
            view.apply(++revision, List.copyOf(transaction));
            transaction.clear();
            everProtected |= snapshot().isProtected();
        }
    }

    ServiceSnapshot snapshot() {
        return Objects.requireNonNull(view.service("default", "web"));
    }

    boolean everProtected() {
        return everProtected;
    }

    /** The names of the critical instances that get calls. The server and the rule of the released clients must agree on them. */
    List<String> covered() {
        ResolvedService service = snapshot().known();
        assertThat(service.instances().stream()
                        .filter(state -> !isCritical(state)
                                || (service.isProtected()
                                        && state.getChecksList().stream().noneMatch(CheckState::getNeverWell))))
                .containsExactlyElementsOf(service.serving());
        return service.serving().stream()
                .filter(SimulatedService::isCritical)
                .map(state -> state.getInstance().getNode())
                .toList();
    }

    private static boolean isCritical(InstanceState state) {
        return state.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL;
    }
}
