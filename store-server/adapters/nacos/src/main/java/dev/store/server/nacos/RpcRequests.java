package dev.store.server.nacos;

import com.google.protobuf.ByteString;
import dev.store.server.kernel.admission.WorkClass;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Translates the gRPC requests of naming and configuration. */
final class RpcRequests {
    private static final ByteString SUCCESS = Json.bytes(Payloads.success());

    /** By the type of the request. */
    static final Map<String, Route> ROUTES = Map.of(
            "ConfigQueryRequest", new Route("ConfigQueryResponse", WorkClass.CHANGE, RpcRequests::query),
            "ConfigPublishRequest", new Route("ConfigPublishResponse", WorkClass.CHANGE, RpcRequests::publish),
            "ConfigRemoveRequest", new Route("ConfigRemoveResponse", WorkClass.CHANGE, RpcRequests::remove),
            "ConfigBatchListenRequest",
                    new Route("ConfigChangeBatchListenResponse", WorkClass.SUBSCRIPTION, RpcRequests::listen),
            "InstanceRequest", new Route("InstanceResponse", WorkClass.REGISTRATION, RpcRequests::instance),
            "PersistentInstanceRequest",
                    new Route("InstanceResponse", WorkClass.REGISTRATION, RpcRequests::persistentInstance),
            "BatchInstanceRequest", new Route("BatchInstanceResponse", WorkClass.REGISTRATION, RpcRequests::batch),
            "ServiceQueryRequest", new Route("QueryServiceResponse", WorkClass.CHANGE, RpcRequests::queryService),
            "SubscribeServiceRequest",
                    new Route("SubscribeServiceResponse", WorkClass.SUBSCRIPTION, RpcRequests::subscribe),
            "ServiceListRequest", new Route("ServiceListResponse", WorkClass.CHANGE, RpcRequests::listServices));

    private final Shared shared;
    private final NacosSettings settings;

    record Call(Connection connection, RpcSender sender, Fields body) {}

    /** Serves a request on the event loop, and completes with the JSON of the response. */
    interface Handler {
        CompletableFuture<ByteString> serve(RpcRequests requests, Call call);
    }

    /** @param response the type of the response */
    record Route(String response, WorkClass work, Handler handler) {}

    RpcRequests(Shared shared) {
        this.shared = shared;
        this.settings = shared.backend().settings();
    }

    private CompletableFuture<ByteString> query(Call call) {
        EntryId id = EntryId.of(settings, call.body());
        boolean announced = call.connection().listeners().awaitsFetch(id);
        CompletableFuture<Optional<ConfigReads.Found>> read = shared.reads()
                .query(
                        call.sender(),
                        id,
                        call.connection().client(),
                        call.body().text("tag"),
                        announced);
        if (announced) {
            var _ = read.thenAcceptAsync(
                    found -> call.connection().listeners().fetched(id, found.orElse(null)),
                    call.connection().loop());
        }
        return read.thenApply(found -> found.map(one -> one.writeTo(Payloads.success()))
                .orElseGet(() -> Payloads.failure(Payloads.CONFIG_NOT_FOUND, "the entry does not exist")));
    }

    private CompletableFuture<ByteString> publish(Call call) {
        Fields body = call.body();
        return shared.writes()
                .publish(
                        call.sender(),
                        EntryId.of(settings, body),
                        body.text("content"),
                        body.text("casMd5"),
                        body.object("additionMap"))
                .thenApply(_ -> SUCCESS);
    }

    private CompletableFuture<ByteString> remove(Call call) {
        return shared.writes()
                .remove(
                        call.sender(),
                        EntryId.of(settings, call.body()),
                        call.body().text("tag"))
                .thenApply(_ -> SUCCESS);
    }

    private CompletableFuture<ByteString> listen(Call call) {
        Map<EntryId, String> md5s = new LinkedHashMap<>();
        for (Fields context : call.body().objects("configListenContexts", Listeners.MAX_ENTRIES)) {
            md5s.put(EntryId.of(settings, context), Listeners.md5(context.text("md5")));
        }
        if (!call.body().flag("listen", true)) {
            md5s.keySet().forEach(call.connection()::stopListening);
            md5s.clear();
        }
        return call.connection()
                .listeners()
                .listen(call.sender(), call.connection().client(), md5s)
                .thenApply(changed -> {
                    ObjectNode response = Payloads.success();
                    ArrayNode list = response.putArray("changedConfigs");
                    changed.forEach(id -> id.writeTo(list.addObject()));
                    return Json.bytes(response);
                });
    }

    private CompletableFuture<ByteString> instance(Call call) {
        Fields instance = call.body().object("instance");
        if (!instance.flag("ephemeral", true)) {
            return persistentInstance(call);
        }
        return replace(call, registers(call) ? List.of(instance) : List.of());
    }

    private CompletableFuture<ByteString> batch(Call call) {
        List<Fields> instances = call.body().objects("instances", Registrations.MAX_BATCH);
        if (!call.body().text("type").equals("batchRegisterInstance")) {
            throw Fields.invalid("type", call.body().text("type"), "batchRegisterInstance");
        }
        if (!instances.stream().allMatch(instance -> instance.flag("ephemeral", true))) {
            throw Fields.invalid("ephemeral", "false", "only ephemeral instances in a batch");
        }
        return replace(call, instances);
    }

    private CompletableFuture<ByteString> replace(Call call, List<Fields> instances) {
        return written(
                call,
                call.connection()
                        .registrations()
                        .replace(call.sender(), ServiceId.of(settings, call.body()), instances));
    }

    private CompletableFuture<ByteString> persistentInstance(Call call) {
        InstanceForm form = new InstanceForm(
                ServiceId.of(settings, call.body()), call.body().object("instance"));
        return written(
                call,
                registers(call)
                        ? shared.registry().register(call.sender(), form, false)
                        : shared.registry().deregister(call.sender(), form));
    }

    private static boolean registers(Call call) {
        String type = call.body().text("type");
        if (!type.equals("registerInstance") && !type.equals("deregisterInstance")) {
            throw Fields.invalid("type", type, "registerInstance or deregisterInstance");
        }
        return type.equals("registerInstance");
    }

    private static CompletableFuture<ByteString> written(Call call, CompletableFuture<?> write) {
        return write.thenApply(
                _ -> Json.bytes(Payloads.success().put("type", call.body().text("type"))));
    }

    private CompletableFuture<ByteString> queryService(Call call) {
        Fields body = call.body();
        ServiceLists.Selection selection = new ServiceLists.Selection(
                ServiceId.of(settings, body), body.text("cluster"), body.flag("healthyOnly", false));
        return call.connection()
                .subscriptions()
                .read(call.sender(), selection, false)
                .thenApply(RpcRequests::withServiceInfo);
    }

    private CompletableFuture<ByteString> subscribe(Call call) {
        ServiceLists.Selection selection = new ServiceLists.Selection(
                ServiceId.of(settings, call.body()), call.body().text("clusters"), false);
        ServiceSubscriptions subscriptions = call.connection().subscriptions();
        return call.body().flag("subscribe", false)
                ? subscriptions.read(call.sender(), selection, true).thenApply(RpcRequests::withServiceInfo)
                : CompletableFuture.completedFuture(withServiceInfo(subscriptions.unsubscribe(selection)));
    }

    private static ByteString withServiceInfo(ByteString info) {
        return Json.with(Payloads.success(), "serviceInfo", info);
    }

    private CompletableFuture<ByteString> listServices(Call call) {
        return shared.lists()
                .names(call.sender(), call.body())
                .thenApply(names -> Json.with(
                        Payloads.success().put("count", names.count()), "serviceNames", Json.bytes(names.page())));
    }
}
