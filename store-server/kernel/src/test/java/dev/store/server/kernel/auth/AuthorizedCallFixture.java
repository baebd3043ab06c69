package dev.store.server.kernel.auth;

import com.google.protobuf.ByteString;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchRequest;
import dev.store.raft.access.AccessTable;
import dev.store.raft.access.Credential;
import dev.store.raft.v1.AccessRoleRecord;
import dev.store.raft.v1.AccessUserRecord;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * A test fixture with services behind an authorizer. Everything runs on the test thread, so anything that has not
 * happened when a call returns will not happen later.
 */
abstract class AuthorizedCallFixture {
    static final String SECRET = "alice's token";
    static final AccessKind KEYS = AccessKind.ACCESS_KIND_KEYS;
    static final AccessAction READ = AccessAction.ACCESS_ACTION_READ;
    static final AccessAction WRITE = AccessAction.ACCESS_ACTION_WRITE;

    final RecordingServices services = new RecordingServices();
    final List<String> served = services.served;
    final List<String> reported = new ArrayList<>();
    final List<String> denials = new ArrayList<>();

    AccessTable table = AccessTable.empty();
    CompletableFuture<?> caughtUp = CompletableFuture.completedFuture(null);
    int catchUps;
    long nowMs = 1_000;
    Server server;
    ManagedChannel channel;

    @BeforeEach
    void open() throws Exception {
        Authorizer authorizer = new Authorizer(
                () -> table,
                () -> {
                    catchUps++;
                    return caughtUp;
                },
                () -> nowMs);
        authorizer.add((caller, method, reason, enforced) ->
                denials.add(caller.principal() + " " + method + " " + reason.code() + " " + enforced));
        String name = UUID.randomUUID().toString();
        server = services.addTo(InProcessServerBuilder.forName(name).directExecutor())
                .addTransportFilter(new CallerResolver.TransportFilter(authorizer))
                .build()
                .start();
        Metadata headers = new Metadata();
        headers.put(Authorizer.AUTHORIZATION, "Bearer " + SECRET);
        channel = InProcessChannelBuilder.forName(name)
                .directExecutor()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        table.credentials().add(new Credential("alice", Authorizer.hash(SECRET), 5_000));
        table = table.with(AccessMode.ACCESS_MODE_ENFORCE);
        allow(READ, WRITE);
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    StreamObserver<LeaseKeepAliveRequest> keepAlive() {
        served.clear();
        StreamObserver<LeaseKeepAliveRequest> stream =
                LeaseGrpc.newStub(channel).keepAlive(listener());
        stream.onNext(LeaseKeepAliveRequest.getDefaultInstance());
        return stream;
    }

    void get(String key) {
        KVGrpc.newStub(channel).get(GetRequest.newBuilder().setKey(bytes(key)).build(), listener());
    }

    <A> StreamObserver<A> listener() {
        return new StreamObserver<>() {
            @Override
            public void onNext(A response) {
                reported.add("answer");
            }

            @Override
            public void onError(Throwable failure) {
                reported.add(GrpcErrors.fromGrpc(failure).code().name());
            }

            @Override
            public void onCompleted() {
                reported.add("end");
            }
        };
    }

    void allow(AccessAction... actions) {
        allow("app/", actions);
    }

    /** Replaces alice's permissions with these. */
    void allow(String prefix, AccessAction... actions) {
        AccessRoleRecord.Builder role = AccessRoleRecord.newBuilder();
        if (actions.length > 0) {
            role.addGrants(Grant.newBuilder()
                    .setKind(KEYS)
                    .addAllActions(List.of(actions))
                    .setNames(KeySelector.newBuilder().setPrefix(bytes(prefix))));
        }
        table = table.withRole("app", role.build())
                .withUser("alice", AccessUserRecord.newBuilder().addRoles("app").build());
    }

    static RangeRequest range(String prefix) {
        RangeRequest.Builder request = RangeRequest.newBuilder();
        request.getRangeBuilder().getKeysBuilder().setPrefix(bytes(prefix));
        return request.build();
    }

    static WatchRequest watch(String key) {
        return WatchRequest.newBuilder()
                .setCreate(WatchCreate.newBuilder()
                        .setKeys(KeySelector.newBuilder().setKey(bytes(key))))
                .build();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
