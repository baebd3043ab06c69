package dev.store.server.node.console;

import dev.store.server.kernel.http.ApiErrors;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.node.console.api.ApiMethods;
import dev.store.server.node.console.api.JsonApi;
import dev.store.server.node.console.openapi.OpenApiService;
import dev.store.server.node.console.ui.ConsoleFiles;

/**
 * The server module that serves the JSON API and the web console. It adds no work to a node's start: the routes are
 * created when an HTTP server starts, and the descriptors and files are loaded by the first request that needs them.
 */
public final class ConsoleModule implements ServerModule {
    @Override
    public void open(ServerContext context, Ports ports) {
        boolean console = context.settings().get(ConsoleSettings.class).enabled();
        ports.http().add((routes, store) -> {
            ApiMethods methods = new ApiMethods(ports.grpc().services());
            routes.addBelow(ApiErrors.API_PREFIX, JsonApi.INTERFACE, new JsonApi(store, methods))
                    .addPublic(ApiErrors.API_PREFIX + "openapi.json", new OpenApiService(methods));
            if (console) {
                ConsoleFiles.addTo(routes, context.settings());
                routes.allowOwnPages(ApiErrors.API_PREFIX);
            }
        });
    }
}
