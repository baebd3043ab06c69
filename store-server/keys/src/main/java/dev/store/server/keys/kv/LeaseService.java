package dev.store.server.keys.kv;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrantResponse;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseInfo;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.LeaseKeepAliveResponse;
import dev.store.api.v1.LeaseKeepAliveResult;
import dev.store.api.v1.LeaseListRequest;
import dev.store.api.v1.LeaseListResponse;
import dev.store.api.v1.LeasePreviewRevokeRequest;
import dev.store.api.v1.LeasePreviewRevokeResponse;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LeaseRevokeResponse;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.LeaseTimeToLiveResponse;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.LeaseDigest;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.GrantLease;
import dev.store.raft.v1.RenewedLease;
import dev.store.raft.v1.RevokeLease;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.LeaseAuthorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.auth.VisibleLeases;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.kernel.read.CallDeadline;
import dev.store.server.kernel.read.Reads;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.security.SecureRandom;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The {@code store.v1.Lease} service: grants, renews, revokes and lists leases. */
public final class LeaseService implements BindableService {
    /** The limit on keepalive requests in flight per stream. Each request can name thousands of leases. */
    private static final int MAX_KEEP_ALIVES_IN_FLIGHT = 16;

    private static final SecureRandom IDS = new SecureRandom();

    private final Replica replica;
    private final Reads reads;
    private final ResponseHeaders headers;
    private final LeaseAuthorizer leaseAuthorizer;

    public LeaseService(Replica replica, Reads reads, ResponseHeaders headers, LeaseAuthorizer leaseAuthorizer) {
        this.leaseAuthorizer = leaseAuthorizer;
        this.replica = replica;
        this.reads = reads;
        this.headers = headers;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(LeaseGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(LeaseGrpc.getGrantMethod(), MethodPermission.writeLeases(), this::grant)
                .as(WorkClass.REGISTRATION)
                .unary(LeaseGrpc.getRevokeMethod(), MethodPermission.writeLeases(), this::revoke)
                .as(WorkClass.ADMINISTRATION)
                .pipelined(
                        LeaseGrpc.getKeepAliveMethod(),
                        MethodPermission.writeLeases(),
                        MAX_KEEP_ALIVES_IN_FLIGHT,
                        this::keepAlive)
                .as(WorkClass.HEARTBEAT)
                .unary(LeaseGrpc.getPreviewRevokeMethod(), MethodPermission.readLeases(), this::previewRevoke)
                .unary(LeaseGrpc.getTimeToLiveMethod(), MethodPermission.readLeases(), this::timeToLive)
                .unary(LeaseGrpc.getListMethod(), MethodPermission.readLeases(), this::list)
                .bound();
    }

    private CompletableFuture<LeaseGrantResponse> grant(Caller caller, LeaseGrantRequest request) {
        Requests.grant(request.getTtlMs(), request.getLeaseId());
        GrantLease grant = GrantLease.newBuilder()
                .setLeaseId(request.getLeaseId() == 0 ? randomId() : request.getLeaseId())
                .setTtlMs(request.getTtlMs())
                .build();
        return propose(caller.command().setGrantLease(grant))
                .thenApply(result -> LeaseGrantResponse.newBuilder()
                        .setHeader(headers.at(result.getRevision()))
                        .setLeaseId(result.getGrantLease().getLeaseId())
                        .setTtlMs(result.getGrantLease().getTtlMs())
                        .build());
    }

    private CompletableFuture<LeaseRevokeResponse> revoke(Caller caller, LeaseRevokeRequest request) {
        Requests.leaseId(request.getLeaseId());
        int digestBytes = request.getExpectedDigest().size();
        if (digestBytes != 0 && digestBytes != LeaseDigest.BYTES) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "expected_digest: " + digestBytes + " bytes (expected: the digest of a preview)");
        }
        RevokeLease revoke = RevokeLease.newBuilder()
                .setLeaseId(request.getLeaseId())
                .setExpectedDigest(request.getExpectedDigest())
                .build();
        return propose(caller.command().setRevokeLease(revoke))
                .thenApply(result -> LeaseRevokeResponse.newBuilder()
                        .setHeader(headers.at(result.getRevision()))
                        .setDeleted(result.getRevokeLease().getDeleted())
                        .build());
    }

    private CompletableFuture<LeasePreviewRevokeResponse> previewRevoke(
            Caller caller, LeasePreviewRevokeRequest request) {
        Requests.leaseId(request.getLeaseId());
        return reads.large(
                ReadOptions.getDefaultInstance(),
                view -> RevocationPreview.of(VisibleLeases.to(caller, replica).revocation(request.getLeaseId()))
                        .setHeader(headers.at(view.revision()))
                        .build());
    }

    private CompletableFuture<LeaseKeepAliveResponse> keepAlive(Caller caller, LeaseKeepAliveRequest request) {
        Requests.keepAlive(request.getLeaseIdsList());
        return leaseAuthorizer
                .keepAliveAllowed(caller, LeaseGrpc.getKeepAliveMethod().getFullMethodName(), request.getLeaseIdsList())
                .thenApply(renewals -> renewed(request, renewals));
    }

    private LeaseKeepAliveResponse renewed(LeaseKeepAliveRequest request, LeaseAuthorizer.Renewals renewals) {
        LeaseKeepAliveResponse.Builder response = LeaseKeepAliveResponse.newBuilder()
                .setHeader(headers.at(renewals.reply().getRevision()));
        Iterator<RenewedLease> renewed = renewals.reply().getLeasesList().iterator();
        for (long id : request.getLeaseIdsList()) {
            boolean denied = renewals.denied().contains(id);
            response.addResults(LeaseKeepAliveResult.newBuilder()
                    .setLeaseId(id)
                    .setDenied(denied)
                    .setTtlMs(denied ? 0 : renewed.next().getTtlMs()));
        }
        return response.build();
    }

    private CompletableFuture<LeaseListResponse> list(Caller caller, LeaseListRequest request) {
        Requests.leaseList(request.getAfterLeaseId(), request.getLimit());
        int limit = request.getLimit() == 0 ? Limits.PAGE_ENTRIES : request.getLimit();
        return reads.large(request.getRead(), view -> {
            List<VisibleLeases.VisibleLease> found = VisibleLeases.to(caller, replica)
                    .leases(request.getAfterLeaseId())
                    .limit(limit + 1L)
                    .toList();
            LeaseListResponse.Builder response = LeaseListResponse.newBuilder()
                    .setHeader(headers.at(view.revision()))
                    .setMore(found.size() > limit);
            found.stream().limit(limit).map(LeaseService::info).forEach(response::addLeases);
            return response.build();
        });
    }

    private CompletableFuture<LeaseTimeToLiveResponse> timeToLive(Caller caller, LeaseTimeToLiveRequest request) {
        Requests.leaseId(request.getLeaseId());
        return leaseAuthorizer
                .timeToLive(caller, LeaseGrpc.getTimeToLiveMethod().getFullMethodName(), request.getLeaseId())
                .thenCompose(reply -> timeToLive(caller, request, reply));
    }

    private CompletableFuture<LeaseTimeToLiveResponse> timeToLive(
            Caller caller, LeaseTimeToLiveRequest request, TimeToLiveReply reply) {
        if (!reply.getFound()) {
            throw new StoreException(
                    ErrorCode.LEASE_NOT_FOUND,
                    "lease_id: " + request.getLeaseId() + " (expected: a lease of namespace " + caller.namespace()
                            + ")");
        }
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(headers.at(reply.getRevision()))
                .setLeaseId(request.getLeaseId())
                .setGrantedTtlMs(reply.getGrantedTtlMs())
                .setRemainingMs(reply.getRemainingMs())
                .setGrantedAtMs(reply.getGrantedAtMs());
        if (!request.getKeys()) {
            return CompletableFuture.completedFuture(response.build());
        }
        // The TTL came from the leader, but the keys are read locally, so this member must have applied the leader's
        // revision.
        ReadOptions read = ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(reply.getRevision())
                .build();
        return reads.large(
                read,
                view -> response.addAllKeys(keys(caller, request.getLeaseId()))
                        .setMayRevoke(VisibleLeases.to(caller, replica).mayRevoke(request.getLeaseId()))
                        .build());
    }

    private List<ByteString> keys(Caller caller, long leaseId) {
        List<ByteString> keys = VisibleLeases.to(caller, replica).keys(leaseId);
        long bytes = keys.stream().mapToLong(ByteString::size).sum();
        if (bytes > Limits.RESULT_BYTES) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "keys of the lease: " + bytes + " bytes (expected: at most " + Limits.RESULT_BYTES + ")");
        }
        return keys;
    }

    private CompletableFuture<CommandResult> propose(Command.Builder command) {
        return replica.propose(command.build(), CallDeadline.remaining()).thenApply(UnaryResponses::successful);
    }

    private static LeaseInfo info(VisibleLeases.VisibleLease shown) {
        return LeaseInfo.newBuilder()
                .setLeaseId(shown.lease().id())
                .setGrantedTtlMs(shown.lease().ttlMs())
                .setAttachedKeys(shown.attachedKeys())
                .build();
    }

    private static long randomId() {
        // Always positive. With 62 random bits, collisions are negligible.
        return (IDS.nextLong() >>> 2) + 1;
    }
}
