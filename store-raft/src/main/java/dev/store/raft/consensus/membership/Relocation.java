package dev.store.raft.consensus.membership;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberCalls;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.consensus.ratis.transport.Endpoints;
import dev.store.raft.consensus.ratis.transport.KnownEndpoints;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.MoveChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a member that was restarted at a new address rejoin the cluster. The member announces its address to the others
 * until the leader has written it into the configuration. For the other members' addresses it prefers its settings to
 * the configuration, because all members may have moved together.
 *
 * <p>A copied data directory looks the same as a moved one, so every start first checks whether this member is already
 * running.
 */
final class Relocation {
    private static final Logger LOG = LoggerFactory.getLogger(Relocation.class);

    private final ReplicaOptions options;
    private final RaftPort raft;
    private final KnownEndpoints endpoints;
    private final Endpoints here;
    /** The members' addresses in the configuration at startup, by Raft id. */
    private final Map<String, Endpoints> listed;

    private final @Nullable Endpoints before;
    /**
     * Whether the configuration has a different address for this member, and that difference was not already recorded.
     */
    private final boolean elsewhere;
    /** Used by one thread once the member is running. */
    private boolean moved;

    private @Nullable OwnEndpointsFile saved;

    Relocation(ReplicaOptions options, RaftPort raft, KnownEndpoints endpoints) {
        this.options = options;
        this.raft = raft;
        this.endpoints = endpoints;
        this.here = options.initialMembers().stream()
                .filter(member -> member.name().equals(options.self().name()))
                .findFirst()
                .map(Endpoints::of)
                .orElse(Endpoints.of(options.self()));
        this.listed = OwnEndpointsFile.listed(options);
        this.before = listed.get(raft.self().toString());
        this.saved = OwnEndpointsFile.read(options.dataDirectory());
        this.elsewhere = before != null && !before.equals(here) && !new OwnEndpointsFile(here, before).equals(saved);
        this.moved = elsewhere && (saved != null || listedFromSettings(listed.size()));
    }

    /**
     * Whether the configuration's addresses came from the settings. This decides for a data directory of an older
     * version, which has no address file. In those versions, founding members were listed as in their settings, and
     * joined members as the operator typed them.
     */
    private boolean listedFromSettings(int members) {
        int set = options.initialMembers().size();
        return set > 1 || (set == 1 && members == 1);
    }

    /**
     * Checks at this member's old address, and with the other members, whether this member is already running.
     *
     * @throws ReplicaException if it is, because one of the two data directories is then a copy
     */
    void requireNoDuplicate() {
        Endpoints old = before;
        if (old == null) {
            return;
        }
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        if (elsewhere && !old.client().equals(here.client())) {
            responses.add(new DuplicateMemberCheck(endpoints)
                    .requireNotRunning(raft.self().toString(), old.client()));
        }
        // An address that the operator typed may differ permanently from the one in the settings.
        Endpoints reached = moved ? here : old;
        listed.forEach((id, place) -> {
            if (!id.equals(raft.self().toString())) {
                responses.add(announce(endpoints.exactlyAt(set(id).orElse(place).client()), reached));
            }
        });
        long deadline = System.nanoTime() + DuplicateMemberCheck.TIMEOUT.toNanos();
        for (CompletableFuture<Void> response : responses) {
            requireNoDuplicate(response, deadline);
        }
    }

    private void requireNoDuplicate(CompletableFuture<Void> response, long deadline) {
        try {
            response.copy().get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            StoreException failure = GrpcErrors.fromGrpc(e);
            if (failure.code() == ErrorCode.MEMBER_EXISTS) {
                throw new ReplicaException(
                        "data directory " + options.dataDirectory() + ": " + failure.getMessage()
                                + ", so one of the two directories is a copy (expected: the other node is"
                                + " stopped, if this node is to be the member). To create a separate"
                                + " cluster, save a snapshot (store snapshot save) and restore it under"
                                + " another name (store snapshot restore)",
                        e);
            }
        } catch (TimeoutException e) {
            // A member that does not respond raises no objection.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A member's address in the settings, if this member was moved: all members may have moved together. */
    private Optional<Endpoints> set(String id) {
        return options.initialMembers().stream()
                .filter(member -> moved && member.name().equals(RaftIds.name(id)))
                .map(Endpoints::of)
                .findFirst();
    }

    /** Called when Ratis has read the configuration and is about to contact the other members. */
    void started() {
        if (moved) {
            LOG.warn(
                    "member {} was moved: from={} to={}; contacting the other members at their addresses"
                            + " in cluster.members",
                    options.self().name(),
                    before,
                    here);
            for (RaftPeer member : raft.members()) {
                set(member.getId().toString()).ifPresent(place -> endpoints.assumed(member, place));
            }
        }
        check();
    }

    /** Updates the addresses of all members. One thread calls this several times a second. */
    void check() {
        List<RaftPeer> members = raft.members();
        for (RaftPeer member : members) {
            if (member.getId().equals(raft.self())) {
                checkOwnAddress(member, members);
            }
        }
        endpoints.update(members);
        for (RaftPeer member : members) {
            if (!member.getId().equals(raft.self())) {
                raft.routes().point(endpoints.of(member).of(member, member.getPriority()));
            }
        }
    }

    private void checkOwnAddress(RaftPeer self, List<RaftPeer> members) {
        Endpoints listed = Endpoints.of(self);
        if (!moved || listed.equals(here)) {
            moved = false;
            save(new OwnEndpointsFile(here, listed));
            return;
        }
        endpoints.announced(self, here);
        for (RaftPeer member : members) {
            if (!member.getId().equals(raft.self())) {
                var _ = announce(endpoints.exactlyAt(endpoints.of(member).client()), here);
            }
        }
    }

    private CompletableFuture<Void> announce(MemberCalls other, Endpoints place) {
        MoveChange move = MoveChange.newBuilder()
                .setId(raft.self().toString())
                .setRaftEndpoint(place.raft())
                .setClientEndpoint(place.client())
                .build();
        return other.changeMembership(
                MembershipChange.newBuilder().setMove(move).build());
    }

    private void save(OwnEndpointsFile now) {
        if (now.equals(saved)) {
            return;
        }
        try {
            now.write(options.dataDirectory());
            saved = now;
        } catch (IOException e) {
            LOG.warn("cannot record the address of this member: {}", e.toString());
        }
    }
}
