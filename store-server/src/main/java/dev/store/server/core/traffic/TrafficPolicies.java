package dev.store.server.core.traffic;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.core.canary.Instance;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory traffic policies: for each service the newest version, and a canary version if there is one. A reader
 * first waits until the views are fresh enough; see {@link dev.store.server.core.records.Records#fresh}.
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

    /** Adds a listener permanently. Call it before the node serves requests. */
    void listen(Listener listener);

    /** Receives changes on the feed thread, and must not block. */
    interface Listener {
        /** The policy of the service, or of a service that it leads to, has changed. The views show the change. */
        void changed(String namespace, String service);

        /** Anything may have changed. */
        void replaced();
    }
}
