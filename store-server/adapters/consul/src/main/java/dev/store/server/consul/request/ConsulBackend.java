package dev.store.server.consul.request;

import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Port;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.LeaderContact;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.authz.LeaseAccess;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.lease.LeaseState;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.model.SessionId;
import dev.store.server.consul.model.StoredFields;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.directory.ServiceIndex;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.auth.VisibleLeases;
import dev.store.server.kernel.collections.ConcatenatedList;
import dev.store.server.kernel.collections.LazyLists;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.records.InitialRevision;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives Consul's route handlers direct access to this member's state: the caller's permissions, and the local services,
 * keys and leases. Handlers use it for data that they cannot get through a gRPC call with the caller's permissions.
 *
 * <p>For example, Consul's clients name an instance by its id alone, so it must be looked up among services that the
 * caller may not list. A route must filter this data by {@link ConsulPermissions} before it returns any of it. Futures
 * for a request complete on the request's event loop.
 */
public final class ConsulBackend {
    /** The service under which Consul lists its servers. */
    static final String MEMBERS = "consul";

    private static final Caller JOB = Caller.job("consul");
    private static final int HISTORY_BYTES = 64 << 10;

    private final AdapterCalls calls;
    private final ServerContext context;
    private final ServiceDirectory services;
    private final RegionView regions;
    private final CatalogChanges changes;
    private final ServiceIndex byAgent;
    private final InitialRevision initialRevision;

    public ConsulBackend(AdapterCalls calls, ServerContext context, ServiceDirectory services, RegionView regions) {
        this.regions = regions;
        this.calls = calls;
        this.context = context;
        this.services = services;
        this.changes = new CatalogChanges(services, context.threads().watches());
        this.byAgent = new ServiceIndex(services, InstanceIdLookup::agents);
        this.initialRevision = new InitialRevision(context.replica(), context.reads(), "consul");
        services.addListener(changes);
    }

    /** The services by the hosts whose agents list their instances. */
    ServiceIndex byAgent() {
        return byAgent;
    }

    CatalogChanges changes() {
        return changes;
    }

    RegionView regions() {
        return regions;
    }

    /** The other datacenters, which are the linked regions. */
    public Set<String> linkedRegions() {
        return regions.links().keySet();
    }

    public AdapterCalls calls() {
        return calls;
    }

    /** Runs a computation on the work pool. It stops when the client disconnects. */
    public <T> CompletableFuture<T> compute(ConsulRequest request, Supplier<T> work) {
        Caller client = Caller.anonymous(request.callerAddress(), Caller.STORE)
                .in(request.namespace())
                .until(request.context().log()::isComplete);
        return request.onEventLoop(context.reads().pool().searches().submit(client, work));
    }

    /** The namespace of a request, never empty; fails if it is not a valid name. */
    public static String namespace(ConsulRequest request) {
        return Requests.namespace(request.namespace());
    }

    /** The caller's permissions. This checks none, so the route must go on to make an authorized call. */
    public CompletableFuture<ConsulPermissions> permissions(ConsulRequest request) {
        if (context.authorizer().table().mode() == AccessMode.ACCESS_MODE_OFF) {
            Caller anonymous =
                    Caller.anonymous(request.callerAddress(), Caller.STORE).in(request.namespace());
            return CompletableFuture.completedFuture(
                    new ConsulPermissions(anonymous, PermissionSet.ALL, PermissionSet.ALL));
        }
        return permissions(request, calls.identify(request.context()));
    }

    /** Fails unless the caller has a permission on at least one service of the namespace. */
    public CompletableFuture<ConsulPermissions> requireSomeService(ConsulRequest request) {
        String namespace = namespace(request);
        return authorize(
                request, (permissions, caller) -> permissions.requireSome(AccessKind.ACCESS_KIND_SERVICES, namespace));
    }

    /** Fails unless the caller has any permission, which is enough to list the members. */
    public CompletableFuture<ConsulPermissions> requireAny(ConsulRequest request) {
        return authorize(request, (permissions, _) -> permissions.requireAny());
    }

    /** Fails unless the caller may perform the action on the service. */
    public CompletableFuture<ConsulPermissions> requireService(
            ConsulRequest request, AccessAction action, String service) {
        RequiredPermission required = new RequiredPermission(
                List.of(action), AccessKind.ACCESS_KIND_SERVICES, namespace(request), NameRange.of(service));
        return authorize(request, (permissions, caller) -> permissions.require(required));
    }

    /** Fails unless the caller may read all services of the namespace. */
    public CompletableFuture<ConsulPermissions> requireAllServices(ConsulRequest request) {
        RequiredPermission all =
                RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, namespace(request), NameRange.ALL);
        return authorize(request, (permissions, caller) -> permissions.require(all));
    }

    /** Fails if one of the sessions belongs to another team. Call it after a linearizable read, so that this member knows them. */
    public CompletableFuture<?> requireOwnSessions(ConsulRequest request, List<SessionId> sessions) {
        if (sessions.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        String namespace = namespace(request);
        return authorize(request, (permissions, caller) -> {
            LeaseAccess access = LeaseAccess.of(context.authorizer().table(), caller.principal(), permissions);
            for (SessionId session : sessions) {
                LeaseState lease = context.replica().lease(session.lease()).orElse(null);
                if (lease != null && lease.namespace().equals(namespace) && access.isForeign(lease)) {
                    throw access.foreign(lease);
                }
            }
        });
    }

    private CompletableFuture<ConsulPermissions> authorize(
            ConsulRequest request, BiConsumer<PermissionSet, Caller> check) {
        return permissions(request, calls.authorize(request.context(), check));
    }

    private CompletableFuture<ConsulPermissions> permissions(ConsulRequest request, CompletableFuture<Caller> sender) {
        return request.onEventLoop(sender).thenApply(admitted -> {
            AccessTable table = context.authorizer().table();
            Caller caller = admitted.in(request.namespace());
            PermissionSet granted =
                    table.mode() == AccessMode.ACCESS_MODE_OFF ? PermissionSet.ALL : table.permissions(caller);
            return new ConsulPermissions(caller, granted, table.effectivePermissions(caller));
        });
    }

    /** Completes with the revision of the service view, once the view is as fresh as the options require. */
    CompletableFuture<Long> awaitFresh(ConsulRequest request, ReadOptions read) {
        return request.onEventLoop(context.records().freshForClient(read));
    }

    /** Completes once no later write can get the index of an empty result. */
    CompletableFuture<?> awaitInitialRevision(ConsulRequest request, ReadOptions read) {
        return request.onEventLoop(initialRevision.beforeRead(
                read.getConsistency() == ReadConsistency.READ_CONSISTENCY_SERIALIZABLE,
                () -> CompletableFuture.completedFuture(null)));
    }

    /** This member's knowledge of the cluster. */
    public ReplicaInfo replicaInfo() {
        return context.replica().info();
    }

    LeaderContact leaderContact() {
        return context.replica().leaderContact();
    }

    /** This member's view of services. A route must filter it by the caller's permissions. */
    public ServiceDirectory services() {
        return services;
    }

    /** Finds instances for a caller, after a linearizable read. */
    public CompletableFuture<InstanceIdLookup> instanceLookup(ConsulRequest request, ConsulPermissions permissions) {
        return awaitFresh(request, ReadOptions.getDefaultInstance())
                .thenApply(revision -> new InstanceIdLookup(services, permissions, request.callerAddress(), revision));
    }

    /**
     * Renews the lease of a check that the caller may write, by this member's view, which may be stale. Unlike a linearizable read,
     * this works while the member catches up, and pauses expiry if the member cannot reach the leader. A report of a worse status
     * renews nothing.
     *
     * @throws ConsulException if the view has no such check
     */
    public void renewCheck(ConsulRequest request, ConsulPermissions permissions, String check, HealthStatus reported) {
        InstanceIdLookup lookup = new InstanceIdLookup(services, permissions, request.callerAddress(), 0);
        ResolvedInstance owner = lookup.ownerOf(check);
        long lease =
                services.leaseOf(lookup.namespace(), Instances.ref(owner.registered()), StoredFields.checkName(check));
        if (lease != 0
                && lookup.mayWrite(owner)
                && reported.getNumber() <= owner.state().getStatusValue()) {
            var _ = context.replica().keepAliveSoon(lookup.namespace(), List.of(lease));
        }
    }

    /** The entries of those keys that exist, by key, from one linearizable read. */
    public CompletableFuture<Map<ByteString, KeyValue>> read(ConsulRequest request, List<ByteString> keys) {
        Scope scope = Scope.user(namespace(request));
        return request.onEventLoop(context.reads().large(ReadOptions.getDefaultInstance(), view -> {
            Map<ByteString, KeyValue> found = new HashMap<>();
            keys.forEach(key ->
                    view.get(scope.key(key), 0).ifPresent(stored -> found.put(key, stored.toKeyValue(key, true))));
            return found;
        }));
    }

    /**
     * Reads the history of the keys with a prefix after one revision, up to and including another. If it proves that only the values of
     * existing entries were replaced, completes with the revision of the last such write, or with 0 if there was none. The cost follows the
     * number of those revisions.
     */
    public CompletableFuture<OptionalLong> lastOverwrite(
            ConsulRequest request, ByteString prefix, long after, long through) {
        if (through <= after) {
            return CompletableFuture.completedFuture(OptionalLong.of(0));
        }
        KeyRange range = KeyRange.prefix(Scope.user(namespace(request)).key(prefix));
        History history = context.replica().history();
        return request.onEventLoop(context.reads().pool().submit(() -> {
            try {
                History.HistoryPage page =
                        history.read(after + 1, through, range, HISTORY_BYTES, /* withPrevious= */ false);
                boolean proven = page.throughRevision() >= through
                        && history.importMarks().historyStart(range) <= after
                        && page.revisions().stream()
                                .flatMap(each -> each.events().stream())
                                .allMatch(ConsulBackend::isOverwrite);
                return proven
                        ? OptionalLong.of(
                                page.revisions().isEmpty()
                                        ? 0
                                        : page.revisions().getLast().revision())
                        : OptionalLong.empty();
            } catch (StoreException e) {
                if (e.code() != ErrorCode.COMPACTED) {
                    throw e;
                }
                return OptionalLong.empty();
            }
        }));
    }

    private static boolean isOverwrite(KeyEvent event) {
        KeyRecord written = event.current();
        return written != null
                && written.version() > 1
                && written.importRevision() == 0
                && !CompanionKeys.isHidden(ScopedKey.key(event.scopedKey()));
    }

    /** Filters out the keys of other teams' sessions, except for sessions that hold a key that the caller may read. */
    public CompletableFuture<List<KeyValue>> visibleSessions(ConsulRequest request, List<KeyValue> sessions) {
        return permissions(request)
                .thenCompose(permissions -> permissions.seesAllSessions()
                        ? CompletableFuture.completedFuture(sessions)
                        : request.onEventLoop(context.reads().large(Reads.LOCAL, view -> {
                            VisibleLeases visibleLeases = VisibleLeases.to(permissions.caller(), context.replica());
                            return sessions.stream()
                                    .filter(session -> context.replica()
                                            .lease(session.getLeaseId())
                                            .filter(visibleLeases::isVisible)
                                            .isPresent())
                                    .toList();
                        })));
    }

    /** Whether this member knows a lease. */
    public boolean hasLease(long leaseId) {
        return context.replica().lease(leaseId).isPresent();
    }

    /** Grants a lease as an internal job, which is exempt from quotas. */
    public CompletableFuture<?> grantBeyondQuota(ConsulRequest request, long leaseId, long ttlMs) {
        return request.onEventLoop(context.records()
                .commit(RecordCommand.by(JOB.in(request.namespace()))
                        .grant(leaseId, ttlMs)
                        .build()));
    }

    /**
     * Revokes a lease that this request has granted, if no key is attached to it. If that fails, the lease expires by
     * itself.
     */
    public void revokeIfEmpty(ConsulRequest request, long leaseId) {
        if (context.replica()
                .lease(leaseId)
                .filter(lease -> lease.attachedKeys() == 0)
                .isPresent()) {
            var _ = context.records()
                    .commit(RecordCommand.by(JOB.in(request.namespace()))
                            .revoke(leaseId)
                            .build());
        }
    }

    /**
     * The matching instances of the named services in this member's view, which has reached at least the given
     * revision.
     *
     * @param wanted null for all instances
     */
    static ServiceReads.Result find(
            ServiceDirectory services,
            String namespace,
            long revision,
            Collection<String> names,
            @Nullable Predicate<InstanceState> wanted) {
        List<List<InstanceState>> instances = new ArrayList<>();
        long index = 0;
        for (String name : names) {
            ResolvedService service = services.service(namespace, name);
            if (service != null) {
                List<InstanceState> some =
                        wanted == null ? service.instances() : LazyLists.filter(service.instances(), wanted);
                if (!some.isEmpty()) {
                    instances.add(some);
                }
                index = Math.max(index, service.revision());
            }
        }
        return new ServiceReads.Result(new ConcatenatedList<>(instances), List.of(), index, Math.max(revision, index));
    }

    /** The members of the cluster as the instances of {@link #MEMBERS}, at their Raft addresses. Only the default namespace has them. */
    List<InstanceState> members(String namespace) {
        if (!namespace.equals(Requests.namespace(""))) {
            return List.of();
        }
        List<InstanceState> members = new ArrayList<>();
        Set<String> hosts = new HashSet<>();
        for (ReplicaInfo.MemberAddress member : context.replica().info().members()) {
            HostAndPort raft = HostAndPort.fromString(member.raftEndpoint());
            InstanceState.Builder state = InstanceState.newBuilder()
                    .setInstance(Instance.newBuilder()
                            .setService(MEMBERS)
                            .setNode(raft.getHost())
                            .setId(hosts.add(raft.getHost()) ? MEMBERS : MEMBERS + "-" + member.name())
                            .setAddress(raft.getHost())
                            .addPorts(Port.newBuilder().setNumber(raft.getPortOrDefault(0)))
                            .putAdapterFields(Instances.CONSUL_ADDRESS, ""))
                    .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                    .setCreateRevision(1)
                    .setModRevision(1);
            ResolvedInstance node = services.node(namespace, raft.getHost());
            if (node != null) {
                state.setNode(node.state())
                        .setStatus(node.state().getStatus())
                        .setDrainedByNode(node.registered().getDraining())
                        .getInstanceBuilder()
                        .setDraining(node.registered().getDraining());
            }
            members.add(state.build());
        }
        return Collections.unmodifiableList(members);
    }
}
