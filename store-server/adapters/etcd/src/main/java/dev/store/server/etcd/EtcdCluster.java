package dev.store.server.etcd;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.MembershipChange;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.protocol.EtcdMethodPermissions;
import dev.store.server.etcd.v3.ClusterGrpc;
import dev.store.server.etcd.v3.Member;
import dev.store.server.etcd.v3.MemberAddRequest;
import dev.store.server.etcd.v3.MemberAddResponse;
import dev.store.server.etcd.v3.MemberListRequest;
import dev.store.server.etcd.v3.MemberListResponse;
import dev.store.server.etcd.v3.MemberPromoteRequest;
import dev.store.server.etcd.v3.MemberPromoteResponse;
import dev.store.server.etcd.v3.MemberRemoveRequest;
import dev.store.server.etcd.v3.MemberRemoveResponse;
import dev.store.server.etcd.v3.MemberUpdateRequest;
import dev.store.server.etcd.v3.MemberUpdateResponse;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.settings.TlsMode;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/** etcd's Cluster service, which lists and changes the members. */
final class EtcdCluster implements BindableService {
    private final Replica replica;
    private final EtcdHeaders headers;
    private final MembershipChangeRetrier changes;
    private final Reads reads;
    private final TlsMode tls;

    EtcdCluster(EtcdContext context, ScheduledExecutorService timer, TlsMode tls) {
        this.reads = context.reads();
        this.tls = tls;
        this.replica = context.replica();
        this.headers = context.headers();
        this.changes = new MembershipChangeRetrier(replica::changeMembership, timer);
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(ClusterGrpc.getServiceDescriptor(), Caller.ETCD, WorkClass.ADMINISTRATION)
                .unary(ClusterGrpc.getMemberListMethod(), MethodPermission.anyPermission(), this::memberList)
                .unary(ClusterGrpc.getMemberAddMethod(), EtcdMethodPermissions.manage(), this::memberAdd)
                .unary(ClusterGrpc.getMemberPromoteMethod(), EtcdMethodPermissions.manage(), this::memberPromote)
                .unary(ClusterGrpc.getMemberRemoveMethod(), EtcdMethodPermissions.manage(), this::memberRemove)
                .unary(ClusterGrpc.getMemberUpdateMethod(), EtcdMethodPermissions.manage(), this::memberUpdate)
                .bound();
    }

    private CompletableFuture<MemberListResponse> memberList(Caller caller, MemberListRequest request) {
        MemberUrls urls = MemberUrls.forCurrentCall(tls);
        CompletableFuture<?> current = request.getLinearizable()
                ? reads.fresh(ReadOptions.getDefaultInstance())
                : CompletableFuture.completedFuture(null);
        return current.thenApply(done -> MemberListResponse.newBuilder()
                .setHeader(headers.withoutRevision())
                .addAllMembers(members(urls))
                .build());
    }

    /** A voter is added as a learner, and promoted as soon as it has caught up. */
    private CompletableFuture<MemberAddResponse> memberAdd(Caller caller, MemberAddRequest request) {
        MemberUrls urls = MemberUrls.forCurrentCall(tls);
        AddLearnerChange member = urls.parse(request.getPeerURLsList());
        CompletableFuture<Void> added =
                changes.change(change(caller).setAddLearner(member).build());
        CompletableFuture<Void> done = request.getIsLearner()
                ? added
                : added.thenCompose(learning -> changes.promote(promotion(caller, member.getName())));
        return done.thenApply(changed -> MemberAddResponse.newBuilder()
                .setHeader(headers.withoutRevision())
                .setMember(Member.newBuilder()
                        .setID(idOf(member.getName()))
                        .addPeerURLs(urls.peer(member.getRaftEndpoint()))
                        .setIsLearner(request.getIsLearner()))
                .addAllMembers(members(urls))
                .build());
    }

    private static MembershipChange.Builder change(Caller caller) {
        return MembershipChange.newBuilder().setAsker(caller.asker());
    }

    private static MembershipChange promotion(Caller caller, String name) {
        return change(caller).setPromote(name).build();
    }

    private CompletableFuture<MemberPromoteResponse> memberPromote(Caller caller, MemberPromoteRequest request) {
        MemberUrls urls = MemberUrls.forCurrentCall(tls);
        MemberAddress member = named(request.getID());
        if (!member.learner()) {
            throw EtcdErrors.memberNotLearner();
        }
        return changes.change(promotion(caller, member.name()))
                .thenApply(done -> MemberPromoteResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .addAllMembers(members(urls))
                        .build());
    }

    private CompletableFuture<MemberRemoveResponse> memberRemove(Caller caller, MemberRemoveRequest request) {
        MemberUrls urls = MemberUrls.forCurrentCall(tls);
        MemberAddress member = named(request.getID());
        return changes.change(change(caller).setRemove(member.name()).build())
                .thenApply(done -> MemberRemoveResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .addAllMembers(members(urls).stream()
                                .filter(each -> each.getID() != request.getID())
                                .toList())
                        .build());
    }

    /** Accepts only the member's current URL, because this API cannot change a member's address. */
    private CompletableFuture<MemberUpdateResponse> memberUpdate(Caller caller, MemberUpdateRequest request) {
        MemberUrls urls = MemberUrls.forCurrentCall(tls);
        MemberAddress member = named(request.getID());
        String url = urls.peer(member.raftEndpoint());
        if (!urls.isExactly(request.getPeerURLsList(), member.raftEndpoint())) {
            throw EtcdErrors.failedPrecondition("member \"" + member.name() + "\" is reached at " + url
                    + " and its address cannot be changed through etcd's API (expected: that URL; to move"
                    + " the member, restart it at the new address)");
        }
        return CompletableFuture.completedFuture(MemberUpdateResponse.newBuilder()
                .setHeader(headers.withoutRevision())
                .addAllMembers(members(urls))
                .build());
    }

    private MemberAddress named(long id) {
        return replica.info().members().stream()
                .filter(member -> member.id() == id)
                .findFirst()
                .orElseThrow(EtcdErrors::memberNotFound);
    }

    /** The id of a member; 0 if this member does not know it yet. */
    private long idOf(String name) {
        return replica.info().members().stream()
                .filter(member -> member.name().equals(name))
                .mapToLong(MemberAddress::id)
                .findFirst()
                .orElse(0);
    }

    private List<Member> members(MemberUrls urls) {
        ReplicaInfo info = replica.info();
        return info.members().stream()
                .map(member -> Member.newBuilder()
                        .setID(member.id())
                        .setName(member.name())
                        .addPeerURLs(urls.peer(member.raftEndpoint()))
                        .addClientURLs(urls.client(member.clientEndpoint()))
                        .setIsLearner(member.learner())
                        .build())
                .toList();
    }
}
