package dev.store.server.consul.request;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.LeaderContact;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.consul.protocol.ConsulQueryParams;
import dev.store.server.consul.protocol.PercentDecoder;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.kernel.http.AdapterCalls;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * One request to the Consul API, with the collaborators that its route handler needs.
 *
 * @param pathSuffix the part of the path after the route's prefix, still percent-encoded
 * @param callerAddress the caller's IP address
 * @param store makes in-process calls on behalf of the caller; they are cancelled when the caller disconnects
 */
public record ConsulRequest(
        ServiceRequestContext context,
        HttpMethod method,
        String pathSuffix,
        ConsulQueryParams params,
        HttpData body,
        String callerAddress,
        Channel store,
        ConsulBackend backend,
        LocalLockState lockState) {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** The reads that the copy of another region can answer. */
    private static final Pattern SERVICE_READ =
            Pattern.compile("/v1/(catalog/services$|(catalog|health)/(service|connect)/|health/checks/)");

    /** The requested namespace. Empty means the default namespace, in both Store and Consul. */
    public String namespace() {
        String parameter = params.text("ns");
        return parameter.isEmpty() ? context.request().headers().get("x-consul-namespace", "") : parameter;
    }

    /** Fails if the request is meant for another datacenter, admin partition or peer cluster, or writes to an empty namespace. */
    public void requireThisCluster() {
        if (remoteRegion().isEmpty()) {
            requireDatacenter("dc", namedDatacenter());
        }
        if (method != HttpMethod.GET
                && namespace().isEmpty()
                && (params.has("ns") || context.request().headers().contains("x-consul-namespace"))) {
            throw ConsulException.badRequest(
                    "ns: empty, so the write would go to the namespace default; name it, or leave it out");
        }
        requireDefaultPartition(params.text("partition"));
        requireDefaultPartition(context.request().headers().get("x-consul-partition", ""));
        if (!params.text("peer").isEmpty()) {
            throw ConsulException.badRequest("peer: Store has no cluster peering; leave the parameter out");
        }
    }

    /** The datacenter that the request names; empty if it names none. Consul accepts two names for the parameter. */
    public String namedDatacenter() {
        return params.text(params.text("dc").isEmpty() ? "datacenter" : "dc");
    }

    /** The linked region whose services the request reads; empty if it is about this cluster. */
    public String remoteRegion() {
        String named = namedDatacenter().toLowerCase(Locale.ROOT);
        return backend.linkedRegions().contains(named)
                        && method == HttpMethod.GET
                        && SERVICE_READ.matcher(context.path()).lookingAt()
                ? named
                : "";
    }

    /** Whether this is a request by which a caller finds services or their instances, so that it follows a failover. */
    boolean failsOver() {
        return context.path().equals("/v1/catalog/services")
                || context.path().startsWith("/v1/health/service/")
                || context.path().startsWith("/v1/health/connect/");
    }

    /** Whether the read waits for changes of all instances, passing or not, as Prometheus does for its targets. */
    public boolean takesInventory() {
        return params.has("wait") && !params.isTrue("passing");
    }

    /** The services that a read of this request shows. */
    ServiceDirectory services() {
        if (!remoteRegion().isEmpty()) {
            return backend.services().ofRegion(remoteRegion());
        }
        if (!failsOver()) {
            return backend.services();
        }
        if (takesInventory()) {
            return backend.services().inventory();
        }
        boolean anyVersion = context.path().startsWith("/v1/catalog/")
                || params.values("filter").toString().contains("version");
        return anyVersion ? backend.services().forCallers() : backend.services().ofDefaultVersions();
    }

    /** The region to name in a read of one service. A linked region has no instances of a service that is not imported from it. */
    String sourceOf(String service) {
        String region = remoteRegion();
        return !region.isEmpty()
                        && backend.regions()
                                .importsService(new ImportId(ConsulBackend.namespace(this), region), service)
                ? region
                : "";
    }

    public String datacenter() {
        return lockState.settings().datacenterName();
    }

    public void requireDatacenter(String field, String requested) {
        if (!lockState.settings().serves(requested)) {
            throw new ConsulException(
                    500,
                    "No path to datacenter: " + field + " is " + ConsulJson.quoteForError(requested)
                            + "; leave it out or use " + datacenter() + ", which consul.datacenter sets"
                            + (backend.linkedRegions().isEmpty()
                                    ? ""
                                    : ". Only the services of a linked region can be read"));
        }
    }

    /** Fails if an object in the body names another namespace than the request, or an admin partition. */
    public void requireOwnScope(JsonNode object) {
        String named = ConsulJson.text(object, "Namespace");
        if (!named.isEmpty() && !named.equals(ConsulBackend.namespace(this))) {
            throw ConsulException.badRequest("Namespace: " + ConsulJson.quoteForError(named)
                    + " is not the namespace of the request; name it with ?ns= as well");
        }
        requireDefaultPartition(ConsulJson.text(object, "Partition"));
    }

    private static void requireDefaultPartition(String partition) {
        if (!partition.isEmpty() && !partition.equals("default")) {
            throw ConsulException.badRequest("partition: " + ConsulJson.quoteForError(partition)
                    + " does not exist; Store has no admin partitions");
        }
    }

    /** The decoded part of the path after the route's prefix; fails if it is empty. */
    public String name(String what) {
        String name = PercentDecoder.path(pathSuffix).toStringUtf8();
        if (name.isEmpty()) {
            throw ConsulException.badRequest("Missing " + what);
        }
        return name;
    }

    /**
     * The read consistency that the request asks for. A request with {@code ?max_stale} gets a linearizable read, which
     * meets any bound on staleness.
     */
    public ReadOptions readOptions() {
        boolean bounded = hasMaxStale();
        if (params.has("consistent") && (bounded || params.has("stale") || params.has("cached"))) {
            throw ConsulException.badRequest("Cannot specify ?" + (params.has("cached") ? "cached" : "stale")
                    + " with ?consistent, conflicting semantics.");
        }
        return ReadOptions.newBuilder()
                .setConsistency(
                        params.has("stale") && !bounded
                                ? ReadConsistency.READ_CONSISTENCY_SERIALIZABLE
                                : ReadConsistency.READ_CONSISTENCY_LINEARIZABLE)
                .build();
    }

    /** The contact with the leader that the response reports. Clients use it to bound the age of a stale read. */
    public LeaderContact leaderContact() {
        return params.has("stale") && !hasMaxStale() ? backend.leaderContact() : LeaderContact.CURRENT;
    }

    private boolean hasMaxStale() {
        Duration maxStale = params.duration("max_stale");
        return maxStale != null && !maxStale.isZero();
    }

    /** Makes a unary call with a deadline. */
    public <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        return AdapterCalls.call(
                store.newCall(method, options().withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)),
                request);
    }

    /**
     * Makes a unary read without a deadline. The member times reads out itself, and a deadline would add 5% to the cost
     * of a resolve.
     */
    public <Q, A> CompletableFuture<A> callWithoutDeadline(MethodDescriptor<Q, A> method, Q request) {
        return AdapterCalls.call(store.newCall(method, options()), request);
    }

    /** Makes a server-streaming call, and completes after the last response. */
    public <Q, A> CompletableFuture<Void> stream(MethodDescriptor<Q, A> method, Q request, Consumer<A> each) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        ClientCalls.asyncServerStreamingCall(
                store.newCall(method, options()), request, new ForwardingObserver<>(each, end));
        return end;
    }

    /** The same result, delivered on the request's event loop. */
    public <T> CompletableFuture<T> onEventLoop(CompletableFuture<T> result) {
        if (result.isDone() && context.eventLoop().inEventLoop()) {
            return result;
        }
        return result.whenCompleteAsync((value, failure) -> {}, context.eventLoop());
    }

    /** Call options that deliver responses on the connection's event loop, not on the thread that produced them. */
    public CallOptions options() {
        return CallOptions.DEFAULT.withExecutor(context.eventLoop());
    }

    private record ForwardingObserver<A>(Consumer<A> each, CompletableFuture<Void> end) implements StreamObserver<A> {
        @Override
        public void onNext(A message) {
            try {
                each.accept(message);
            } catch (RuntimeException e) {
                end.completeExceptionally(e);
                throw Status.CANCELLED.withCause(e).asRuntimeException();
            }
        }

        @Override
        public void onError(Throwable failure) {
            end.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            end.complete(null);
        }
    }
}
