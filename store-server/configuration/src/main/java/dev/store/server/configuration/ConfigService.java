package dev.store.server.configuration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListGraysRequest;
import dev.store.api.v1.ConfigListGraysResponse;
import dev.store.api.v1.ConfigListSchemasRequest;
import dev.store.api.v1.ConfigListSchemasResponse;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.configuration.content.secret.KeyManager;
import dev.store.server.configuration.delivery.ConfigStream;
import dev.store.server.configuration.delivery.RolloutStatusCollector;
import dev.store.server.configuration.delivery.SubscriberContext;
import dev.store.server.configuration.model.ConfigPermissions;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.ConfigContext;
import dev.store.server.configuration.release.ConfigWrites;
import dev.store.server.configuration.release.DraftValidation;
import dev.store.server.configuration.release.plan.PlanService;
import dev.store.server.configuration.release.staged.ReleaseCalls;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** The {@code store.v1.Config} service: validates requests and dispatches them. */
final class ConfigService implements BindableService {
    private final ConfigContext context;
    private final ConfigReads reads;
    private final ReleaseCalls releases;
    private final ConfigWrites writes;
    private final RolloutStatusCollector receipts;
    private final SubscriberContext subscribers;
    private final KeyManager keys;
    private final Executor executor;
    private final PlanService plans;

    /**
     * Creates the service.
     *
     * @param executor runs the send loops of subscriber streams
     */
    ConfigService(
            ConfigContext context,
            RolloutStatusCollector receipts,
            SubscriberContext subscribers,
            KeyManager keys,
            Executor executor,
            PlanService plans) {
        this.plans = plans;
        this.keys = keys;
        this.context = context;
        this.reads = new ConfigReads(context, subscribers.json());
        this.releases = new ReleaseCalls(context);
        this.writes = new ConfigWrites(context);
        this.receipts = receipts;
        this.subscribers = subscribers;
        this.executor = executor;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return withWrites(subscriberAndKeyMethods())
                .unary(ConfigGrpc.getGetMethod(), ConfigPermissions.read(request -> request.getKey()), reads::get)
                .unary(ConfigGrpc.getListMethod(), ConfigPermissions.LIST, reads::list)
                .unary(ConfigGrpc.getBrowseMethod(), ConfigPermissions.readsSome(), new EntryBrowser(context)::browse)
                .unary(ConfigGrpc.getValidateMethod(), ConfigPermissions.VALIDATE, new DraftValidation(context)::run)
                .unary(
                        ConfigGrpc.getReferencesMethod(),
                        ConfigPermissions.read(request -> request.getKey()),
                        (caller, request) -> ReferenceReads.run(context, caller, request))
                .unary(ConfigGrpc.getSearchMethod(), ConfigPermissions.SEARCH, reads::search)
                .unary(
                        ConfigGrpc.getHistoryMethod(),
                        ConfigPermissions.read(request -> request.getKey()),
                        reads::history)
                .unary(ConfigGrpc.getDiffMethod(), ConfigPermissions.read(request -> request.getKey()), reads::diff)
                .unary(
                        ConfigGrpc.getListSchemasMethod(),
                        ConfigPermissions.readGroup(
                                ConfigListSchemasRequest::getGroup, ConfigListSchemasRequest::getReadableOnly),
                        this::listSchemas)
                .unary(ConfigGrpc.getListReleasesMethod(), ConfigPermissions.readsSome(), releases::list)
                .unary(ConfigGrpc.getGetReleaseMethod(), ConfigPermissions.readsSome(), releases::get)
                .unary(
                        ConfigGrpc.getListGraysMethod(),
                        ConfigPermissions.readGroup(
                                ConfigListGraysRequest::getGroup, ConfigListGraysRequest::getReadableOnly),
                        this::listGrays)
                .bound();
    }

    private ServiceMethods withWrites(ServiceMethods methods) {
        return methods.unary(ConfigGrpc.getPublishMethod(), ConfigPermissions.PUBLISH, writes::publish)
                .unary(ConfigGrpc.getPlanMethod(), ConfigPermissions.readsSome(), plans::plan)
                .unary(ConfigGrpc.getApplyMethod(), ConfigPermissions.APPLY, writes::apply)
                .unary(ConfigGrpc.getRollbackMethod(), ConfigPermissions.ROLLBACK, writes::rollback)
                .unary(ConfigGrpc.getDeleteMethod(), ConfigPermissions.DELETE, writes::delete)
                .unary(ConfigGrpc.getPurgeMethod(), ConfigPermissions.PURGE, writes::purge)
                .unary(ConfigGrpc.getSetRetentionMethod(), ConfigPermissions.SET_RETENTION, writes::setRetention)
                .unary(ConfigGrpc.getSetSchemaMethod(), ConfigPermissions.SET_SCHEMA, writes::setSchema)
                .unary(ConfigGrpc.getDeleteSchemaMethod(), ConfigPermissions.DELETE_SCHEMA, writes::deleteSchema)
                .unary(ConfigGrpc.getStartGrayMethod(), ConfigPermissions.START_GRAY, writes::startGray)
                .unary(ConfigGrpc.getPromoteGrayMethod(), ConfigPermissions.END_GRAY, writes::promoteGray)
                .unary(ConfigGrpc.getAbortGrayMethod(), ConfigPermissions.END_GRAY, writes::abortGray)
                .unary(ConfigGrpc.getDecideReleaseMethod(), ConfigPermissions.DECIDE_RELEASE, releases::decide);
    }

    private CompletableFuture<ConfigListSchemasResponse> listSchemas(Caller caller, ConfigListSchemasRequest request) {
        String namespace = caller.namespace();
        String group = ConfigRequests.groupFilter(request.getGroup());
        Requests.read(request.getRead());
        return context.records().fresh(request.getRead()).thenApply(revision -> {
            Predicate<EntryName> listed =
                    ConfigPermissions.listed(context.authorizer(), caller, request.getReadableOnly());
            List<ConfigSchema> schemas =
                    context.view().schemasFrom(new EntryName(namespace, group, "")).entrySet().stream()
                            .takeWhile(next -> next.getKey().namespace().equals(namespace)
                                    && (group.isEmpty() || next.getKey().group().equals(group)))
                            .filter(next -> listed.test(next.getKey()))
                            .map(next -> next.getValue().toProto())
                            .toList();
            if (schemas.stream().mapToLong(ConfigSchema::getSerializedSize).sum() > Limits.RESULT_BYTES) {
                throw new StoreException(
                        ErrorCode.RESULT_TOO_LARGE,
                        "schemas: more than " + Limits.RESULT_BYTES
                                + " bytes (expected: fewer; list one group at a time)");
            }
            return ConfigListSchemasResponse.newBuilder()
                    .setHeader(context.headers().at(revision))
                    .addAllSchemas(schemas)
                    .build();
        });
    }

    private ServiceMethods subscriberAndKeyMethods() {
        return new ServiceMethods(ConfigGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(
                        ConfigGrpc.getReceiptsMethod(),
                        ConfigPermissions.read(request -> request.getKey()),
                        (caller, request) -> receipts.all(caller, request, context.headers()))
                .unary(
                        ConfigGrpc.getAcknowledgeMethod(),
                        ConfigPermissions.read(request -> request.getAck().getKey()),
                        (caller, request) -> receipts.acknowledge(caller, request, context.headers()))
                .unary(
                        ConfigGrpc.getRotateKeyMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE),
                        (caller, request) -> keys.rotate(caller))
                .open(
                        ServiceMethods.encoded(ConfigGrpc.getSubscribeMethod()),
                        ConfigPermissions.SUBSCRIBE,
                        this::subscribe)
                .as(WorkClass.SUBSCRIPTION);
    }

    private CompletableFuture<ConfigListGraysResponse> listGrays(Caller caller, ConfigListGraysRequest request) {
        EntryName from = new EntryName(caller.namespace(), ConfigRequests.groupFilter(request.getGroup()), "");
        Requests.read(request.getRead());
        Predicate<EntryName> listed = ConfigPermissions.listed(context.authorizer(), caller, request.getReadableOnly());
        return context.records().fresh(request.getRead()).thenApply(revision -> listGrays(from, listed, revision));
    }

    private ConfigListGraysResponse listGrays(EntryName from, Predicate<EntryName> listed, long revision) {
        ConfigListGraysResponse.Builder response =
                ConfigListGraysResponse.newBuilder().setHeader(context.headers().at(revision));
        for (EntryState state : context.view().entriesAfter(from, true).values()) {
            if (!state.name().namespace().equals(from.namespace())
                    || !(from.group().isEmpty() || state.name().group().equals(from.group()))) {
                break;
            }
            state.canaryRelease().filter(_ -> listed.test(state.name())).ifPresent(response::addGrays);
        }
        return response.build();
    }

    private StreamObserver<ConfigSubscribeRequest> subscribe(Caller caller, ServerCallStreamObserver<ByteString> call) {
        ConfigStream stream = new ConfigStream(call, subscribers, caller, executor);
        stream.start();
        return stream;
    }
}
