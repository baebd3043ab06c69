package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.FoundingId;
import dev.store.raft.MemberClients;
import dev.store.raft.MemberTls;
import dev.store.raft.NamedThreads;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.founding.LostEntriesCheck;
import dev.store.raft.consensus.founding.OwnFounding;
import dev.store.raft.consensus.founding.RaftAdmission;
import dev.store.raft.consensus.leadership.ElectionTimeouts;
import dev.store.raft.consensus.proposal.PendingBatch;
import dev.store.raft.consensus.proposal.Proposer;
import dev.store.raft.consensus.ratis.RatisInternals;
import dev.store.raft.consensus.ratis.log.CacheEviction;
import dev.store.raft.consensus.ratis.transport.KnownEndpoints;
import dev.store.raft.consensus.ratis.transport.LinkDialer;
import dev.store.raft.consensus.ratis.transport.PeerCalls;
import dev.store.raft.consensus.ratis.transport.PeerEncryption;
import dev.store.raft.consensus.ratis.transport.PeerExecutor;
import dev.store.raft.consensus.ratis.transport.PeerRoutes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.JvmPauseMonitor;
import org.jspecify.annotations.Nullable;

/**
 * Wraps this member's Ratis server. It is the only class that builds Ratis' client requests and reads their replies.
 */
public final class RaftPort implements Proposer.Submitter, AutoCloseable {
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final RaftGroupId groupId;
    private final RaftPeerId self;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final Map<Long, PendingBatch> submitting = new ConcurrentHashMap<>();
    private final PeerExecutor appends;
    private final ElectionTimeouts elections;
    private final RaftServer server;
    private final RaftServer guarded;
    private final RaftServer.Division division;
    private final PeerRoutes routes;
    private final LinkDialer links;
    private final KnownEndpoints endpoints;
    private final RaftAdmission admission;
    /** Whether the division has a log. */
    private volatile boolean started;

    public RaftPort(
            ReplicaOptions options,
            Appenders appenders,
            StateMachine machine,
            MemberClients others,
            OwnFounding founding)
            throws IOException {
        this.endpoints = new KnownEndpoints(others);
        this.groupId = RaftGroupId.valueOf(options.groupId());
        this.self = RaftPeerId.valueOf(DataDirectory.raftId(options.dataDirectory()));
        FoundingId proposal = founding.idAfter(List.of());
        // A joining node starts as the only learner of a private configuration, so it never starts an election. It
        // learns the real members from the leader's log. With Ratis' empty group it would be a follower, start an
        // election when it loses the leader, and be ordered to shut down.
        List<RaftPeer> peers = options.initialMembers().isEmpty() || !RaftIds.isName(self.toString())
                ? List.of(as(RaftPeerRole.LISTENER, peer(self, options.self())))
                : options.initialMembers().stream()
                        .map(member -> OwnFounding.with(proposal, peer(member)))
                        .toList();
        this.appends = new PeerExecutor(new NamedThreads("peer-calls-" + self));
        this.admission = new RaftAdmission(
                self, groupId, this::mayHaveLostEntries, founding, new LostEntriesCheck(self, this::lastIndex));
        PeerCalls.handleResponsesInline();
        MemberTls tls = others.tls();
        PeerCalls calls = new PeerCalls(admission, appends, tls == null ? null : new PeerEncryption(tls));
        this.elections = new ElectionTimeouts(options.timings());
        this.links = new LinkDialer(
                self.toString(),
                calls.clientSslContext(),
                admission.stamps(),
                peer -> endpoints.of(peer).raft());
        Parameters parameters = AppenderGrpcFactory.parameters(appenders, calls, links);
        this.server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(groupId, peers))
                .setProperties(elections.atStart(RaftSettings.of(
                        options,
                        DataDirectory.raftDirectory(options.dataDirectory()).toFile())))
                .setParameters(parameters)
                .setStateMachineRegistry(id -> machine)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        this.guarded = AppenderGrpcFactory.guardedServer(parameters);
        calls.serveLinks(guarded);
        this.division = server.getDivision(groupId);
        founding.follow(division);
        admission.stamps().install(server.getServerRpc());
        this.routes = new PeerRoutes(server.getServerRpc());
        if (tls != null) {
            tls.whenRevoked(routes::renew);
            tls.whenRevoked(links::disconnectAll);
        }
        appends.inlineWhile(this::follows);
    }

    /**
     * Whether this member has an empty log and so may have lost acknowledged entries. That is harmless with two voters,
     * because both have every acknowledged entry.
     */
    private boolean mayHaveLostEntries() {
        // Ratis closes the log after a disk error, and then rejects the request itself.
        return division.getInfo().isAlive()
                && division.getRaftLog().getNextIndex() == 0
                && division.getRaftConf().getCurrentPeers().size() > 2;
    }

    private long lastIndex() {
        return division.getInfo().isAlive()
                ? Math.max(
                        division.getRaftLog().getNextIndex() - 1,
                        division.getRaftLog().getSnapshotIndex())
                : -1;
    }

    private boolean follows() {
        DivisionInfo info = division.getInfo();
        return (info.isFollower() || info.isListener()) && info.getLeaderId() != null;
    }

    public void start() throws IOException {
        server.start();
        started = true;
        admission.founding().started();
        stopPauseMonitor();
        elections.started(server.getProperties());
    }

    /**
     * Stops Ratis' JVM pause monitor. Ratis 3.3.1 makes a leader step down after a pause of a second or two, even
     * without a rival, and aborts its transfers to followers. With gigabytes of state, that loses minutes whenever the
     * machine is busy. A leader that was really replaced learns it from the other members anyway.
     */
    private void stopPauseMonitor() {
        ((JvmPauseMonitor) RatisInternals.read(server, server.getClass(), "pauseMonitor")).stop();
    }

    /** The Ratis server, wrapped in the same guards that apply to requests from other members. */
    public RaftServer server() {
        return guarded;
    }

    public RaftPeerId self() {
        return self;
    }

    /** This member's Raft id as a string. */
    public String id() {
        return self.toString();
    }

    /** The Ratis division: this server's part in its only Raft group. */
    public RaftServer.Division division() {
        return division;
    }

    /** The voters and learners of the current configuration. */
    public List<RaftPeer> members() {
        RaftConfiguration configuration = division.getRaftConf();
        return Stream.concat(
                        configuration.getCurrentPeers().stream(),
                        configuration.getCurrentPeers(RaftPeerRole.LISTENER).stream())
                .toList();
    }

    /** The check of incoming Raft requests. */
    public RaftAdmission admission() {
        return admission;
    }

    /** The current addresses of the members. */
    public KnownEndpoints endpoints() {
        return endpoints;
    }

    /** Ratis' connections to the members. */
    public PeerRoutes routes() {
        return routes;
    }

    private RaftPeer peer(PeerAddress initial) {
        return peer(initial.name().equals(RaftIds.name(self)) ? self : RaftPeerId.valueOf(initial.name()), initial);
    }

    /** Returns a copy of a peer with the given role, for a configuration. */
    public static RaftPeer as(RaftPeerRole role, RaftPeer peer) {
        return RaftPeer.newBuilder(peer).setStartupRole(role).build();
    }

    public static RaftPeer peer(RaftPeerId id, PeerAddress address) {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress(address.raftEndpoint())
                .setClientAddress(address.clientEndpoint())
                .build();
    }

    /**
     * Appends an entry to the leader's log. It calls the division directly on this thread, which saves two thread
     * switches and makes the order of calls the order of the log.
     */
    @Override
    public void submit(PendingBatch batch) {
        byte[] bytes = batch.batch().toByteArray();
        long callId = callIds.incrementAndGet();
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(self)
                .setGroupId(groupId)
                .setCallId(callId)
                .setType(RaftClientRequest.writeRequestType())
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes)))
                .build();
        submitting.put(callId, batch);
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = ((RaftClientAsynchronousProtocol) division()).submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            batch.failed(ReplicaException.describe(e));
            return;
        } finally {
            submitting.remove(callId);
        }
        var _ = reply.whenComplete((response, failure) -> {
            if (failure != null) {
                batch.failed(ReplicaException.describe(failure));
            } else if (!response.isSuccess()) {
                batch.failed(ReplicaException.describe(response.getException()));
            }
        });
    }

    /** The batch that is being submitted with a request right now; null if the request came from elsewhere. */
    @Nullable
    public PendingBatch pending(RaftClientRequest request) {
        return request.getClientId().equals(clientId) ? submitting.get(request.getCallId()) : null;
    }

    public CompletableFuture<RaftClientReply> transferLeadership(@Nullable RaftPeerId target, long timeoutMs)
            throws IOException {
        return server.transferLeadershipAsync(
                new TransferLeadershipRequest(clientId, self, groupId, callIds.incrementAndGet(), target, timeoutMs));
    }

    public CompletableFuture<RaftClientReply> setConfiguration(SetConfigurationRequest.Arguments arguments)
            throws IOException {
        return server.setConfigurationAsync(
                new SetConfigurationRequest(clientId, self, groupId, callIds.incrementAndGet(), arguments));
    }

    public CompletableFuture<RaftClientReply> takeSnapshot(long timeoutMs) throws IOException {
        return server.snapshotManagementAsync(
                SnapshotManagementRequest.newCreate(clientId, self, groupId, callIds.incrementAndGet(), timeoutMs, 1));
    }

    /**
     * Stops Ratis, and waits for it with a timeout, because a disk may hang. Everything acknowledged is already on
     * disk.
     */
    @Override
    public void close() throws IOException {
        AtomicReference<IOException> failure = new AtomicReference<>();
        Thread closing = new Thread(
                () -> {
                    try {
                        if (started) {
                            CacheEviction.stop(division.getRaftLog());
                        }
                        server.close();
                    } catch (IOException e) {
                        failure.set(e);
                    }
                },
                "store-raft-close");
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(CLOSE_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        appends.close();
        links.close();
        IOException thrown = failure.get();
        if (thrown != null) {
            throw thrown;
        }
    }
}
