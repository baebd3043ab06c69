package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DynamicMessage;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangePasswordRequest;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LogoutRequest;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.RevokeTokenRequest;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.testing.RawHttp;
import dev.store.server.testing.SampleRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the audit log lines that a real node writes for its calls. */
@Timeout(120)
@Tag("slow")
class AuditedCallsTest {
    /**
     * Read-only methods that need more than the writer role. Every other method that needs more is an administrative
     * action.
     */
    private static final Set<String> ADMINISTRATIVE_READS = Set.of(
            "store.v1.Access/CheckAccess",
            "store.v1.Access/ListRoles",
            "store.v1.Access/ListTokens",
            "store.v1.Access/ListUsers",
            "store.v1.Config/Plan",
            "store.v1.Imports/Check",
            "store.v1.Maintenance/Diagnose",
            "store.v1.Maintenance/Hash",
            // It has a line only when it moves a home, which MovedHomesTest covers.
            "store.v1.Regions/Exchange",
            "store.v1.Regions/Status",
            "store.v1.Setup/Export",
            "store.v1.Setup/Plan",
            "store.v1.Xds/Dump",
            "store.v1.Xds/ListClients",
            "etcdserverpb.Auth/RoleGet",
            "etcdserverpb.Auth/RoleList",
            "etcdserverpb.Auth/UserGet",
            "etcdserverpb.Auth/UserList");

    @TempDir
    static Path directory;

    private static AuditedNode audited;
    private static RawHttp http;

    @BeforeAll
    static void start() throws IOException {
        audited = new AuditedNode(directory);
        http = new RawHttp(audited.node());
        audited.permissions().token("writer", "writer").token("nobody");
    }

    @AfterAll
    static void stop() {
        audited.close();
    }

    @BeforeEach
    void skipEarlierLines() throws IOException {
        audited.newLines();
    }

    @Test
    void everyAdministrativeMethodIsAuditedOrAKnownRead() throws Exception {
        var methods = ServedMethods.of(as("root"));
        methods.forEach(method -> call(as("writer"), method));
        Set<String> administrative = methodsWith("refused", "token:writer", audited.newLines());

        for (var method : methods) {
            if (administrative.contains(method.getFullMethodName())) {
                call(as("root"), method);
                // The call may have turned access control off.
                audited.permissions().enforce();
            }
        }

        Set<String> acts = methodsWith("act", "token:root", audited.newLines());
        assertThat(acts).contains("store.v1.Maintenance/Snapshot", "etcdserverpb.Maintenance/Snapshot");
        assertThat(administrative.stream().filter(method -> !acts.contains(method)))
                .as("administrative methods without an audit line: mark the method's rule as an"
                        + " administrative action, or list it as a read")
                .isSubsetOf(ADMINISTRATIVE_READS);
    }

    @Test
    void everyDenialHasALineWithItsPrincipal() throws Exception {
        var methods = ServedMethods.of(as("root"));

        List<String> denied = methods.stream()
                .filter(method -> isDenied(call(as("nobody"), method)))
                .map(MethodDescriptor::getFullMethodName)
                .toList();

        assertThat(denied).contains("store.v1.Watch/Watch", "etcdserverpb.Watch/Watch", "store.v1.KV/Get");
        assertThat(methodsWith("refused", "token:nobody", audited.newLines())).containsAll(denied);
    }

    @Test
    void loginsAndPasswordChangesNameTheUserAndNeverAPassword() throws IOException {
        var anonymous = AccessGrpc.newBlockingStub(audited.node().channel());
        var _ = AccessGrpc.newBlockingStub(as("root"))
                .changeUser(ChangeUserRequest.newBuilder()
                        .setName("alice")
                        .setCreate(true)
                        .setPassword("canary-first")
                        .build());
        String token = anonymous.login(login("alice", "canary-first")).getToken();
        var _ = AccessGrpc.newBlockingStub(with(Authorizer.AUTHORIZATION, "Bearer " + token))
                .logout(LogoutRequest.getDefaultInstance());
        assertThatThrownBy(() -> anonymous.login(login("canary-first", "alice")))
                .hasMessageContaining("wrong");
        var _ = anonymous.changePassword(ChangePasswordRequest.newBuilder()
                .setUser("alice")
                .setPassword("canary-first")
                .setNewPassword("canary-second")
                .build());
        http.send("POST", "/v3/auth/authenticate", "anonymous", "{\"name\":\"alice\",\"password\":\"canary-x\"}");

        List<JsonNode> lines = audited.newLines();

        assertThat(fields(lines, "event", "principal", "interface", "method", "sets_password"))
                .containsExactly(
                        "act token:root store.v1 store.v1.Access/ChangeUser true",
                        "login alice store.v1 store.v1.Access/Login",
                        "logout alice store.v1 store.v1.Access/Logout",
                        "login-failed anonymous store.v1 store.v1.Access/Login",
                        "act alice store.v1 store.v1.Access/ChangePassword true",
                        "login-failed alice etcd etcdserverpb.Auth/Authenticate");
        assertThat(lines.toString()).doesNotContain("canary", token);
    }

    @Test
    void aFailedAdministrativeActionIsRecordedWithItsError() throws IOException {
        assertThatThrownBy(() -> AccessGrpc.newBlockingStub(as("root"))
                        .revokeToken(
                                RevokeTokenRequest.newBuilder().setName("root").build()))
                .hasMessageContaining("FAILED_PRECONDITION");

        assertThat(fields(audited.newLines(), "event", "decision", "what", "reason"))
                .containsExactly("act failed {\"name\":\"root\"} LAST_ADMINISTRATOR");
    }

    @Test
    void aQuotaIsRecordedWithItsNumbers() throws IOException {
        var _ = QuotasGrpc.newBlockingStub(as("root"))
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace("shop")
                        .setQuota(Quota.newBuilder().setKeys(5).setChangesPerSecond(7))
                        .build());

        assertThat(fields(audited.newLines(), "what"))
                .containsExactly("{\"namespace\":\"shop\",\"quota\":{\"keys\":5,\"changes_per_second\":7}}");
    }

    @Test
    void deniedHttpRequestsNameTheirPrincipalInterfaceAndRoute() throws IOException {
        http.send("PUT", "/v1/kv/a?flags=1", "nobody", "x");
        http.send("GET", "/spring/app/default", "nobody", "");
        http.send("GET", "/eureka/apps", "nobody", "");
        http.send("POST", "/v3/kv/put", "nobody", "{\"key\":\"YQ==\"}");
        http.send("GET", "/metrics", "nobody", "");

        assertThat(fields(audited.newLines(), "event", "principal", "interface", "method", "route")
                        .distinct())
                .containsExactly(
                        "refused token:nobody consul PUT /v1/kv/a PUT /v1/kv/a",
                        "refused token:nobody spring GET /spring/app/default GET /spring/app/default",
                        "refused token:nobody eureka GET /eureka/apps GET /eureka/apps",
                        "refused token:nobody etcd etcdserverpb.KV/Put POST /v3/kv/put",
                        "refused token:nobody http GET /metrics GET /metrics");
    }

    @Test
    void instancesRecordTheInterfaceThatRegisteredThem() throws IOException {
        http.send(
                "PUT",
                "/v1/agent/service/register",
                "writer",
                "{\"Name\":\"shop\",\"ID\":\"one\",\"Address\":\"10.0.0.1\",\"Port\":80}");
        http.send(
                "POST",
                "/eureka/apps/shop",
                "writer",
                "{\"instance\":{\"instanceId\":\"two\",\"app\":\"SHOP\",\"hostName\":\"h\",\"ipAddr\":\"10.0.0.2\","
                        + "\"port\":{\"$\":80},\"dataCenterInfo\":{\"name\":\"MyOwn\"}}}");

        assertThat(fields(audited.newLines(), "event", "interface", "method", "rpc", "what"))
                .satisfiesExactly(
                        consul -> assertThat(consul)
                                .startsWith("change consul PUT /v1/agent/service/register store.v1.Discovery/Register")
                                .contains("\"id\":\"one\"", "\"address\":\"10.0.0.1\""),
                        eureka -> assertThat(eureka).startsWith("change eureka POST /eureka/apps/shop"));
        assertThat(DiscoveryGrpc.newBlockingStub(as("root"))
                        .resolve(ResolveRequest.newBuilder()
                                .setService("shop")
                                .setEvery(true)
                                .build())
                        .toString())
                .contains("from_interface: \"consul\"", "from_interface: \"eureka\"");
    }

    @Test
    void aRemoteClientCannotChooseItsInterfaceOrRoute() throws IOException {
        for (Metadata.Key<String> header : List.of(GrpcPort.INTERFACE, GrpcPort.ROUTE)) {
            assertThatThrownBy(
                            () -> KVGrpc.newBlockingStub(with(header, "consul")).put(PutRequest.getDefaultInstance()))
                    .hasMessageContaining("PERMISSION_DENIED");
        }

        assertThat(audited.newLines()).hasSize(2).asString().doesNotContain("consul");
    }

    private static Channel as(String token) {
        return audited.permissions().as(token);
    }

    private static Channel with(Metadata.Key<String> header, String value) {
        Metadata headers = new Metadata();
        headers.put(header, value);
        return ClientInterceptors.intercept(
                audited.node().channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static LoginRequest login(String user, String password) {
        return LoginRequest.newBuilder().setUser(user).setPassword(password).build();
    }

    /** Each line as the values of some of its fields, separated by spaces. */
    private static Stream<String> fields(List<JsonNode> lines, String... names) {
        return lines.stream()
                .map(line -> Stream.of(names)
                        .filter(line::has)
                        .map(line::get)
                        .map(value -> value.isString() ? value.asString() : value.toString())
                        .collect(Collectors.joining(" ")));
    }

    private static Set<String> methodsWith(String event, String principal, List<JsonNode> lines) {
        return lines.stream()
                .filter(line -> line.path("event").asString().equals(event))
                .filter(line -> line.path("principal").asString().equals(principal))
                .map(line -> line.path("method").asString())
                .collect(Collectors.toSet());
    }

    private static boolean isDenied(String outcome) {
        return outcome.contains("PERMISSION_DENIED") || outcome.contains("permission denied");
    }

    /** Calls a method, cancels the call after its first response, and returns that response or the status as text. */
    private static String call(Channel channel, MethodDescriptor<DynamicMessage, DynamicMessage> method) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        // These calls block until an event occurs, so they run into the deadline.
        boolean waits = method.getFullMethodName().matches(".*/(Observe|Campaign|Lock|Stream\\w+|Delta\\w+)");
        ClientCall<DynamicMessage, DynamicMessage> call =
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(waits ? 1 : 20, TimeUnit.SECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(DynamicMessage response) {
                        outcome.complete(response.toString());
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome.complete(status.toString());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(SampleRequest.about("made-up", ServedMethods.request(method)));
        call.halfClose();
        String text = outcome.join();
        call.cancel("the first response is enough", null);
        return text;
    }
}
