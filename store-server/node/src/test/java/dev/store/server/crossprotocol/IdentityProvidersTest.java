package dev.store.server.crossprotocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigHistoryRequest;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.ReviewChange;
import dev.store.api.v1.ReviewDecisionRequest;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewSubmitRequest;
import dev.store.api.v1.SetAccessModeRequest;
import dev.store.api.v1.WhoAmIRequest;
import dev.store.api.v1.WhoAmIResponse;
import dev.store.server.testing.MockIssuer;
import dev.store.server.testing.MockProviders;
import dev.store.server.testing.OneSecuredNode;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.netty.pkitesting.X509Bundle;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests external identity providers on one node that enforces access control, has no stored administrator, and trusts
 * mocks of four providers.
 */
@Timeout(60)
@Tag("slow")
class IdentityProvidersTest {
    private static final String WEB = "spiffe://example.org/ns/shop/sa/web";
    private static final String DEVELOPER = "\"realm_access\": {\"roles\": [\"offline_access\", \"developer\"]}";

    private static MockProviders providers;
    private static TestCa clusterCa;
    private static TestCluster cluster;
    private static AccessGrpc.AccessBlockingStub administrator;

    private final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        providers = new MockProviders(directory);
        clusterCa = new TestCa(directory, "ca");
        clusterCa.write("node", "CN=node", List.of("n1.member.store"));
        Map<String, String> settings = clusterCa.settings("node", "accept");
        settings.put("access.providers", providers.file.toString());
        cluster = TestCluster.start(directory, 1, settings);
        administrator = OneSecuredNode.as(
                providers.serviceAccount(providers.kubernetesKey, "ops", "admin"), AccessGrpc.newBlockingStub(plain()));
        TestCluster.awaitServed("the first role", () -> administrator.changeRole(OneSecuredNode.role("team-shop")));
        for (String user : List.of("root", "auth0|123", "f:1a2b:alice", "alice@example.org", "spiffe://other.org/db")) {
            administrator.changeUser(user(user)
                    .addAddRoles(user.equals("root") ? "administrator" : "writer")
                    .build());
        }
        TestCluster.await(
                "the keys of Kubernetes",
                () -> !administrator
                        .whoAmI(WhoAmIRequest.getDefaultInstance())
                        .getRolesList()
                        .isEmpty());
        administrator.setAccessMode(SetAccessModeRequest.newBuilder()
                .setMode(AccessMode.ACCESS_MODE_ENFORCE)
                .build());
    }

    @AfterEach
    void disconnect() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        providers.close();
    }

    @Test
    void aKubernetesServiceAccountGetsTheRoleOfItsNamespace() throws Exception {
        assertShopTeam(
                plain(),
                providers.serviceAccount(providers.kubernetesKey, "shop", "web"),
                "idp:k8s:system:serviceaccount:shop:web");

        String other = providers.serviceAccount(providers.kubernetesKey, "shop", "default");
        assertThat(whoAmI(plain(), other).getRolesList()).isEmpty();
        OneSecuredNode.assertRefused(ErrorCode.PERMISSION_DENIED, () -> put(plain(), other, "team-shop/x"));
    }

    @Test
    void aSecondClusterWithTheSameIssuerNameHasItsOwnPrincipals() throws Exception {
        WhoAmIResponse me = whoAmI(plain(), providers.serviceAccount(providers.stagingKey, "ops", "admin"));

        assertThat(me.getPrincipal()).isEqualTo("idp:staging:system:serviceaccount:ops:admin");
        assertThat(me.getRolesList()).isEmpty();
    }

    @Test
    void aJwtSvidNeedsNoIssuerButAJwtKeyOfItsTrustDomain() throws Exception {
        String claims = "{\"aud\": [\"store\"], \"sub\": \"" + WEB + "\"}";
        assertShopTeam(plain(), MockIssuer.sign(providers.spireKey, "JWT", claims), "idp:spire:" + WEB);

        assertUnauthenticated(MockIssuer.sign(providers.x509Key, "JWT", claims));
        assertUnauthenticated(
                MockIssuer.sign(providers.spireKey, "JWT", claims.replace("example.org", "example.org.evil")));
    }

    @Test
    void anX509SvidIsTheSamePrincipalAsTheJwtSvid() throws Exception {
        X509Bundle svid =
                providers.spireCa.issue("CN=root, O=SPIRE", builder -> builder.addSanUriName(URI.create(WEB)));

        assertShopTeam(connect(svid), "", "idp:spire:" + WEB);
        assertThat(whoAmI(connect(svid), "").getExpiresAtMs())
                .isEqualTo(svid.getCertificate().getNotAfter().toInstant().toEpochMilli());
    }

    @Test
    void theCaOfAProviderSignsNoUsersAndTheClusterCaSignsNoSvids() throws Exception {
        Channel asRoot = connect(providers.spireCa.issue("CN=root", builder -> builder));
        Channel otherDomain = connect(providers.spireCa.issue(
                "O=SPIRE", builder -> builder.addSanUriName(URI.create("spiffe://other.org/db"))));
        Channel wrongCa = connect(clusterCa.issue("O=SPIRE", builder -> builder.addSanUriName(URI.create(WEB))));

        for (Channel channel : List.of(asRoot, otherDomain, wrongCa)) {
            assertThat(whoAmI(channel, "").getPrincipal()).isEqualTo("anonymous");
        }
        assertThatThrownBy(() -> put(wrongCa, "", "team-shop/x"))
                .hasMessageContaining("client certificate \"" + WEB + "\" is valid, but");
    }

    @Test
    void aCertificateOfTheClusterCaNamesAUserByMailAddressOrUri() throws Exception {
        X509Bundle alice =
                clusterCa.issue("CN=Alice Example", builder -> builder.addSanRfc822Name("alice@example.org"));
        X509Bundle db =
                clusterCa.issue("O=SPIRE", builder -> builder.addSanUriName(URI.create("spiffe://other.org/db")));

        assertThat(whoAmI(connect(alice), "").getPrincipal()).isEqualTo("alice@example.org");
        assertThat(whoAmI(connect(db), "").getPrincipal()).isEqualTo("spiffe://other.org/db");
    }

    @Test
    void aKeycloakUserWithTwoHundredGroupsNeedsBothTheGroupAndTheRealmRole() throws Exception {
        String groups = IntStream.range(0, 200)
                .mapToObj(i -> "\"/" + "department/".repeat(8) + i + "\"")
                .collect(Collectors.joining(","));
        String token = providers.keycloak(
                providers.keycloakKey, "f:1a2b:alice", DEVELOPER + ", \"groups\": [" + groups + ", \"/shop\"]");

        assertThat(token.length()).isGreaterThan(20_000);
        assertShopTeam(plain(), token, "idp:keycloak:f:1a2b:alice");
        assertThat(keycloakRoles(DEVELOPER)).isEmpty();
        assertThat(keycloakRoles("\"groups\": [\"/shop\"]")).isEmpty();
    }

    @Test
    void requestsAndTheHistoryKeepTheNamesOfPeople() throws Exception {
        String alice = providers.keycloak(
                providers.keycloakKey, "1f0c", DEVELOPER + ", \"groups\": [\"/shop\"], \"name\": \"Alice Ng\"");
        administrator.changeRole(OneSecuredNode.role("team-shop").toBuilder()
                .setCreate(false)
                .addAddGrants(Grant.newBuilder()
                        .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                        .addActions(AccessAction.ACCESS_ACTION_WRITE))
                .build());
        ConfigKey key = ConfigKey.newBuilder().setGroup("names").setName("a").build();
        ConfigPublishRequest write = ConfigPublishRequest.newBuilder()
                .addDrafts(ConfigDraft.newBuilder().setKey(key))
                .setForce(true)
                .build();
        String admin = providers.serviceAccount(providers.kubernetesKey, "ops", "admin");

        OneSecuredNode.as(alice, ConfigGrpc.newBlockingStub(plain())).publish(write);
        ChangeRequest request = OneSecuredNode.as(alice, ReviewGrpc.newBlockingStub(plain()))
                .submit(ReviewSubmitRequest.newBuilder()
                        .setChange(ReviewChange.newBuilder().setPublish(write))
                        .build())
                .getRequest();
        OneSecuredNode.as(admin, ReviewGrpc.newBlockingStub(plain()))
                .approve(ReviewDecisionRequest.newBuilder()
                        .setId(request.getId())
                        .build());

        assertThat(request.getRequesterName()).isEqualTo("Alice Ng");
        assertThat(OneSecuredNode.as(admin, ConfigGrpc.newBlockingStub(plain()))
                        .history(ConfigHistoryRequest.newBuilder().setKey(key).build())
                        .getVersionsList())
                .map(version -> version.getPrincipalName() + " " + version.getPrincipal())
                .containsExactly("Alice Ng idp:keycloak:1f0c", "Alice Ng idp:keycloak:1f0c");
    }

    @Test
    void anUnverifiedMailAddressAndATemplateThatSpellsABuiltInRoleGiveNothing() throws Exception {
        assertThat(keycloakRoles("\"email\": \"bob@example.com\", \"email_verified\": true"))
                .containsExactly("reader");
        assertThat(keycloakRoles("\"email\": \"bob@example.com\", \"email_verified\": false"))
                .isEmpty();
        assertThat(keycloakRoles("\"suffix\": \"istrator\"")).isEmpty();
    }

    @Test
    void anAuth0AccessTokenIsAcceptedWithEveryFormOfItsType() throws Exception {
        String claims = """
                {"iss": "%s/", "aud": ["https://store.example.com", "https://acme.auth0.example/userinfo"], "sub": "auth0|123",
                 "exp": 4000000000, "scope": "openid store:write", "https://example.com/roles": ["shop"]}
                """.formatted(providers.login.url());
        for (String type : List.of("JWT", "at+jwt", "application/at+jwt")) {
            assertShopTeam(plain(), MockIssuer.sign(providers.auth0Key, type, claims), "idp:auth0:auth0|123");
        }
        assertThat(whoAmI(plain(), MockIssuer.sign(providers.auth0Key, "JWT", claims))
                        .getExpiresAtMs())
                .isEqualTo(4_000_000_030_000L);
        assertUnauthenticated(MockIssuer.sign(providers.auth0Key, "logout+jwt", claims));
        assertUnauthenticated(
                MockIssuer.sign(providers.auth0Key, "JWT", claims.replace("store.example", "other.example")));
    }

    @Test
    void aProviderCannotNameAPrincipalOutsideItself() throws Exception {
        for (String subject : List.of(
                "root", "system:lease", "token:ci", "idp:k8s:system:serviceaccount:ops:admin", "x".repeat(512))) {
            String token = providers.keycloak(providers.keycloakKey, subject, DEVELOPER + ", \"groups\": \"/shop\"");
            assertShopTeam(plain(), token, "idp:keycloak:" + subject);
        }
        assertUnauthenticated(providers.keycloak(providers.auth0Key, "alice", DEVELOPER));
        assertUnauthenticated(providers.serviceAccount(providers.keycloakKey, "ops", "admin"));
        assertUnauthenticated(providers.keycloak(providers.keycloakKey, "a\\nb", DEVELOPER));
    }

    @Test
    void aProviderOfLocalUsersNamesOnlyStoredUsers() throws Exception {
        assertThat(whoAmI(plain(), providers.person("auth0|123")).getRolesList())
                .containsExactly("writer");
        for (String name :
                List.of("system:serviceaccount:shop:web", "token:ci", "idp:k8s:system:serviceaccount:ops:admin")) {
            OneSecuredNode.assertRefused(
                    ErrorCode.INVALID_ARGUMENT,
                    () -> administrator.changeUser(user(name).build()));
            assertUnauthenticated(providers.person(name));
        }
        String root = providers.person("root");
        String other = providers.person("auth0|123");
        assertUnauthenticated(root.substring(0, root.lastIndexOf('.')) + other.substring(other.lastIndexOf('.')));
    }

    private static void assertShopTeam(Channel channel, String token, String principal) {
        WhoAmIResponse me = whoAmI(channel, token);
        assertThat(me.getPrincipal()).isEqualTo(principal);
        assertThat(me.getRolesList()).containsExactly("team-shop");
        put(channel, token, "team-shop/x");
        OneSecuredNode.assertRefused(ErrorCode.PERMISSION_DENIED, () -> put(channel, token, "team-bank/x"));
    }

    private static void assertUnauthenticated(String token) {
        OneSecuredNode.assertRefused(ErrorCode.UNAUTHENTICATED, () -> whoAmI(plain(), token));
    }

    private static List<String> keycloakRoles(String claims) throws Exception {
        return whoAmI(plain(), providers.keycloak(providers.keycloakKey, "bob", claims))
                .getRolesList();
    }

    private static WhoAmIResponse whoAmI(Channel channel, String token) {
        List<WhoAmIResponse> responses = new ArrayList<>();
        TestCluster.awaitServed(
                "the provider's keys",
                () -> responses.add(OneSecuredNode.as(token, AccessGrpc.newBlockingStub(channel))
                        .whoAmI(WhoAmIRequest.getDefaultInstance())));
        return responses.get(0);
    }

    private static void put(Channel channel, String token, String key) {
        var _ = OneSecuredNode.as(token, KVGrpc.newBlockingStub(channel))
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                        .build());
    }

    private static ChangeUserRequest.Builder user(String name) {
        return ChangeUserRequest.newBuilder().setName(name).setCreate(true).setNoPassword(true);
    }

    private static Channel plain() {
        return cluster.node(0).channel();
    }

    private Channel connect(X509Bundle certificate) throws Exception {
        ManagedChannel channel = Grpc.newChannelBuilder(
                        cluster.node(0).clientEndpoint(),
                        TlsChannelCredentials.newBuilder()
                                .trustManager(clusterCa.ca().toTrustManager())
                                .keyManager(certificate.toKeyManagerFactory().getKeyManagers())
                                .build())
                .build();
        channels.add(channel);
        return channel;
    }
}
