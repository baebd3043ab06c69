package dev.store.server.etcd.kv;

import dev.store.api.Limits;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.GrantLease;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.RevokeLease;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.v3.LeaseGrantRequest;
import dev.store.server.etcd.v3.LeaseGrantResponse;
import dev.store.server.etcd.v3.LeaseGrpc;
import dev.store.server.etcd.v3.LeaseKeepAliveRequest;
import dev.store.server.etcd.v3.LeaseKeepAliveResponse;
import dev.store.server.etcd.v3.LeaseLeasesRequest;
import dev.store.server.etcd.v3.LeaseLeasesResponse;
import dev.store.server.etcd.v3.LeaseRevokeRequest;
import dev.store.server.etcd.v3.LeaseRevokeResponse;
import dev.store.server.etcd.v3.LeaseStatus;
import dev.store.server.etcd.v3.LeaseTimeToLiveRequest;
import dev.store.server.etcd.v3.LeaseTimeToLiveResponse;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.LeaseAuthorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.auth.VisibleLeases;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.read.CallDeadline;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** etcd's Lease service. Its TTLs are in whole seconds. */
public final class EtcdLeases implements BindableService {
    /** etcd rejects a longer TTL. */
    private static final long MAX_TTL_SECONDS = 9_000_000_000L;

    /**
     * The maximum number of keepalives in flight on a stream. Each names one lease, and a client renews all its leases
     * on one stream.
     */
    private static final int MAX_KEEP_ALIVES_IN_FLIGHT = 500;

    private static final SecureRandom IDS = new SecureRandom();

    private final EtcdContext context;
    private final LeaseAuthorizer leaseAuthorizer;

    public EtcdLeases(EtcdContext context, LeaseAuthorizer leaseAuthorizer) {
        this.leaseAuthorizer = leaseAuthorizer;
        this.context = context;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(LeaseGrpc.getServiceDescriptor(), Caller.ETCD)
                .unary(LeaseGrpc.getLeaseGrantMethod(), MethodPermission.writeLeases(), this::leaseGrant)
                .as(WorkClass.REGISTRATION)
                .unary(LeaseGrpc.getLeaseRevokeMethod(), MethodPermission.writeLeases(), this::leaseRevoke)
                .as(WorkClass.ADMINISTRATION)
                .unary(LeaseGrpc.getLeaseTimeToLiveMethod(), MethodPermission.readLeases(), this::leaseTimeToLive)
                .unary(LeaseGrpc.getLeaseLeasesMethod(), MethodPermission.readLeases(), this::leaseLeases)
                .pipelined(
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        MethodPermission.writeLeases(),
                        MAX_KEEP_ALIVES_IN_FLIGHT,
                        this::leaseKeepAlive)
                .as(WorkClass.HEARTBEAT)
                .bound();
    }

    private CompletableFuture<LeaseGrantResponse> leaseGrant(Caller caller, LeaseGrantRequest request) {
        if (request.getTTL() > MAX_TTL_SECONDS) {
            throw EtcdErrors.leaseTtlTooLarge();
        }
        if (request.getID() < 0) {
            throw EtcdErrors.invalid("lease ID: " + request.getID() + " (expected: at least 0)");
        }
        return grant(caller, request.getID(), request.getTTL())
                .thenApply(result -> LeaseGrantResponse.newBuilder()
                        .setHeader(context.headers().at(result.getRevision()))
                        .setID(result.getGrantLease().getLeaseId())
                        .setTTL(seconds(result.getGrantLease().getTtlMs()))
                        .build());
    }

    /**
     * Grants a lease. The TTL is clamped to Store's minimum and maximum, and the response has the granted TTL.
     *
     * @param id 0 to let the member choose an id
     */
    public CompletableFuture<CommandResult> grant(Caller caller, long id, long ttlSeconds) {
        long bounded =
                Math.min(Limits.LEASE_TTL_MAX.toSeconds(), Math.max(Limits.LEASE_TTL_MIN.toSeconds(), ttlSeconds));
        return propose(caller.command()
                .setGrantLease(GrantLease.newBuilder()
                        .setLeaseId(id == 0 ? randomId() : id)
                        .setTtlMs(bounded * 1_000)));
    }

    private CompletableFuture<LeaseRevokeResponse> leaseRevoke(Caller caller, LeaseRevokeRequest request) {
        if (request.getID() <= 0) {
            throw EtcdErrors.leaseNotFound();
        }
        return propose(caller.command().setRevokeLease(RevokeLease.newBuilder().setLeaseId(request.getID())))
                .thenApply(result -> LeaseRevokeResponse.newBuilder()
                        .setHeader(context.headers().at(result.getRevision()))
                        .build());
    }

    private CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(Caller caller, LeaseKeepAliveRequest request) {
        if (request.getID() <= 0) {
            return CompletableFuture.completedFuture(
                    alive(request, context.replica().info().revision(), 0));
        }
        return leaseAuthorizer
                .keepAlive(caller, LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName(), request.getID())
                .thenApply(reply -> renewed(request, reply));
    }

    private LeaseKeepAliveResponse renewed(LeaseKeepAliveRequest request, KeepAliveReply reply) {
        return alive(request, reply.getRevision(), seconds(reply.getLeases(0).getTtlMs()));
    }

    private LeaseKeepAliveResponse alive(LeaseKeepAliveRequest request, long revision, long ttlSeconds) {
        return LeaseKeepAliveResponse.newBuilder()
                .setHeader(context.headers().at(revision))
                .setID(request.getID())
                .setTTL(ttlSeconds)
                .build();
    }

    private CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(Caller caller, LeaseTimeToLiveRequest request) {
        if (request.getID() <= 0) {
            return CompletableFuture.completedFuture(
                    notFound(request, context.replica().info().revision()));
        }
        return leaseAuthorizer
                .timeToLive(caller, LeaseGrpc.getLeaseTimeToLiveMethod().getFullMethodName(), request.getID())
                .thenCompose(reply -> timeToLive(caller, request, reply));
    }

    private CompletableFuture<LeaseTimeToLiveResponse> timeToLive(
            Caller caller, LeaseTimeToLiveRequest request, TimeToLiveReply reply) {
        if (!reply.getFound()) {
            return CompletableFuture.completedFuture(notFound(request, reply.getRevision()));
        }
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(context.headers().at(reply.getRevision()))
                .setID(request.getID())
                .setTTL(reply.getRemainingMs() / 1_000)
                .setGrantedTTL(seconds(reply.getGrantedTtlMs()));
        if (!request.getKeys()) {
            return CompletableFuture.completedFuture(response.build());
        }
        // The TTL came from the leader, but the keys come from this member, so it must have applied the same revision.
        // The limit on keys per lease bounds the response.
        return context.reads().large(EtcdContext.atLeast(reply.getRevision()), view -> {
            String method = LeaseGrpc.getLeaseTimeToLiveMethod().getFullMethodName();
            leaseAuthorizer.requireReadableKeys(caller, method, context.replica().lease(request.getID()).stream());
            return response.addAllKeys(
                            VisibleLeases.to(caller, context.replica()).keys(request.getID()))
                    .build();
        });
    }

    private LeaseTimeToLiveResponse notFound(LeaseTimeToLiveRequest request, long revision) {
        return LeaseTimeToLiveResponse.newBuilder()
                .setHeader(context.headers().at(revision))
                .setID(request.getID())
                .setTTL(-1)
                .build();
    }

    private CompletableFuture<LeaseLeasesResponse> leaseLeases(Caller caller, LeaseLeasesRequest request) {
        return context.reads().large(ReadOptions.getDefaultInstance(), view -> {
            String method = LeaseGrpc.getLeaseLeasesMethod().getFullMethodName();
            leaseAuthorizer.requireReadableKeys(caller, method, context.replica().leases().stream());
            LeaseLeasesResponse.Builder response =
                    LeaseLeasesResponse.newBuilder().setHeader(context.headers().at(view.revision()));
            VisibleLeases.to(caller, context.replica())
                    .leases(0)
                    .forEach(shown -> response.addLeases(
                            LeaseStatus.newBuilder().setID(shown.lease().id())));
            return response.build();
        });
    }

    private CompletableFuture<CommandResult> propose(Command.Builder command) {
        Duration left = CallDeadline.remaining();
        return context.initialRevision()
                .before(() -> context.replica().propose(command.build(), left))
                .thenApply(UnaryResponses::successful);
    }

    /** Rounds up, because a TTL of 0 would mean that the lease does not exist. */
    private static long seconds(long ms) {
        return (ms + 999) / 1_000;
    }

    private static long randomId() {
        // Positive and never 0; 62 random bits do not collide.
        return (IDS.nextLong() >>> 2) + 1;
    }
}
