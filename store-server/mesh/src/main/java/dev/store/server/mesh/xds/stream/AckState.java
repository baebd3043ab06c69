package dev.store.server.mesh.xds.stream;

import dev.store.api.v1.XdsClientKind;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.sidecar.Rejection;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ACK, NACK and nonce state of one resource type on one xDS stream. Not thread-safe: only the stream's serial task
 * (pump) uses it.
 */
final class AckState {
    /**
     * The maximum number of unacknowledged responses that are remembered. If the client rejects an older one,
     * everything is sent again.
     */
    private static final int MAX_IN_FLIGHT = 16;

    private record Response(long nonce, List<SubscribedResource> items, List<String> removed, boolean whole) {}

    private final ResourceKind kind;
    private final XdsSubscription subscription = new XdsSubscription();
    private final Deque<Response> inFlight = new ArrayDeque<>(1);
    private final Map<SubscribedResource, Rejection> rejected = new LinkedHashMap<>();
    private boolean requested;
    private boolean wildcard;
    private boolean replied = true;
    private String nonce = "";
    private long sentRevision;
    private long acknowledgedRevision;
    private long evictedNonce;
    private @Nullable Rejection lastRejection;

    AckState(ResourceKind kind) {
        this.kind = kind;
    }

    ResourceKind kind() {
        return kind;
    }

    XdsSubscription subscription() {
        return subscription;
    }

    /** Whether this is the first request for the resource type. */
    boolean isFirst() {
        boolean first = !requested;
        requested = true;
        return first;
    }

    /** Makes this a wildcard subscription. */
    void subscribeToAll() {
        wildcard = true;
    }

    void unsubscribeFromAll() {
        wildcard = false;
    }

    boolean isWildcard() {
        return wildcard;
    }

    /** Whether the client has sent an ACK or NACK for every response, and nothing waits to be sent again. */
    boolean isSettled() {
        return replied && !subscription.hasRetries();
    }

    /** Whether a response has been sent on this stream. */
    boolean hasResponded() {
        return !nonce.isEmpty();
    }

    /** Whether the client's last reply was a NACK. */
    boolean hasNack() {
        return lastRejection != null;
    }

    /** Whether the client has rejected the resource of this name. */
    boolean hasRejected(String name) {
        return rejected.keySet().stream().anyMatch(item -> item.name().written().equals(name));
    }

    /**
     * The next part of a rejected response; null if there is none, or if the client must reply to earlier parts first.
     */
    XdsSubscription.@Nullable Update nextRetry() {
        return inFlight.size() < MAX_IN_FLIGHT / 2 ? subscription.nextRetry() : null;
    }

    /**
     * Records a response that was sent.
     *
     * @param whole whether the response held all resources of its type
     */
    void sent(long responseNonce, long revision, XdsSubscription.Update update, boolean whole) {
        replied = false;
        nonce = Long.toString(responseNonce);
        sentRevision = revision;
        if (inFlight.size() == MAX_IN_FLIGHT) {
            evictedNonce = inFlight.remove().nonce;
        }
        inFlight.add(new Response(responseNonce, update.items(), update.removed(), whole));
    }

    /**
     * Whether a nonce is that of the last response. A request with an older nonce was sent before the client got that
     * response.
     */
    boolean isLast(String responseNonce) {
        return Objects.equals(nonce, responseNonce);
    }

    void onAck(String responseNonce) {
        Response response = take(responseNonce);
        if (response != null) {
            accept(response);
        }
        if (isLast(responseNonce)) {
            replied = true;
            acknowledgedRevision = sentRevision;
            lastRejection = null;
        }
    }

    /**
     * Handles a NACK. Envoy discards a whole response for one bad resource, so the response is sent again in two halves, and so on,
     * until the bad resource stands alone. That resource is not sent again until it changes.
     */
    void onNack(String responseNonce, String reason, long atMs) {
        replied |= isLast(responseNonce);
        lastRejection = new Rejection(kind, "", reason, atMs);
        Response response = take(responseNonce);
        if (response == null) {
            if (number(responseNonce) > 0 && number(responseNonce) <= evictedNonce) {
                evictedNonce = 0;
                subscription.names().forEach(subscription::resend);
            }
            return;
        }
        List<SubscribedResource> items = response.items;
        if (items.size() == 1 || response.whole) {
            // A partial list would delete the other resources. Clients apply the valid part of a whole list, and name
            // the rest.
            items.stream()
                    .filter(item ->
                            items.size() == 1 || reason.contains(item.name().written()))
                    .forEach(item ->
                            rejected.put(item, new Rejection(kind, culprit(item), reason, atMs, service(item))));
        } else if (!items.isEmpty()) {
            subscription.retry(items.subList(0, items.size() / 2));
            subscription.retry(items.subList(items.size() / 2, items.size()));
        }
        if (!items.isEmpty() && !response.whole) {
            subscription.retryRemoval(response.removed);
        }
    }

    private @Nullable ServiceKey service(SubscribedResource item) {
        ResourceName name = item.name();
        return kind == ResourceKind.SECRET || name.service().isEmpty()
                ? null
                : new ServiceKey(name.namespace(), name.service());
    }

    private String culprit(SubscribedResource item) {
        ResourceName name = item.name();
        VersionedResource sent = item.sent();
        boolean fromPolicy = sent != null && sent.inputs().policy() != 0 && kind != ResourceKind.ENDPOINTS;
        return "the " + kind.label() + " resource " + name.written()
                + (fromPolicy ? " from the traffic policy of " + name.namespace() + "/" + name.service() : "");
    }

    /** Removes the response with this nonce. Earlier responses that the client has not rejected count as accepted. */
    private @Nullable Response take(String responseNonce) {
        long number = number(responseNonce);
        while (!inFlight.isEmpty() && inFlight.element().nonce < number) {
            accept(inFlight.remove());
        }
        return !inFlight.isEmpty() && inFlight.element().nonce == number ? inFlight.remove() : null;
    }

    private void accept(Response response) {
        if (response.whole) {
            rejected.clear();
        } else if (!rejected.isEmpty()) {
            response.items.forEach(rejected::remove);
        }
    }

    private static long number(String nonce) {
        try {
            return Long.parseLong(nonce);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** The resources that the client lacks because it rejects them. */
    Stream<Rejection> rejections() {
        rejected.keySet().removeIf(item -> !subscription.contains(item));
        return rejected.isEmpty() ? Stream.ofNullable(lastRejection) : rejected.values().stream();
    }

    /**
     * Describes the state for {@code store xds clients}.
     *
     * @param rejections the rejections of all resource types
     */
    XdsClientKind describe(List<Rejection> rejections) {
        XdsClientKind.Builder state = XdsClientKind.newBuilder()
                .setKind(kind.label())
                .setResources(subscription.size())
                .setSentRevision(sentRevision)
                .setAcknowledgedRevision(acknowledgedRevision);
        List<Rejection> own = rejections.stream()
                .filter(rejection -> rejection.kind() == kind)
                .toList();
        own.stream()
                .map(Rejection::culprit)
                .filter(culprit -> !culprit.isEmpty())
                .forEach(state::addRejected);
        Stream.concat(Stream.ofNullable(lastRejection), own.stream())
                .findFirst()
                .ifPresent(rejection -> state.setRefusal(rejection.reason()).setRefusedAtMs(rejection.atMs()));
        return state.build();
    }
}
