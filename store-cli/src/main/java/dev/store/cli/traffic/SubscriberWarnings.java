package dev.store.cli.traffic;

import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficSubscriber;
import dev.store.api.v1.TrafficSubscriberGroup;
import dev.store.api.v1.TrafficSubscribersRequest;
import dev.store.api.v1.TrafficSubscribersResponse;
import dev.store.api.v1.XdsRolloutRequest;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.print.Text;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The warnings about clients that subscribe to a service, but do not apply all of its traffic policy. */
final class SubscriberWarnings {
    private SubscriberWarnings() {}

    /**
     * Prints the warnings to standard error. The policies are already published, so an error becomes a warning too.
     *
     * @param change names no service if it is about gateways
     * @param policies the text of each policy, by service; the default is the published one
     */
    static void print(Context context, BlockingClient client, XdsRolloutRequest change, Map<String, String> policies) {
        if (change.getServicesCount() == 0) {
            return;
        }
        String namespace = change.getNamespace();
        Consumer<String> warn = text -> context.err().println(Text.escapeControls("warning: " + text));
        try {
            TrafficSubscribersResponse response = client.unary(
                    TrafficGrpc.getSubscribersMethod(),
                    TrafficSubscribersRequest.newBuilder()
                            .setNamespace(namespace)
                            .addAllServices(change.getServicesList())
                            .build());
            for (TrafficSubscriberGroup group : response.getGroupsList()) {
                String ignored = ignored(
                        group,
                        () -> client.unary(
                                TrafficGrpc.getExplainMethod(),
                                TrafficExplainRequest.newBuilder()
                                        .setNamespace(namespace)
                                        .setService(group.getService())
                                        .setPolicy(policies.getOrDefault(group.getService(), ""))
                                        .build()));
                if (!ignored.isEmpty()) {
                    warn.accept(describe(group, ignored));
                }
            }
            if (response.getSilentMembersCount() > 0) {
                warn.accept("cannot check the subscribers on these members: "
                        + String.join(", ", response.getSilentMembersList()));
            }
        } catch (StoreException e) {
            warn.accept("cannot check which subscribers apply the policy: " + e.getMessage());
        }
    }

    private static String ignored(TrafficSubscriberGroup group, Supplier<TrafficExplainResponse> policy) {
        return switch (group.getSupport()) {
            case TRAFFIC_SUPPORT_NONE ->
                "the whole policy (an older Python or Go client, a plain watch, or no read permission on store.traffic/"
                        + group.getService() + ")";
            case TRAFFIC_SUPPORT_DEFAULT_ROUTE -> String.join(", ", policy.get().getIgnoredWithDefaultRouteList());
            case TRAFFIC_SUPPORT_ROUTES -> String.join(", ", policy.get().getIgnoredWithRoutesList());
            case TRAFFIC_SUPPORT_UNSPECIFIED, UNRECOGNIZED -> "";
        };
    }

    private static String describe(TrafficSubscriberGroup group, String ignored) {
        StringBuilder text = new StringBuilder(group.getService() + ": " + group.getCount())
                .append(group.getCount() == 1 ? " subscriber ignores " : " subscribers ignore ")
                .append(ignored);
        for (TrafficSubscriber one : group.getSubscribersList()) {
            String principal = one.getPrincipal().isEmpty() ? "anonymous" : one.getPrincipal();
            text.append("\n  " + principal + " at " + one.getAddress() + ", " + one.getUserAgent());
        }
        int more = group.getCount() - group.getSubscribersCount();
        return more > 0 ? text + "\n  and " + more + " more" : text.toString();
    }
}
