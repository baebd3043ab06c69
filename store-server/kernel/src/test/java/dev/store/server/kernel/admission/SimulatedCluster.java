package dev.store.server.kernel.admission;

import dev.store.api.error.StoreException;
import dev.store.raft.lease.LeaderLeaseKeeper;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.ClientLoad;
import dev.store.server.kernel.admission.AdmissionQueue.Kind;
import dev.store.server.kernel.admission.ConnectionTable.Protocol;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Three members on an injected clock. Their connection tables, queues and load monitors and the leader's lease keeper are real. The
 * clients, the CPU time of a new connection and the health reports are modeled.
 */
final class SimulatedCluster {
    static final long TTL_MS = 15_000;
    static final long MAX_EXTENSION_MS = 120_000;

    private static final long STEP_MS = LoadMonitor.INTERVAL.toMillis();
    private static final long REPORT_MS = 1_000;
    private static final long LOSS_NOTICED_MS = 4_000;
    private static final long CLIENT_TIMEOUT_MS = 9_000;

    final List<Member> members = new ArrayList<>();
    long nowMs;

    private final LeaderLeaseKeeper leader = new LeaderLeaseKeeper(this::nanos, Duration.ofMillis(MAX_EXTENSION_MS));
    private final Map<Long, LeaseState> leases = new LinkedHashMap<>();
    private final List<Client> clients = new ArrayList<>();
    private Map<String, ClientLoad> reports = Map.of();
    private long term;
    private long epoch;

    enum Condition {
        UP,
        /** It refuses heartbeats, because it cannot call the leader. */
        CUT_OFF,
        /** It responds to nothing, and closes nothing. */
        HUNG
    }

    final class Member {
        final String name = "n" + (members.size() + 1);
        final AdmissionQueue queue = new AdmissionQueue(SimulatedCluster.this::nanos);
        final LoadMonitor load = new LoadMonitor(queue);
        final ConnectionTable table;
        int connectionsPerStep = 1_000;
        int floodPerStep;

        private final EmbeddedChannel port = new EmbeddedChannel();
        private Condition condition = Condition.UP;
        private long conditionSinceMs;
        private int connectionsLeft;
        private ClientLoad found = ClientLoad.CLIENT_LOAD_UNSPECIFIED;

        Member(int capacity) {
            table = new ConnectionTable(capacity, 0, 1_000_000, load, SimulatedCluster.this::nanos);
            port.freezeTime();
        }

        void become(Condition next) {
            condition = next;
            conditionSinceMs = nowMs;
        }

        private void connect(Kind kind, Consumer<EmbeddedChannel> served) {
            if (condition != Condition.HUNG && table.tryOpen()) {
                queue.add(port.eventLoop(), kind, new Object(), () -> connectionsLeft == 0, () -> {
                    connectionsLeft--;
                    EmbeddedChannel connection = new EmbeddedChannel();
                    table.track(connection);
                    served.accept(connection);
                });
            }
        }

        private void step() {
            for (int i = 0; i < floodPerStep; i++) {
                connect(Kind.CONNECTION, EmbeddedChannel::finish);
            }
            connectionsLeft = connectionsPerStep;
            port.advanceTimeBy(STEP_MS, TimeUnit.MILLISECONDS);
            port.runPendingTasks();
            found = load.check();
            if (condition == Condition.HUNG && nowMs - conditionSinceMs == LOSS_NOTICED_MS) {
                leader.memberLost(name);
            }
        }
    }

    /** An application with one lease. It moves to the next member after a timeout or a refusal, unless it is pinned. */
    final class Client {
        long intervalMs = TTL_MS / 3;
        boolean http;
        boolean pinned;
        boolean alive = true;
        long renewedMs = -1;
        long expiredMs = -1;

        private final long id = clients.size() + 1L;
        private final long ttlMs;
        private final boolean instance;
        private int member;
        private long dueMs = nowMs;
        private long timeoutMs = Long.MAX_VALUE;
        private @Nullable Object attempt;
        private @Nullable EmbeddedChannel connection;

        Client(int member, long ttlMs, boolean instance) {
            this.member = member;
            this.ttlMs = ttlMs;
            this.instance = instance;
        }

        private void step() {
            if (connection != null) {
                connection.runPendingTasks();
            }
            if (nowMs >= timeoutMs || (connection != null && !connection.isOpen())) {
                member = pinned ? member : (member + 1) % members.size();
                disconnect();
            }
            if (!alive || nowMs < dueMs) {
                return;
            }
            timeoutMs = Math.min(timeoutMs, nowMs + CLIENT_TIMEOUT_MS);
            if (connection != null) {
                renew();
            } else if (attempt == null) {
                Object current = new Object();
                attempt = current;
                members.get(member).connect(http ? Kind.HTTP_CONNECTION : Kind.CONNECTION, served -> {
                    if (current.equals(attempt)) {
                        open(served);
                    } else {
                        served.finish();
                    }
                });
            }
        }

        private void open(EmbeddedChannel served) {
            connection = served;
            WorkClass work = isRegistered() ? WorkClass.HEARTBEAT : WorkClass.REGISTRATION;
            try {
                members.get(member).table.begin(served, work, http ? Protocol.HTTP : Protocol.GRPC);
                renew();
            } catch (StoreException refused) {
                served.finish();
            }
        }

        private void renew() {
            Member through = members.get(member);
            if (through.condition == Condition.CUT_OFF) {
                through.load.noteDelay();
            } else if (through.condition == Condition.UP) {
                if (isRegistered()) {
                    var renewal = leader.begin(through.name, "", List.of(id));
                    renewal.toRenew().forEach(lease -> apply(lease, 0, true));
                    leader.complete(renewal);
                } else {
                    apply(id, leader.leaseTimeMs() + ttlMs, false);
                }
                renewedMs = nowMs;
                dueMs = nowMs + intervalMs;
                timeoutMs = Long.MAX_VALUE;
                if (http) {
                    disconnect();
                }
            }
        }

        boolean isRegistered() {
            return renewedMs >= 0;
        }

        private void disconnect() {
            if (connection != null) {
                connection.finish();
            }
            connection = null;
            attempt = null;
            timeoutMs = Long.MAX_VALUE;
        }
    }

    SimulatedCluster(int capacity) {
        while (members.size() < 3) {
            members.add(new Member(capacity));
        }
        elect();
    }

    Client add(int member, long ttlMs, boolean instance) {
        clients.add(new Client(member % members.size(), ttlMs, instance));
        return clients.get(clients.size() - 1);
    }

    /** Starts a new term. */
    void elect() {
        reports = Map.of();
        leader.lead(++term, leader.leaseTimeMs(), leases.values());
    }

    /** Closes all connections and starts a new term. */
    void restart() {
        clients.forEach(client -> {
            client.disconnect();
            client.dueMs = nowMs;
        });
        elect();
    }

    void run(long millis) {
        for (long endMs = nowMs + millis; nowMs < endMs; ) {
            nowMs += STEP_MS;
            leader.observe(reports);
            clients.forEach(Client::step);
            members.forEach(Member::step);
            if (nowMs % REPORT_MS == 0) {
                reports = new HashMap<>();
                members.stream()
                        .filter(member -> member.condition != Condition.HUNG)
                        .filter(member -> member.found != ClientLoad.CLIENT_LOAD_UNSPECIFIED)
                        .forEach(member -> reports.put(member.name, member.found));
            }
            leader.due().forEach(command -> {
                command.getCheckpointLeases()
                        .getLeasesList()
                        .forEach(lease -> apply(lease.getLeaseId(), lease.getDeadlineMs(), false));
                command.getExpireLeases().getLeasesList().forEach(lease -> {
                    clients.get((int) lease.getLeaseId() - 1).expiredMs = nowMs;
                    leases.remove(lease.getLeaseId());
                    leader.removed(lease.getLeaseId());
                });
            });
        }
    }

    /** Applies a change of a lease's replicated state. */
    private void apply(long id, long deadlineMs, boolean keptAlive) {
        Client owner = clients.get((int) id - 1);
        LeaseState state =
                new LeaseState(id, "default", owner.ttlMs, 0, deadlineMs, ++epoch, keptAlive, 1, owner.instance, null);
        leases.put(id, state);
        leader.changed(state);
    }

    private long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }
}
