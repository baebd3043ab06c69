package dev.store.server.nacos;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.http.AdapterCalls;
import dev.store.server.kernel.http.ClassifiedService;
import dev.store.server.kernel.http.NonStreamingService;
import dev.store.server.kernel.http.PermissionChecks;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The HTTP service for {@code /nacos/}. It reads the parameters and the credential, and translates errors. */
final class HttpApi implements NonStreamingService, ClassifiedService {
    static final String PATH = "/nacos/";

    private final Backend backend;
    private final AdapterCalls calls;
    private final PasswordLogins logins;
    private final LongPolls polls;
    private final HttpNaming naming;
    private final HttpConfig config;

    HttpApi(Shared shared, AdapterCalls calls, PasswordLogins logins, LongPolls polls) {
        this.backend = shared.backend();
        this.calls = calls;
        this.logins = logins;
        this.polls = polls;
        this.naming = new HttpNaming(shared);
        this.config = new HttpConfig(shared);
    }

    private static @Nullable HttpRoute route(ServiceRequestContext context) {
        return HttpRoute.of(context.method().name(), context.path().substring(PATH.length()));
    }

    @Override
    public WorkClass workClass(ServiceRequestContext context) {
        HttpRoute route = route(context);
        return route == null ? WorkClass.CHANGE : route.work();
    }

    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
        int version =
                context.path().startsWith(PATH + "v2/") ? 2 : context.path().startsWith(PATH + "v3/") ? 3 : 1;
        return HttpResponse.of(request.aggregate()
                .thenCompose(whole -> Backend.start(
                                () -> serve(new HttpCall(context, calls, params(context, whole), version)))
                        .handle((response, failure) -> {
                            StoreException error = failure == null ? null : Errors.reported(failure);
                            HttpRoute route = route(context);
                            backend.requests().add(route == null ? "OTHER" : route.name(), error);
                            return error == null ? response : failure(version, error);
                        })));
    }

    private static HttpResponse failure(int version, StoreException error) {
        int status = Errors.status(error);
        int code = switch (status) {
            case 400 -> 20_002;
            case 403 -> 10_001;
            case 409 -> 20_005;
            default -> 30_000;
        };
        return HttpCall.failure(version, status, code, String.valueOf(error.getMessage()));
    }

    private static Fields params(ServiceRequestContext context, AggregatedHttpRequest request) {
        String target = context.rawPath();
        String query = target.contains("?") ? target.substring(target.indexOf('?') + 1) : "";
        MediaType type = request.contentType();
        if (request.content().isEmpty()) {
            return Fields.ofForm(query);
        } else if (type != null
                && (!type.is(MediaType.FORM_DATA)
                        || !type.charset(StandardCharsets.UTF_8).equals(StandardCharsets.UTF_8))) {
            throw Fields.invalid("Content-Type", type.toString(), "application/x-www-form-urlencoded, in UTF-8");
        }
        return Fields.ofForm(query + "&" + request.content(StandardCharsets.ISO_8859_1));
    }

    private CompletableFuture<HttpResponse> serve(HttpCall call) {
        ServiceRequestContext context = call.context();
        HttpRoute route = route(context);
        if (route == null) {
            throw Errors.unsupported(context.method() + " " + ConfigRequests.abbreviate(context.path()));
        }
        backend.requireServing();
        // The query is left out, because it may hold a password.
        Caller anonymous = Caller.anonymous(calls.clientAddress(context), Backend.VIA)
                .through(Backend.VIA, context.method() + " " + context.path());
        String token =
                call.params().has("accessToken") ? call.params().text("accessToken") : call.header("accessToken");
        // Node's naming client sends its password with each request.
        CompletableFuture<String> credential =
                route != HttpRoute.LOGIN && token.isEmpty() && call.params().has("username")
                        ? logins.token(anonymous, call.params())
                                .thenApplyAsync(Function.identity(), context.eventLoop())
                        : CompletableFuture.completedFuture(token);
        return credential.thenCompose(found -> {
            String header = Sender.credential(found);
            if (header != null) {
                HttpRequest request = context.request();
                context.updateRequest(
                        request.withHeaders(request.headers().toBuilder().set(HttpHeaderNames.AUTHORIZATION, header)));
            }
            return dispatch(route, call, anonymous);
        });
    }

    private CompletableFuture<HttpResponse> dispatch(HttpRoute route, HttpCall call, Caller anonymous) {
        return switch (route) {
            case LOGIN -> {
                PermissionChecks.declarePublic(call.context());
                yield logins.logIn(anonymous, call.params()).thenApply(login -> call.json(Json.bytes(login)));
            }
            case STATUS -> {
                PermissionChecks.declarePublic(call.context());
                yield CompletableFuture.completedFuture(
                        call.json(Json.bytes(Json.object().put("status", "UP"))));
            }
            case REGISTER -> naming.register(call);
            case REGISTER_OR_BEAT -> call.params().flag("heartBeat", false) ? naming.beat(call) : naming.register(call);
            case DEREGISTER -> naming.deregister(call);
            case UPDATE_INSTANCE -> naming.update(call);
            case GET_INSTANCE -> naming.get(call);
            case BEAT -> naming.beat(call);
            case LIST_INSTANCES -> naming.listInstances(call);
            case LIST_SERVICES -> naming.listServices(call);
            case GET_CONFIG -> config.get(call);
            case PUBLISH -> config.publish(call);
            case REMOVE -> config.remove(call);
            case LISTEN -> polls.listen(call);
        };
    }
}
