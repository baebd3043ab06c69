package dev.store.server.mesh.xds;

import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.XdsClient;
import dev.store.api.v1.XdsClientKind;
import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsResource;
import dev.store.api.v1.XdsRolloutResponse;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.rollout.MemberRollout;
import dev.store.server.mesh.xds.sidecar.Rejection;
import dev.store.server.mesh.xds.stream.AdsStream;
import dev.store.server.mesh.xds.stream.XdsClientRegistry;
import dev.store.server.peer.v1.LocalClientsResponse;
import dev.store.server.peer.v1.LocalDumpResponse;
import dev.store.server.peer.v1.LocalResource;
import dev.store.server.peer.v1.LocalRolloutRequest;
import dev.store.server.peer.v1.XdsPeerGrpc;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The peer service that lists this member's xDS clients and their resources for other members. */
final class ClientList extends XdsPeerGrpc.XdsPeerImplBase {
    static final int DEFAULT_LIMIT = 1_000;

    /** A page is complete once it reaches this size. */
    private static final int PAGE_BYTES = 1 << 20;

    private static final int SHOWN_REASON_CHARACTERS = 200;

    private final XdsClientRegistry registry;
    private final MemberRollout rollout;

    ClientList(XdsClientRegistry registry, MemberRollout rollout) {
        this.registry = registry;
        this.rollout = rollout;
    }

    @Override
    public void localRollout(LocalRolloutRequest request, StreamObserver<XdsRolloutResponse> call) {
        UnaryResponses.respond(call, () -> rollout.status(request));
    }

    @Override
    public void localClients(ListXdsClientsRequest request, StreamObserver<LocalClientsResponse> call) {
        UnaryResponses.respond(call, () -> CompletableFuture.completedFuture(clients(request)));
    }

    @Override
    public void localDump(XdsDumpRequest request, StreamObserver<LocalDumpResponse> call) {
        UnaryResponses.respond(call, () -> CompletableFuture.completedFuture(dump(request)));
    }

    LocalClientsResponse clients(ListXdsClientsRequest request) {
        int limit = request.getLimit() == 0 ? DEFAULT_LIMIT : request.getLimit();
        List<XdsClient> clients = registry.all().stream()
                .filter(stream -> request.getNode().isEmpty()
                        || stream.status().description().getNode().equals(request.getNode()))
                .filter(stream -> !request.getWithMetrics()
                        || !stream.status().description().getMetrics().isEmpty())
                .sorted(Comparator.comparing(
                        stream -> stream.status().description().getNode()))
                .map(stream -> request.getWithMetrics() && !request.getRefused()
                        ? stream.status().description()
                        : stream.status().describe())
                .filter(client -> !request.getRefused() || hasNack(client))
                .limit(limit + 1L)
                .toList();
        boolean more = clients.size() > limit;
        return LocalClientsResponse.newBuilder()
                .addAllClients(more ? clients.subList(0, limit) : clients)
                .setMore(more)
                .build();
    }

    private static boolean hasNack(XdsClient client) {
        for (XdsClientKind kind : client.getKindsList()) {
            if (!kind.getRefusal().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    LocalDumpResponse dump(XdsDumpRequest request) {
        LocalDumpResponse.Builder page = LocalDumpResponse.newBuilder();
        registry.all().stream()
                .filter(stream -> stream.status().description().getNode().equals(request.getNode()))
                .min(Comparator.comparingLong(
                        stream -> stream.status().description().getConnectedAtMs()))
                .ifPresent(stream -> fill(page, stream, request));
        return page.build();
    }

    private static void fill(LocalDumpResponse.Builder page, AdsStream<?, ?> stream, XdsDumpRequest request) {
        int[] bytes = {0};
        stream.status().forEachSent((kind, name, versioned) -> {
            boolean wanted = request.getKind().isEmpty() || request.getKind().equals(kind.label());
            if (!wanted || !isAfter(kind, name, request)) {
                return;
            }
            if (bytes[0] > PAGE_BYTES) {
                page.setMore(true);
                return;
            }
            String json = ResourceText.of(versioned.resource());
            bytes[0] += json.length();
            page.addResources(LocalResource.newBuilder()
                    .setNamespace(name.namespace())
                    .setService(name.service())
                    .setResource(XdsResource.newBuilder()
                            .setKind(kind.label())
                            .setName(name.written())
                            .setVersion(versioned.version())
                            .setJson(json)));
        });
    }

    private static boolean isAfter(ResourceKind kind, ResourceName name, XdsDumpRequest request) {
        for (ResourceKind last : ResourceKind.values()) {
            if (last.label().equals(request.getAfterKind())) {
                int order = kind.compareTo(last);
                return order > 0 || (order == 0 && name.written().compareTo(request.getAfterName()) > 0);
            }
        }
        return true;
    }

    /** A line for each resource or policy that clients reject, for the status of this member. */
    static List<String> summarizeRejections(XdsClientRegistry registry) {
        Map<String, String> examples = new TreeMap<>();
        Map<String, Integer> clients = new HashMap<>();
        for (AdsStream<?, ?> stream : registry.all()) {
            for (Rejection rejection : stream.status().rejections()) {
                String what = rejection.culprit().isEmpty()
                        ? "an update of " + rejection.kind().label()
                        : rejection.culprit();
                String reason = rejection
                        .reason()
                        .substring(0, Math.min(rejection.reason().length(), SHOWN_REASON_CHARACTERS));
                examples.putIfAbsent(what, stream.status().description().getNode() + ": " + reason);
                clients.merge(what, 1, Integer::sum);
            }
        }
        return examples.entrySet().stream()
                .limit(Rejection.MAX_LISTED)
                .map(example -> {
                    int count = clients.getOrDefault(example.getKey(), 1);
                    return (count == 1 ? "1 xDS client rejects " : count + " xDS clients reject ") + example.getKey()
                            + " (" + example.getValue() + ")";
                })
                .map(line -> line.replaceAll("\\p{Cc}", " "))
                .toList();
    }
}
