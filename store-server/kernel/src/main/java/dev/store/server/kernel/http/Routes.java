package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.admission.WorkClass;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The routing table of an HTTP server. It also applies what all routes share: the request limit, Basic authentication,
 * the fail-closed permission check and common headers.
 */
public final class Routes {
    private final ServerBuilder server;
    private final AdapterCalls calls;
    private final BasicAuthenticator logins;
    private final List<String> paths = new ArrayList<>();
    private final List<String> ownPagePrefixes = new ArrayList<>();
    private final RequestAdmission admission;
    private Predicate<String> withoutLogin = path -> false;

    Routes(ServerBuilder server, AdapterCalls calls, RequestAdmission admission) {
        this.admission = admission;
        this.server = server;
        this.calls = calls;
        logins = new BasicAuthenticator(calls.authorizer(), calls);
    }

    /** Adds a path that needs a cluster-wide permission. */
    public Routes add(String path, WorkClass work, AccessKind kind, AccessAction action, HttpService service) {
        RequiredPermission required = RequiredPermission.of(kind, action);
        return add(
                path,
                work,
                (context, request) -> HttpResponse.of(calls.authorize(context, required)
                        .handle((caller, failure) -> failure == null
                                ? served(service, context, request)
                                : HttpErrors.response(GrpcErrors.toGrpc(failure).getStatus()))));
    }

    private static HttpResponse served(HttpService service, ServiceRequestContext context, HttpRequest request) {
        try {
            return service.serve(context, request);
        } catch (Exception e) {
            return HttpResponse.ofFailure(e);
        }
    }

    /** Adds a path that anyone may request, because its responses hold no stored data. */
    public Routes addPublic(String path, HttpService service) {
        return addPublic(path, WorkClass.CHANGE, service);
    }

    /** Like the other overload, with another class of work. */
    public Routes addPublic(String path, WorkClass work, HttpService service) {
        return add(path, work, service.decorate((delegate, context, request) -> {
            PermissionChecks.declarePublic(context);
            return delegate.serve(context, request);
        }));
    }

    /** Adds a path that is authorized by the {@link AdapterCalls} it makes, see {@link PermissionChecks}. */
    public Routes add(String path, HttpService service) {
        return add(path, WorkClass.CHANGE, service);
    }

    private Routes add(String path, WorkClass work, HttpService service) {
        server.service("exact:" + path, guarded(service, request -> work));
        paths.add(path);
        return this;
    }

    /**
     * Adds all paths that begin with a prefix, which ends with a slash. Their class of work is {@link WorkClass#CHANGE}, unless the
     * service is a {@link ClassifiedService}.
     *
     * @param via the name of the interface in the audit log and in {@code from_interface}
     */
    public Routes addBelow(String prefix, String via, HttpService service) {
        server.service("prefix:" + prefix, guarded(service).decorate((guarded, context, request) -> {
            AdapterCalls.setInterface(context, via);
            return guarded.serve(context, request);
        }));
        paths.add(prefix + "…");
        return this;
    }

    /** Fails the requests for a path, or for all paths below one that ends with a slash. Anyone may see the error. */
    public void refuse(String path, StoreException error) {
        HttpService refusal = (context, request) -> ApiErrors.refusal(context, error);
        server.service((path.endsWith("/") ? "prefix:" : "exact:") + path, guarded(refusal));
    }

    /** Lets pages of the node's own origin request the paths with this prefix on every port, see {@link OriginFilter}. */
    public Routes allowOwnPages(String prefix) {
        ownPagePrefixes.add(prefix);
        return this;
    }

    /** Ignores Basic credentials on public paths, where they may be those of a reverse proxy. */
    public Routes skipLogin(Predicate<String> publicPaths) {
        withoutLogin = withoutLogin.or(publicPaths);
        return this;
    }

    /** Redirects a path to a relative location. */
    public Routes redirect(String path, String location) {
        server.service("exact:" + path, (context, request) -> redirectTo(location));
        return this;
    }

    /** Redirects requests for a path that accept HTML. For other clients, the path does not exist. */
    public Routes redirectBrowsers(String path, String location) {
        HttpService service = (context, request) ->
                request.headers().get(HttpHeaderNames.ACCEPT, "").contains("text/html")
                        ? redirectTo(location)
                        : notFound(context);
        server.service("exact:" + path, guarded(service));
        return this;
    }

    private static HttpResponse redirectTo(String location) {
        return HttpResponse.of(ResponseHeaders.of(HttpStatus.FOUND, HttpHeaderNames.LOCATION, location));
    }

    boolean allowsOwnPages(String path) {
        return ownPagePrefixes.stream().anyMatch(path::startsWith);
    }

    /** Adds the 404 response for all other paths. Call it last. */
    void close() {
        HttpService nowhere = (context, request) -> notFound(context);
        server.service("prefix:/", guarded(nowhere));
    }

    private HttpResponse notFound(ServiceRequestContext context) {
        return HttpErrors.response(
                Status.Code.NOT_FOUND,
                "path: " + context.path() + " (expected: one of " + String.join(", ", paths) + ")");
    }

    private HttpService guarded(HttpService service) {
        return service instanceof ClassifiedService classified
                ? guarded(service, classified::workClass)
                : guarded(service, request -> WorkClass.CHANGE);
    }

    private HttpService guarded(HttpService service, Function<ServiceRequestContext, WorkClass> work) {
        return service.decorate((delegate, context, request) -> guard(delegate, work.apply(context), context, request));
    }

    private HttpResponse guard(HttpService service, WorkClass work, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        // Stop browsers from guessing the content type.
        context.mutateAdditionalResponseHeaders(headers -> headers.set("x-content-type-options", "nosniff"));
        AdapterCalls.setWorkClass(context, work);
        try {
            admission.admit(context, work);
        } catch (StoreException e) {
            return ApiErrors.refusal(context, e);
        }
        return TokenHeader.keepProxyLogin(request, authenticate(service, context, TokenHeader.apply(context, request)));
    }

    private HttpResponse authenticate(HttpService service, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        String credentials = BasicAuthenticator.credentials(request);
        if (credentials == null || withoutLogin.test(context.path())) {
            return PermissionChecks.requireCheck(calls, context, service.serve(context, request));
        }
        return HttpResponse.of(logins.logIn(context, request, credentials)
                .handle((authenticated, failure) -> failure == null
                        ? PermissionChecks.requireCheck(calls, context, served(service, context, authenticated))
                        : ApiErrors.refusal(context, failure)));
    }
}
