package dev.store.raft.consensus;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.internal.FreePorts;
import dev.store.api.v1.LogFigures;
import dev.store.api.v1.Put;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.FoundingCheck;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberClients;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ExitUtils;
import org.junit.platform.commons.support.ReflectionSupport;

/** A test cluster of replicas in this process, with real sockets and files, and with network partitions. */
public final class Cluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** After a failed snapshot transfer, Ratis waits 16 s once or twice before it retries; see {@code RaftSettings}. */
    static final Duration SNAPSHOT_TIMEOUT = TIMEOUT.plusSeconds(2 * 16);

    private static final AtomicInteger NEXT_PORT = new AtomicInteger(1_000
            + 1_000 * Integer.getInteger("test.fork", 1)
            + ThreadLocalRandom.current().nextInt(300));

    static {
        ExitUtils.disableSystemExit();
    }

    UUID groupId = UUID.randomUUID();
    boolean stored;
    final Path directory;
    final Map<String, PeerAddress> addresses = new ConcurrentHashMap<>();
    final Map<String, Node> nodes = new ConcurrentHashMap<>();
    UnaryOperator<ReplicaOptions> tuning = options -> options;
    /** Replaces the RPC handlers that a named member exposes to the others. */
    volatile BiFunction<String, MemberCalls, MemberCalls> calls = (name, itself) -> itself;

    private final Partition partition = new Partition();
    private final Map<String, FoundingCheck> foundings = new ConcurrentHashMap<>();

    Cluster(Path directory) {
        this.directory = directory;
    }

    /** One running member, with its dependencies. */
    record Node(RatisReplica replica, TestDependencies dependencies) {}

    /** Starts members that form a new cluster. */
    static Cluster start(Path directory, int size) {
        return start(directory, size, options -> options);
    }

    static Cluster start(Path directory, int size, UnaryOperator<ReplicaOptions> tuning) {
        Cluster cluster = new Cluster(directory);
        cluster.tuning = tuning;
        return cluster.start(size);
    }

    /** Options with which a few dozen puts trigger a snapshot and purge the log. */
    static ReplicaOptions tiny(ReplicaOptions options) {
        return new ReplicaOptions(
                options.self(),
                options.groupId(),
                options.initialMembers(),
                options.location(),
                options.timings(),
                new ReplicaOptions.Storage(16 << 10, 32 << 10, Duration.ofHours(1), 0),
                options.batching());
    }

    /** Options with which a thousand entries are written quickly, because many are synced together. */
    static ReplicaOptions entryForEachCommand(ReplicaOptions options) {
        ReplicaOptions.Batching usual = options.batching();
        return new ReplicaOptions(
                options.self(),
                options.groupId(),
                options.initialMembers(),
                options.location(),
                options.timings(),
                options.storage(),
                new ReplicaOptions.Batching(64, 1, usual.maxBytes(), usual.queueOperations(), usual.queueBytes()));
    }

    Cluster start(int size) {
        try {
            form(size);
        } catch (RuntimeException | Error e) {
            // Members that kept running would slow down the other tests.
            close();
            throw e;
        }
        return this;
    }

    private void form(int size) {
        List<PeerAddress> members = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            members.add(address("n" + i));
        }
        members.forEach(member -> start(member, members));
        if (replica("n1").core().options.timings().electionMax().toSeconds() > 1) {
            electFirstLeader();
        }
        // A founder without a log entry has not joined yet, and could not stand in for a member that a test stops.
        await(
                "the first log entry on every member",
                () -> nodes.values().stream()
                        .allMatch(node -> node.replica()
                                        .core()
                                        .raft
                                        .division()
                                        .getRaftLog()
                                        .getNextIndex()
                                > 0));
        // Ratis stores the configuration when it applies that entry. Without it, a member cannot tell that it was
        // moved.
        await(
                "every member to apply it",
                () -> nodes.values().stream()
                        .allMatch(node ->
                                node.replica().core().raft.division().getInfo().getLastAppliedIndex() >= 0));
    }

    /** With long election timeouts, a split vote would outlast the test. So one member's timer fires each second. */
    private void electFirstLeader() {
        List<RaftServer.Division> members = nodes.values().stream()
                .map(node -> node.replica().core().raft.division())
                .toList();
        long start = System.nanoTime();
        AtomicLong fired = new AtomicLong();
        await("the first election", () -> {
            if (members.stream().anyMatch(member -> member.getInfo().isLeader())) {
                return members.stream().anyMatch(member -> member.getInfo().isLeaderReady());
            }
            long second = Duration.ofNanos(System.nanoTime() - start).toSeconds();
            if (fired.getAndSet(second) < second
                    && members.stream().noneMatch(member -> member.getInfo().isCandidate())) {
                fireElectionTimer(members.get((int) (second % members.size())));
            }
            return false;
        });
    }

    /** Does what a follower's election timer does when it expires: it starts a pre-vote. */
    private static void fireElectionTimer(RaftServer.Division member) {
        synchronized (member) {
            if (member.getInfo().isFollower() && member.getInfo().getLeaderId() == null) {
                ReflectionSupport.invokeMethod(
                        ReflectionSupport.findMethod(member.getClass(), "changeToCandidate", boolean.class)
                                .orElseThrow(),
                        member,
                        false);
            }
        }
    }

    PeerAddress address(String name) {
        return addresses.computeIfAbsent(
                name, n -> new PeerAddress(n, "127.0.0.1:" + freePort(), "client-of-" + n + ":1"));
    }

    /** Gives a member new addresses for its next start. */
    void move(String name) {
        PeerAddress old = address(name);
        int number = Integer.parseInt(
                old.clientEndpoint().substring(old.clientEndpoint().indexOf(':') + 1));
        addresses.put(name, new PeerAddress(name, "127.0.0.1:" + freePort(), "client-of-" + name + ":" + (number + 1)));
    }

    /** The addresses of all current and former members, sorted by name. */
    List<PeerAddress> all() {
        return addresses.values().stream()
                .sorted(Comparator.comparing(PeerAddress::name))
                .toList();
    }

    Node start(PeerAddress self, List<PeerAddress> initial) {
        ReplicaOptions options = tuning.apply(new ReplicaOptions(
                self,
                groupId,
                initial,
                new ReplicaOptions.Location(directory.resolve(self.name()), self.raftEndpoint()),
                new ReplicaOptions.Timings(Duration.ofMillis(500), Duration.ofMillis(1_000), Duration.ofSeconds(5)),
                ReplicaOptions.Storage.DEFAULT,
                ReplicaOptions.Batching.DEFAULT));
        partition.attach(options.groupId());
        TestDependencies dependencies = new TestDependencies(new Links(self.name()), stored);
        Node node = new Node(RatisReplica.open(options, dependencies.dependencies()), dependencies);
        nodes.put(self.name(), node);
        return node;
    }

    /** Starts a member again on its data directory. */
    Node restart(String name) {
        return start(address(name), List.of());
    }

    void stop(String name) {
        Node node = nodes.remove(name);
        if (node != null) {
            if (nodes.isEmpty()) {
                // Uses up the one attempt to transfer leadership, which would wait for a member that has stopped.
                node.replica().handOver(Duration.ZERO);
            }
            node.replica().close();
        }
    }

    /** Stops all members, the leader last, without waiting for a leadership transfer. */
    void stopAll() {
        List<String> followersFirst = new ArrayList<>();
        nodes.forEach((name, node) ->
                followersFirst.add(node.replica().core().leadership.leading() ? followersFirst.size() : 0, name));
        for (String name : followersFirst) {
            replica(name).handOver(Duration.ZERO);
            stop(name);
        }
    }

    FoundingCheck founding(String name) {
        return Objects.requireNonNull(foundings.get(name));
    }

    Partition partition() {
        return partition;
    }

    Node node(String name) {
        Node node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException(name + " is not running");
        }
        return node;
    }

    RatisReplica replica(String name) {
        return node(name).replica();
    }

    /** The name of the member that currently reports itself as the leader. */
    String leader() {
        String[] found = new String[1];
        await("a leader", () -> {
            nodes.forEach((name, node) -> {
                if (name.equals(node.replica().info().leader())) {
                    found[0] = name;
                }
            });
            return found[0] != null;
        });
        return found[0];
    }

    String follower() {
        String leader = leader();
        return nodes.keySet().stream()
                .sorted()
                .filter(name -> !name.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    public static Command put(String key, String value) {
        return Command.newBuilder()
                .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value)))
                .build();
    }

    public CommandResult put(String member, String key, String value) {
        return get(replica(member).propose(put(key, value)));
    }

    /** Transfers leadership to a voter, or to any other if the name is empty. Retries on a busy machine. */
    String transferLeadership(String member, String name) {
        return retrying("a leadership transfer", () -> get(replica(member).transferLeadership(name)));
    }

    /** Retries a put until its outcome is known. */
    void putWithRetries(String member, String key, String value) {
        retrying("a put", () -> put(member, key, value));
    }

    private static <T> T retrying(String what, Supplier<T> call) {
        List<T> response = new ArrayList<>(1);
        await(what, () -> {
            try {
                response.add(call.get());
                return true;
            } catch (StoreException e) {
                if (!e.code().retryable()) {
                    throw e;
                }
                return false;
            }
        });
        return response.get(0);
    }

    /** Puts until a member has taken a snapshot past an index and purged the log before it. */
    void putUntilPurged(String member, long index) {
        long deadline = System.nanoTime() + 2 * TIMEOUT.toNanos();
        String value = "x".repeat(2_000);
        for (int i = 0; log(member).getFirstIndex() <= index; i++) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("log not purged: " + log(member));
            }
            putWithRetries(member, "filler" + i % 10, value);
        }
    }

    LogFigures log(String member) {
        return get(replica(member).localCalls().status()).getLog();
    }

    String read(String member, String key) {
        return read(member, key, ReadOptions.getDefaultInstance());
    }

    String readLocal(String member, String key) {
        return read(
                member,
                key,
                ReadOptions.newBuilder()
                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                        .build());
    }

    String read(String member, String key, ReadOptions options) {
        try (KeyspaceView view = get(replica(member).read(options, Duration.ofSeconds(5)))) {
            return view.get(ScopedKey.of("", ByteString.copyFromUtf8(key)), 0)
                    .map(KeyRecord::value)
                    .map(ByteString::toStringUtf8)
                    .orElse("");
        }
    }

    public static <T> T get(CompletableFuture<T> future) {
        try {
            return future.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw GrpcErrors.fromGrpc(e);
        } catch (TimeoutException | InterruptedException e) {
            throw new AssertionError("no response within " + TIMEOUT, e);
        }
    }

    public static void await(String what, BooleanSupplier condition) {
        await(what, TIMEOUT, condition);
    }

    static void await(String what, Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("waited " + timeout + " for " + what);
            }
            LockSupport.parkNanos(5_000_000);
        }
    }

    /**
     * Returns a free port that was never returned before. It is below the kernel's ephemeral port range, and in this
     * JVM's own range, so a restarted member finds its port free.
     */
    static int freePort() {
        return FreePorts.next(NEXT_PORT::getAndIncrement);
    }

    @Override
    public void close() {
        partition.heal();
        partition.detach();
        stopAll();
    }

    /** Delivers RPCs between members directly to the other replica, unless the two are partitioned. */
    private final class Links implements MemberClients {
        private final String from;

        Links(String from) {
            this.from = from;
        }

        @Override
        public void checkFounding(FoundingCheck check) {
            foundings.put(from, check);
        }

        @Override
        public MemberCalls at(String clientEndpoint) {
            String to = clientEndpoint.substring("client-of-".length(), clientEndpoint.indexOf(':'));
            Node node = nodes.get(to);
            if (node == null || !address(to).clientEndpoint().equals(clientEndpoint) || partition.cut(from, to)) {
                return UnreachableMember.member(
                        new StoreException(ErrorCode.UNREACHABLE, "member \"" + to + "\" cannot be reached"));
            }
            String refusal = founding(to).refusal(from, founding(from).id());
            if (refusal != null) {
                return UnreachableMember.member(new StoreException(ErrorCode.UNREACHABLE, refusal));
            }
            return calls.apply(to, node.replica().localCalls());
        }
    }
}
