package dev.store.server.mesh.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import io.grpc.Channel;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the team of {@code blog} cannot get around the protection of {@code ledger}, and that no protection is lost silently. */
@Tag("slow")
class TeamIsolationTest extends OneNode {
    private static final String BLOG = "store.traffic/blog";
    private static final String LEDGER = "store.traffic/ledger";
    private static final String EDGE = "store.gateway/edge";
    private static final String PROTECTED =
            "{tls: {mode: mutual, names: ['spiffe://bank/ledger']}, authorization: {allow: [{from: [pay, blog]}]}}";
    private static final String TO_LEDGER = "route: {target: {service: ledger}}";
    private static final String GATEWAY = """
            listeners: [{port: 443, protocol: https}]
            certificate: self-signed
            issuers: {login: {issuer: a, audience: b, jwksUrl: "https://login.test", claimHeaders: {sub: X-User}}}
            jwt: login
            hosts:
            - name: shop.test
              routes:
              - {match: {path: /me}, response: {}}
              - {match: {pathPrefix: /ledger/}, target: {service: ledger}}
              - {match: {pathPrefix: /blog/admin}, target: {service: blog}}
              - {match: {pathPrefix: /blog/}, jwt: none, target: {service: blog}}
            """;
    private static final AtomicInteger TESTS = new AtomicInteger();
    private static @Nullable TestAccessControl access;

    private final String namespace = "teams-" + TESTS.incrementAndGet();
    private Team owner;
    private Team blog;

    /** A client whose changes return their warnings. */
    private record Team(Channel channel, String namespace, List<String> allow) {
        ConfigGrpc.ConfigBlockingStub config() {
            return ConfigGrpc.newBlockingStub(channel);
        }

        List<String> publish(String entry, String yaml) {
            return publish(draft(entry, yaml));
        }

        List<String> publish(ConfigDraft.Builder draft) {
            return config().publish(ConfigPublishRequest.newBuilder()
                            .setNamespace(namespace)
                            .addAllAllow(allow)
                            .addDrafts(draft)
                            .build())
                    .getWarningsList();
        }

        List<String> canary(String entry, @Nullable String yaml, int percent) {
            ConfigStartGrayRequest.Builder request = ConfigStartGrayRequest.newBuilder()
                    .setNamespace(namespace)
                    .addAllAllow(allow)
                    .setRule(ConfigGrayRule.newBuilder().setPercent(percent));
            return config().startGray(
                            (yaml == null ? request.setKey(key(entry)) : request.setDraft(draft(entry, yaml))).build())
                    .getWarningsList();
        }

        List<String> promote(String entry) {
            return config().promoteGray(end(entry)).getWarningsList();
        }

        List<String> abort(String entry) {
            return config().abortGray(end(entry)).getWarningsList();
        }

        private ConfigEndGrayRequest end(String entry) {
            return ConfigEndGrayRequest.newBuilder()
                    .setNamespace(namespace)
                    .addAllAllow(allow)
                    .setKey(key(entry))
                    .build();
        }

        List<String> rollBack(String entry, long version) {
            return config().rollback(ConfigRollbackRequest.newBuilder()
                            .setNamespace(namespace)
                            .addAllAllow(allow)
                            .setKey(key(entry))
                            .setToVersion(version)
                            .build())
                    .getWarningsList();
        }

        List<String> delete(String entry) {
            return config().delete(ConfigDeleteRequest.newBuilder()
                            .setNamespace(namespace)
                            .addAllAllow(allow)
                            .addDeletions(ConfigDeletion.newBuilder().setKey(key(entry)))
                            .build())
                    .getWarningsList();
        }

        List<String> awaitListed(int count) {
            Supplier<List<String>> listed = () ->
                    MaintenanceGrpc.newBlockingStub(channel)
                            .status(StatusRequest.getDefaultInstance())
                            .getProblemsList()
                            .stream()
                            .filter(problem -> problem.contains("would be refused now"))
                            .toList();
            TestCluster.await(count + " listed versions", () -> listed.get().size() == count);
            return listed.get();
        }
    }

    private static ConfigKey key(String entry) {
        String[] parts = entry.split("/", 2);
        return ConfigKey.newBuilder().setGroup(parts[0]).setName(parts[1]).build();
    }

    private static ConfigDraft.Builder draft(String entry, String yaml) {
        return ConfigDraft.newBuilder()
                .setKey(key(entry))
                .setType(ConfigType.CONFIG_TYPE_YAML)
                .setContent(ByteString.copyFromUtf8(yaml));
    }

    /** A team that may read all services, and has these entries. */
    private Team team(String name, String home, String... entries) {
        if (access == null) {
            access = TestAccessControl.enforce(node());
        }
        Grant read = Grant.newBuilder()
                .setNamespace("*")
                .setKind(AccessKind.ACCESS_KIND_SERVICES)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .build();
        Stream<Grant> own = Stream.of(entries)
                .map(entry -> read.toBuilder()
                        .setNamespace(home)
                        .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                        .addActions(AccessAction.ACCESS_ACTION_WRITE)
                        .setNames(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8(entry)))
                        .build());
        String id = namespace + name;
        return new Team(
                access.role(id, Stream.concat(Stream.of(read), own).toArray(Grant[]::new))
                        .token(id, id)
                        .as(id),
                home,
                List.of("lost-protection"));
    }

    private Team registrarOfLedger() {
        Grant write = Grant.newBuilder()
                .setNamespace(namespace)
                .setKind(AccessKind.ACCESS_KIND_SERVICES)
                .addActions(AccessAction.ACCESS_ACTION_WRITE)
                .setNames(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8("ledger")))
                .build();
        String id = namespace + "registrar";
        return new Team(
                Objects.requireNonNull(access).role(id, write).token(id, id).as(id),
                namespace,
                List.of("lost-protection"));
    }

    @BeforeEach
    void protectTheLedger() {
        owner = team("owner", namespace, LEDGER, BLOG, EDGE, "store.traffic/web");
        blog = team("blog", namespace, BLOG, EDGE);
        owner.publish(LEDGER, PROTECTED);
        blog.publish(BLOG, "timeout: 1s");
    }

    /** Certificate names are not confined to the test's namespace. */
    @AfterEach
    void releaseCertificateNames() {
        for (String entry : List.of(LEDGER, BLOG)) {
            owner.canary(entry, "timeout: 9s", 1);
            owner.promote(entry);
        }
    }

    private void consent(String sources) {
        owner.publish(draft(LEDGER, PROTECTED).putLabels("routes-from", sources));
    }

    private static void assertNeedsConsent(Runnable change) {
        assertThatThrownBy(change::run).hasMessageContainingAll("PERMISSION_DENIED", "sending traffic to ledger");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TO_LEDGER,
                "route: {targets: [{weight: 100}, {service: ledger, weight: 0}]}",
                "{subsets: {a: {version: 1}}, route: {target: {service: ledger, subset: a}}}",
                "route: {mirror: {service: ledger}}",
                "route: {target: {service: web}}",
                "route: {rewrite: {host: 'Ledger.:80'}}",
                "route: {redirect: {host: ledger, status: 307}}",
                "tls: {mode: mutual, names: [blog, LEDGER]}"
            })
    void everyWayToAnotherServiceNeedsPermissionOrConsent(String policy) {
        owner.publish(draft("store.traffic/web", TO_LEDGER).putLabels("routes-from", "*"));
        consent("blogs,store.gateway/blog");
        assertNeedsConsent(() -> blog.publish(BLOG, policy));
        assertNeedsConsent(() -> blog.canary(BLOG, policy, 1));
        assertThat(owner.publish(BLOG, policy)).isEmpty();

        consent("shop, blog");
        assertThat(blog.canary(BLOG, policy, 1)).isEmpty();
    }

    @Test
    void theCertificateOfAServiceIsProtectedInAllNamespaces() {
        Team tenant = team("tenant", "elsewhere", BLOG);
        assertNeedsConsent(() -> tenant.publish(BLOG, "tls: {mode: mutual, names: ['spiffe://bank/ledger']}"));

        Team namesake = team("namesake", "elsewhere", LEDGER);
        owner.publish(LEDGER, "tls: {mode: mutual}");
        assertNeedsConsent(() -> namesake.publish(LEDGER, "tls: {mode: mutual}"));
        assertThat(namesake.publish(LEDGER, "tls: {mode: mutual, names: [ledger.elsewhere]}"))
                .isEmpty();
    }

    @Test
    void withoutTheConsentAStoredPolicyIsListedAndReachesNoFurtherClients() {
        consent(BLOG);
        blog.publish(BLOG, TO_LEDGER);
        blog.canary(BLOG, TO_LEDGER + "\ntimeout: 1s", 1);
        blog.awaitListed(0);

        consent("shop");
        assertThat(blog.awaitListed(2)).allMatch(line -> line.startsWith(BLOG) && line.contains("routes-from=blog"));
        team("stranger", namespace).awaitListed(0);
        assertThat(registrarOfLedger().awaitListed(2))
                .allMatch(line -> line.startsWith(BLOG) && line.endsWith("one of your services without consent"));
        assertNeedsConsent(() -> blog.promote(BLOG));
        assertNeedsConsent(() -> blog.canary(BLOG, null, 100));
        blog.abort(BLOG);
        assertNeedsConsent(() -> blog.rollBack(BLOG, 3));
        blog.rollBack(BLOG, 1);
        blog.awaitListed(0);
    }

    @Test
    void aGatewayNeedsConsentUnderItsOwnNamespace() {
        Team tenant = team("tenant", "outside", EDGE);
        String exposing = "listener: {port: 80}\nhost: {name: a, route: {namespace: %s, target: {service: ledger}}}"
                .formatted(namespace);
        assertNeedsConsent(() -> blog.publish(EDGE, GATEWAY));
        owner.publish(LEDGER, PROTECTED.replace("pay", "edge"));
        blog.publish(EDGE, GATEWAY);
        assertNeedsConsent(() -> tenant.publish(EDGE, exposing));
        consent("*,store.gateway/edge");
        assertNeedsConsent(() -> tenant.publish(EDGE, exposing));
        consent("outside/store.gateway/edge");
        assertThat(tenant.publish(EDGE, exposing)).isEmpty();
    }

    @Test
    void noPolicyChangesAVerifiedHeader() {
        blog.publish(BLOG, "route: {requestHeaders: {set: {x-user: earlier}}}");
        owner.publish(EDGE, GATEWAY);

        assertThat(blog.awaitListed(1).get(0)).contains("x-user would change a verified claim");
        for (String change : List.of(
                "set: {x-user: a}",
                "add: {X-USER: a}",
                "remove: X-user",
                "set: {x_user: a}",
                "add: {Connection: 'te, x-user'}",
                "set: {x-forwarded-client-cert: a}")) {
            assertThatThrownBy(() -> owner.publish(BLOG, "route: {requestHeaders: {" + change + "}}"))
                    .hasMessageContaining("verified claim");
        }
        assertThatThrownBy(
                        () -> owner.publish(EDGE, GATEWAY.replace("jwt: none", "requestHeaders: {set: {x-user: a}}")))
                .hasMessageContaining("verified claim");
    }

    @Test
    void aGatewayReservesItsClaimHeadersOnlyOnTheWayToItsServices() {
        String web = "store.traffic/web";
        String setting = "route: {requestHeaders: {set: {x-user: a}}%s}";
        owner.publish(EDGE, GATEWAY);

        assertThat(owner.publish(web, setting.formatted(""))).isEmpty();
        assertThatThrownBy(() -> owner.publish(web, setting.formatted(", target: {service: ledger}")))
                .hasMessageContaining("verified claim");
        owner.publish(BLOG, "route: {target: {service: web}}");
        assertThatThrownBy(() -> owner.publish(web, setting.formatted("") + "\ntimeout: 1s"))
                .hasMessageContaining("verified claim");
    }

    @Test
    void emptyConditionsAreRefused() {
        for (String match : List.of(
                "{pathPrefix: ''}",
                "{path: ''}",
                "{pathRegex: ''}",
                "null",
                "{}",
                "[]",
                "[{path: /a}, {}]",
                "{methods: []}",
                "{headers: {}}",
                "{query: [{name: a, prefix: ''}]}")) {
            assertThatThrownBy(() -> owner.publish(EDGE, GATEWAY.replace("{pathPrefix: /blog/}", match)))
                    .as(match)
                    .hasMessageContainingAll("routes[3].matches", "is empty");
        }
        assertThatThrownBy(() -> blog.publish(BLOG, "route: {match: {path: ''}}"))
                .hasMessageContaining("is empty");
    }

    /** Makes a change, after checking that it is refused unless it is allowed. */
    private void assertWarns(String warning, Function<Team, List<String>> change) {
        assertThatThrownBy(() -> change.apply(new Team(owner.channel, namespace, List.of())))
                .hasMessageContaining(warning);
        assertThat(change.apply(owner)).anyMatch(each -> each.contains(warning));
    }

    @Test
    void everyKindOfChangeWarnsAboutTheProtectionThatItRemoves() {
        String removed = "authorization is removed";
        assertWarns(removed, team -> team.canary(LEDGER, "timeout: 200ms", 1));
        assertWarns(removed, team -> team.canary(LEDGER, null, 100));
        assertWarns(removed, team -> team.promote(LEDGER));
        assertThat(owner.canary(LEDGER, PROTECTED, 10)).isEmpty();
        assertThat(owner.canary(LEDGER, null, 50)).isEmpty();
        assertWarns(removed, team -> team.canary(LEDGER, null, 10));
        assertWarns(removed, team -> team.abort(LEDGER));
        assertThat(owner.rollBack(LEDGER, 1)).isEmpty();
        assertWarns(removed, team -> team.rollBack(LEDGER, 2));
        owner.rollBack(LEDGER, 1);
        assertWarns(
                "health path /books",
                team -> team.publish(LEDGER, PROTECTED.replace("{tls", "{healthPaths: [/books], tls")));
        assertWarns("every caller", team -> team.publish(LEDGER, PROTECTED.replace("pay", "'*'")));
        assertWarns("only observed", team -> team.publish(LEDGER, PROTECTED.replace("allow", "mode: observe, allow")));
        assertWarns("no longer mutual", team -> team.publish(LEDGER, PROTECTED.replace("mutual", "permissive")));
        assertWarns("tls is removed", team -> team.delete(LEDGER));
        owner.publish(BLOG, "route: {target: {tls: {}}}");
        assertWarns("tls of the target blog", team -> team.delete(BLOG));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /blog/admin}    | /blog/admin}, jwt: none             | route hosts[0].routes[2]
            /blog/admin}    | /blog/admin}, jwt: [login, none]    | route hosts[0].routes[2]
            /blog/admin}    | /blog/admin, methods: [POST]}       | route hosts[0].routes[3]
            /blog/admin}    | /other}                             | route hosts[0].routes[3]
            jwt: none       | jwt: none, mirror: {service: ledger} | reach the service ledger
            jwt: none       | jwt: none, rewrite: {path: /blog/admin} | rewritten to /blog/admin of the service blog
            X-User          | x-name                              | x-user no longer carries a claim
            https}          | https}, {port: 80}                      | tls is no longer required
            """)
    void aGatewayWarnsWhenItLetsMoreRequestsIn(String before, String after, String warning) {
        assertThat(owner.publish(EDGE, GATEWAY)).isEmpty();
        assertThat(owner.publish(EDGE, GATEWAY + "  - {match: {path: /health}, jwt: none, response: {}}"))
                .isEmpty();
        assertWarns(warning, team -> team.publish(EDGE, GATEWAY.replace(before, after)));
    }

    @Test
    void aRuleForEveryCallerMayOnlyBecomeNarrower() {
        String rule = "{tls: {mode: mutual}, authorization: {allow: [{from: %s, methods: %s, paths: ['%s']}]}}";
        owner.publish(LEDGER, rule.formatted("pay", "[GET, PUT]", "/books/*"));
        assertWarns("further calls", team -> team.publish(LEDGER, rule.formatted("'*'", "[GET, PUT]", "/books/*")));
        assertThat(owner.publish(LEDGER, rule.formatted("'*'", "[GET]", "/books/1")))
                .isEmpty();
        assertWarns("further calls", team -> team.publish(LEDGER, rule.formatted("'*'", "[GET]", "/books/2")));
        assertWarns("further calls", team -> team.publish(LEDGER, rule.formatted("'*'", "[PUT]", "/books/2")));
    }

    @Test
    void aNewGatewayFetchesKeysWithoutTlsOnlyFromLoopback() {
        String plaintext = GATEWAY.replace("https://", "http://");
        assertWarns("could forge tokens", team -> team.publish(EDGE, plaintext));
        assertThat(owner.publish(EDGE, plaintext.replace("/me", "/you"))).isEmpty();
        assertThat(owner.publish(EDGE, plaintext.replace("login.test", "[::1]")))
                .isEmpty();
    }

    @Test
    void theFieldConsentReplacesEveryOtherWayToAService() {
        owner.publish(LEDGER, "consent: {from: blog}");
        blog.publish(BLOG, TO_LEDGER);

        owner.publish(LEDGER, "consent: {from: [store.gateway/blog, other/store.traffic/blog]}");

        assertThatThrownBy(() -> blog.publish(BLOG, TO_LEDGER + "\ntimeout: 1s"))
                .hasMessageContaining("needs blog in consent.from of " + LEDGER);
        assertThatThrownBy(() -> owner.publish(EDGE, GATEWAY))
                .hasMessageContaining("store.gateway/edge in consent.from");
        assertThatThrownBy(() -> owner.publish(LEDGER, "consent: {from: ['blog-*']}"))
                .hasMessageContaining("consent.from[0]");
        assertThatThrownBy(() -> owner.publish(LEDGER, "consent:")).hasMessageContaining("is empty");
        assertThat(owner.delete(LEDGER).toString()).contains("consent is removed");
    }
}
