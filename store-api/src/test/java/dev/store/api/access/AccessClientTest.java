package dev.store.api.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.Keys;
import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessRole;
import dev.store.api.v1.AccessUser;
import dev.store.api.v1.ChangeRoleRequest;
import dev.store.api.v1.ChangeRoleResponse;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.ChangeUserResponse;
import dev.store.api.v1.CheckAccessRequest;
import dev.store.api.v1.CheckAccessResponse;
import dev.store.api.v1.CreateTokenRequest;
import dev.store.api.v1.CreateTokenResponse;
import dev.store.api.v1.DecidingGrant;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.api.v1.WhoAmIResponse;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the access client converts requests and responses correctly. */
@Timeout(60)
class AccessClientTest {
    private Server server;
    private StoreClient store;

    @BeforeEach
    void start() throws IOException {
        server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new FakeAccess())
                .build()
                .start();
        store = StoreClient.connect("127.0.0.1:" + server.getPort()).timeout(Duration.ofSeconds(30));
    }

    @AfterEach
    void stop() {
        store.close();
        server.shutdownNow();
    }

    @Test
    void aRoleRoundTripsWithItsGrants() {
        Grant shop = Grant.of(Kind.KEYS, Action.WRITE, Action.READ).in("eu-*").on(Keys.prefix("shop/"));

        Role role = store.access()
                .roles()
                .create("shop", shop, Grant.of(Kind.CLUSTER, Action.READ))
                .join();

        assertThat(role.grants()).containsExactly(shop, Grant.of(Kind.CLUSTER, Action.READ));
        assertThat(role.grants().get(0).actions()).containsExactly(Action.READ, Action.WRITE);
    }

    @Test
    void aDecisionNamesTheGrantThatMadeIt() {
        Question question = Question.may(Action.WRITE, Kind.KEYS).on(Keys.of("app/db"));

        Decision decision =
                store.namespace("eu").access().check(question.by("alice")).join();

        assertThat(decision.allowed()).isTrue();
        assertThat(decision.deciding())
                .containsExactly(new Decision.RoleGrant(
                        "of alice", new Grant("eu", Kind.KEYS, Set.of(Action.WRITE), Optional.of(Keys.of("app/db")))));
        assertThat(store.access().check(question).join().reason()).isEqualTo("nobody");
    }

    @Test
    void aWriteWithUnknownOutcomeIsNotRetried() {
        assertThatThrownBy(() ->
                        store.access().users().create("lost", "secret horse").join())
                .isInstanceOf(CompletionException.class)
                .satisfies(
                        error -> assertThat(GrpcErrors.fromGrpc(error).code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN))
                .hasMessageNotContaining("horse");
        assertThat(store.access()
                        .users()
                        .create("alice", "secret horse", "reader")
                        .join()
                        .roles())
                .containsExactly("reader");
    }

    @Test
    void secretsAreInTheResponseButNotInToString() {
        NewToken token = store.access()
                .tokens()
                .create("ci", Duration.ofDays(1), "reader")
                .join();
        LoginToken login = store.access().login("alice", "secret horse").join();

        assertThat(token.secret()).isEqualTo("secret 86400000");
        assertThat(login.token()).isEqualTo("token of alice");
        assertThat(token.toString() + login).doesNotContain("secret", "token of alice");
    }

    @Test
    void enumValuesOfANewerMemberBecomeUnknown() {
        Caller caller = store.access().whoAmI().join();

        assertThat(caller.mode()).isEqualTo(Mode.UNKNOWN);
        assertThat(caller.grants().get(0).kind()).isEqualTo(Kind.UNKNOWN);
        assertThat(caller.expiresAt()).contains(Instant.ofEpochMilli(5));
        assertThatThrownBy(() -> store.access().mode(Mode.UNKNOWN)).hasMessageContaining("expected");
    }

    private static final class FakeAccess extends AccessGrpc.AccessImplBase {
        private int lost;

        private static <R> void respond(R respond, StreamObserver<R> out) {
            out.onNext(respond);
            out.onCompleted();
        }

        @Override
        public void changeRole(ChangeRoleRequest request, StreamObserver<ChangeRoleResponse> out) {
            AccessRole.Builder role =
                    AccessRole.newBuilder().setName(request.getName()).addAllGrants(request.getAddGrantsList());
            respond(ChangeRoleResponse.newBuilder().setRole(role).build(), out);
        }

        @Override
        public void changeUser(ChangeUserRequest request, StreamObserver<ChangeUserResponse> out) {
            if (request.getName().equals("lost")) {
                ErrorCode code = lost++ == 0 ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.USER_EXISTS;
                out.onError(GrpcErrors.toGrpc(new StoreException(code, "lost")));
                return;
            }
            AccessUser.Builder user =
                    AccessUser.newBuilder().setName(request.getName()).addAllRoles(request.getAddRolesList());
            respond(ChangeUserResponse.newBuilder().setUser(user).build(), out);
        }

        @Override
        public void checkAccess(CheckAccessRequest request, StreamObserver<CheckAccessResponse> out) {
            CheckAccessResponse.Builder respond = CheckAccessResponse.newBuilder();
            if (request.getPrincipal().isEmpty()) {
                respond(respond.setReason("nobody").build(), out);
                return;
            }
            dev.store.api.v1.Grant.Builder grant = dev.store.api.v1.Grant.newBuilder()
                    .setNamespace(request.getNamespace())
                    .setKind(request.getKind())
                    .addActions(request.getAction())
                    .setNames(request.getNames());
            DecidingGrant.Builder deciding = DecidingGrant.newBuilder()
                    .setRole("of " + request.getPrincipal())
                    .setGrant(grant);
            respond(respond.setAllowed(true).addDeciding(deciding).build(), out);
        }

        @Override
        public void createToken(CreateTokenRequest request, StreamObserver<CreateTokenResponse> out) {
            respond(
                    CreateTokenResponse.newBuilder()
                            .setSecret("secret " + request.getTtlMs())
                            .build(),
                    out);
        }

        @Override
        public void login(LoginRequest request, StreamObserver<LoginResponse> out) {
            respond(
                    LoginResponse.newBuilder()
                            .setToken("token of " + request.getUser())
                            .build(),
                    out);
        }

        @Override
        public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> out) {
            WhoAmIResponse respond = WhoAmIResponse.newBuilder()
                    .setPrincipal("alice")
                    .setModeValue(99)
                    .setExpiresAtMs(5)
                    .addGrants(dev.store.api.v1.Grant.newBuilder().setKindValue(99))
                    .build();
            respond(respond, out);
        }
    }
}
