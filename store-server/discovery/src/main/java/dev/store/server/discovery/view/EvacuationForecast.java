package dev.store.server.discovery.view;

import java.util.ArrayList;
import java.util.List;

/** The dry run of an evacuation or of its end. It asks the same router as the real one, and changes no view. */
public final class EvacuationForecast {
    private EvacuationForecast() {}

    /** Where the callers of each service with failover targets would go. */
    public static List<FailoverRoute> routes(ServiceView view, String namespace, boolean evacuated) {
        FailoverRouter now = view.router(namespace, name -> view.stored(namespace, name));
        FailoverRouter router = new FailoverRouter(now.stored(), now.isTrusted(), evacuated);
        List<FailoverRoute> routes = new ArrayList<>();
        for (FailoverRoute route : view.routes(namespace)) {
            ServiceSnapshot service = view.service(namespace, route.local().getService());
            if (service != null) {
                routes.add(router.route(service, route.subsets(), route));
            }
        }
        return routes;
    }
}
