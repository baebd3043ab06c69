package dev.store.server.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.SetAccessModeRequest;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;

/** A base class for tests on one node that enforces access control and has an administrator. */
public abstract class OneSecuredNode extends OneNode {
    public static final String PASSWORD = "correct horse";

    private static final Map<Class<?>, String> ADMINISTRATORS = new ConcurrentHashMap<>();

    @BeforeEach
    protected void secure() {
        if (!ADMINISTRATORS.containsKey(getClass())
                || !node().server().replica().access().users().containsKey("root")) {
            AccessGrpc.AccessBlockingStub open = AccessGrpc.newBlockingStub(node().channel());
            // The feature level is known only a moment after the start.
            TestCluster.awaitServed("the first user", () -> open.changeUser(user("root", "administrator")));
            String token = login("root");
            open.setAccessMode(SetAccessModeRequest.newBuilder()
                    .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                    .build());
            ADMINISTRATORS.put(getClass(), token);
        }
    }

    protected final String administrator() {
        return String.valueOf(ADMINISTRATORS.get(getClass()));
    }

    /** The access service for the administrator. */
    protected final AccessGrpc.AccessBlockingStub access() {
        return access(administrator());
    }

    protected final AccessGrpc.AccessBlockingStub access(String token) {
        return as(token, AccessGrpc.newBlockingStub(node().channel())).withDeadlineAfter(Duration.ofSeconds(20));
    }

    protected final KVGrpc.KVBlockingStub kv(String token) {
        return as(token, node().kv());
    }

    protected final void put(String token, String key) {
        var _ = kv(token)
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                        .build());
    }

    protected final String login(String user) {
        return AccessGrpc.newBlockingStub(node().channel())
                .login(LoginRequest.newBuilder()
                        .setUser(user)
                        .setPassword(PASSWORD)
                        .build())
                .getToken();
    }

    /** A new user with a password. */
    public static ChangeUserRequest user(String name, String... roles) {
        return ChangeUserRequest.newBuilder()
                .setName(name)
                .setCreate(true)
                .setPassword(PASSWORD)
                .addAllAddRoles(List.of(roles))
                .build();
    }

    /** A new role that may read and write keys that begin with its name. */
    public static ChangeRoleRequest role(String name) {
        return ChangeRoleRequest.newBuilder()
                .setName(name)
                .setCreate(true)
                .addAddGrants(keys(name))
                .build();
    }

    public static Grant keys(String prefix) {
        return Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .addActions(AccessAction.ACCESS_ACTION_WRITE)
                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .build();
    }

    public static <T extends AbstractStub<T>> T as(String token, T stub) {
        if (token.isEmpty()) {
            return stub;
        }
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        ClientInterceptor credentials = MetadataUtils.newAttachHeadersInterceptor(headers);
        return stub.withInterceptors(credentials);
    }

    public static void assertRefused(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .satisfies(failure -> assertThat(GrpcErrors.fromGrpc(failure).code())
                        .as(String.valueOf(failure.getMessage()))
                        .isEqualTo(code));
    }
}
