package dev.store.server.console;

import dev.store.server.console.api.ApiMethods;
import dev.store.server.console.api.JsonApi;
import dev.store.server.console.openapi.OpenApiService;
import dev.store.server.console.ui.ConsoleFiles;
import dev.store.server.core.http.ApiErrors;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.settings.ConsoleSettings;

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
