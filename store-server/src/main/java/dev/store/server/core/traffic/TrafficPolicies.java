package dev.store.server.core.traffic;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.core.canary.Instance;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The policies of services, as the views in memory show them: of each the newest version, and a gray one. Whoever answers by them waits first
 * until the views are as fresh as he needs, see {@link dev.store.server.core.records.Records#fresh}.
 */
public interface TrafficPolicies {
    /** The policy of a service; null if it has none. */
    @Nullable
    TrafficVersion policy(String namespace, String service);

    /** All policies of a namespace by service; changes while it is looked at. */
    NavigableMap<String, TrafficVersion> policies(String namespace);

    /** The gray releases of a namespace by service; changes while it is looked at. */
    Map<String, GrayPolicy> grays(String namespace);

    /** The policy of a service that a caller is to follow; null if there is none for it. */
    default @Nullable TrafficVersion policyFor(Instance caller, String namespace, String service) {
        GrayPolicy gray = grays(namespace).get(service);
        return gray != null && gray.rule().chooses(caller) ? gray.version() : policy(namespace, service);
    }

    /** Tells somebody of all changes from now on. To be called before the node serves, never to be taken back. */
    void listen(Listener listener);

    /** Is told, on the thread that feeds the views, what has changed; must only hand over. */
    interface Listener {
        /** The policy of the service, or of a service that it leads to, has changed. The views show the change. */
        void changed(String namespace, String service);

        /** Anything may have changed. */
        void replaced();
    }
}
