package dev.store.server.node.console.openapi;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.server.kernel.http.ApiErrors;
import dev.store.server.kernel.http.LargeHttpResponses;
import dev.store.server.node.console.api.ApiMethods;
import java.util.concurrent.CompletableFuture;

/** Serves the OpenAPI document, which is generated for the first request. */
public final class OpenApiService implements HttpService {
    private final Supplier<byte[]> document;

    public OpenApiService(ApiMethods methods) {
        document = Suppliers.memoize(() -> OpenApiDocument.of(methods));
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
            return ApiErrors.notAllowed(context, "GET, HEAD");
        }
        return HttpResponse.of(CompletableFuture.supplyAsync(
                () -> LargeHttpResponses.send(context, MediaType.JSON, HttpData.wrap(document.get())),
                context.blockingTaskExecutor()));
    }
}
