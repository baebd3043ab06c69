package dev.store.server.nacos;

import com.linecorp.armeria.common.HttpResponse;
import dev.store.server.kernel.http.LargeHttpResponses;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Translates the HTTP requests of naming. */
final class HttpNaming {
    private static final int BEAT_OK = 10_200;
    /** Makes the client register again. */
    private static final int BEAT_UNKNOWN = 20_404;

    private static final int INSTANCE_NOT_FOUND = 21_003;
    private static final int BEAT_MILLIS = 5_000;

    private final Shared shared;

    HttpNaming(Shared shared) {
        this.shared = shared;
    }

    private InstanceForm form(HttpCall call) {
        return new InstanceForm(ServiceId.of(shared.backend().settings(), call.params()), call.params());
    }

    CompletableFuture<HttpResponse> register(HttpCall call) {
        InstanceForm form = form(call);
        return shared.registry().register(call, form, form.isEphemeral()).thenApply(_ -> call.ok());
    }

    CompletableFuture<HttpResponse> deregister(HttpCall call) {
        return shared.registry().deregister(call, form(call)).thenApply(_ -> call.ok());
    }

    CompletableFuture<HttpResponse> update(HttpCall call) {
        return shared.registry().update(call, form(call)).thenApply(_ -> call.ok());
    }

    CompletableFuture<HttpResponse> get(HttpCall call) {
        InstanceForm form = form(call);
        String name = form.service().groupedName();
        return shared.registry()
                .find(call, form, form.service().toRead())
                .thenApply(found -> found.map(state ->
                                call.result(Json.bytes(Hosts.of(state, name).put("service", name))))
                        .orElseGet(() -> HttpCall.failure(
                                call.version(),
                                404,
                                INSTANCE_NOT_FOUND,
                                String.valueOf(Registry.notFound(form).getMessage()))));
    }

    /** As in Nacos, a beat that describes an unknown instance registers it. */
    CompletableFuture<HttpResponse> beat(HttpCall call) {
        InstanceForm named = form(call);
        boolean full = call.params().has("beat");
        Fields described = call.params().object("beat");
        for (String name : List.of("ip", "port", "clusterName")) {
            if (!described.has(name) && !(name.equals("clusterName") && described.has("cluster"))) {
                described.node().put(name, call.params().text(name));
            }
        }
        InstanceForm form = full ? new InstanceForm(named.service(), described) : named;
        return shared.registry()
                .beat(call, form)
                .thenCompose(interval -> interval.isEmpty() && full
                        ? shared.registry()
                                .register(call, form, true)
                                .thenCompose(_ -> shared.registry().beat(call, form))
                        : CompletableFuture.completedFuture(interval))
                .thenApply(interval -> {
                    if (call.version() == 3) {
                        return interval.isPresent()
                                ? call.ok()
                                : HttpCall.failure(
                                        3,
                                        200,
                                        INSTANCE_NOT_FOUND,
                                        "the instance is not registered; register it again");
                    }
                    return call.json(Json.bytes(Json.object()
                            .put("clientBeatInterval", interval.orElse(BEAT_MILLIS))
                            .put("code", interval.isPresent() ? BEAT_OK : BEAT_UNKNOWN)
                            .put("lightBeatEnabled", true)));
                });
    }

    CompletableFuture<HttpResponse> listInstances(HttpCall call) {
        ServiceId service = ServiceId.of(shared.backend().settings(), call.params());
        ServiceLists.Selection selection = new ServiceLists.Selection(
                service,
                call.params().text("clusters", "clusterName"),
                call.params().flag("healthyOnly", false));
        return call.require(service.toRead())
                .thenCompose(_ -> LargeHttpResponses.gather(
                        call.context(),
                        () -> shared.lists().read(selection).thenApply(hosts -> {
                            LargeHttpResponses.need(call.context(), hosts.json().size());
                            return call.result(
                                    call.version() == 3
                                            ? hosts.json()
                                            : selection.serviceInfo(
                                                    service.groupedName(), hosts, System.currentTimeMillis()));
                        })));
    }

    CompletableFuture<HttpResponse> listServices(HttpCall call) {
        return shared.lists()
                .names(call, call.params())
                .thenApply(names -> call.result(Json.with(
                        Json.object().put("count", names.count()),
                        call.version() == 1 ? "doms" : "services",
                        Json.bytes(names.page()))));
    }
}
