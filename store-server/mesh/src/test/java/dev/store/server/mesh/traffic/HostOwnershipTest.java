package dev.store.server.mesh.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the permissions that claiming a host requires. */
class HostOwnershipTest extends OneNode {
    private static @Nullable TestAccessControl permissions;

    /** A client that may write only the policies of these services. */
    private ConfigGrpc.ConfigBlockingStub writerOf(String... services) {
        if (permissions == null) {
            permissions = TestAccessControl.enforce(node());
        }
        String name = namespace() + "-" + String.join("-", services);
        Grant[] grants = Stream.of(services)
                .map(service -> Grant.newBuilder()
                        .setNamespace(namespace())
                        .setKind(AccessKind.ACCESS_KIND_CONFIGURATION)
                        .addActions(AccessAction.ACCESS_ACTION_READ)
                        .addActions(AccessAction.ACCESS_ACTION_WRITE)
                        .setNames(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8("store.traffic/" + service)))
                        .build())
                .toArray(Grant[]::new);
        return ConfigGrpc.newBlockingStub(
                permissions.role(name, grants).token(name, name).as(name));
    }

    private static ConfigDraft.Builder draft(String service, String... hostsAndPaths) {
        String matches = Stream.of(hostsAndPaths)
                .map(claim -> "{hosts: ['" + claim.replaceFirst("/", "'], pathPrefix: /") + "}")
                .collect(Collectors.joining(", "));
        return ConfigDraft.newBuilder()
                .setKey(ConfigKey.newBuilder().setGroup("store.traffic").setName(service))
                .setType(ConfigType.CONFIG_TYPE_YAML)
                .setContent(ByteString.copyFromUtf8("routes: [{matches: [" + matches + "]}]"));
    }

    /** Each test uses a separate namespace. */
    private String namespace() {
        return "test-" + Integer.toHexString(name().hashCode());
    }

    private ConfigPublishRequest.Builder request(ConfigDraft.Builder draft) {
        return ConfigPublishRequest.newBuilder().setNamespace(namespace()).addDrafts(draft);
    }

    /** "published", or the error code. */
    private static String outcome(Supplier<?> call) {
        try {
            var _ = call.get();
            return "published";
        } catch (StatusRuntimeException e) {
            return GrpcErrors.fromGrpc(e).code().name();
        }
    }

    private String publish(ConfigGrpc.ConfigBlockingStub by, String service, String... hostsAndPaths) {
        return outcome(() -> by.publish(request(draft(service, hostsAndPaths)).build()));
    }

    @Test
    void joiningAHostTakesPermissionOnItsOwner() {
        ConfigGrpc.ConfigBlockingStub ads = writerOf("ads");
        assertThat(publish(writerOf("wallet"), "wallet", "wallet.shop.test/balance", "*.pay.test/"))
                .isEqualTo("published");

        assertThat(Stream.of("wallet.shop.test/banner", "WALLET.shop.test/", "*.shop.test/x", "a.pay.test/x"))
                .map(claim -> publish(ads, "ads", claim))
                .containsOnly("PERMISSION_DENIED");
        ConfigDraft.Builder banner = draft("ads", "wallet.shop.test/banner");
        assertThatThrownBy(() -> ads.publish(request(banner).setDryRun(true).build()))
                .hasMessageContaining("routes[0].matches[0].hosts: wallet.shop.test is owned by the service wallet");
        assertThat(outcome(() -> ads.startGray(ConfigStartGrayRequest.newBuilder()
                        .setNamespace(namespace())
                        .setDraft(banner)
                        .setRule(ConfigGrayRule.newBuilder().addInstances("edge"))
                        .build())))
                .isEqualTo("PERMISSION_DENIED");
        assertThat(publish(ads, "ads", "wallet/")).isEqualTo("SCHEMA_VIOLATED");
        assertThat(publish(writerOf("Wallet"), "Wallet", "wallet/")).isEqualTo("SCHEMA_VIOLATED");
        assertThat(publish(ads, "ads", "ads.shop.test/", "*/")).isEqualTo("published");
    }

    @Test
    void anOwnerOfASharedHostKeepsPublishingButCannotTakeAnotherOwnersPaths() {
        ConfigGrpc.ConfigBlockingStub web = writerOf("web");
        ConfigGrpc.ConfigBlockingStub pay = writerOf("pay");
        ConfigGrpc.ConfigBlockingStub both = writerOf("web", "pay");
        assertThat(publish(web, "web", "api.test/")).isEqualTo("published");
        assertThat(publish(both, "pay", "api.test/")).isEqualTo("SCHEMA_VIOLATED");
        assertThat(publish(both, "pay", "api.test/pay")).isEqualTo("published");

        assertThat(publish(pay, "pay", "api.test/pay/v2", "api.test/pay")).isEqualTo("published");
        assertThat(publish(web, "web", "api.test/static", "api.test/")).isEqualTo("published");
        assertThat(publish(pay, "pay", "api.test/pay", "api.test/login")).isEqualTo("PERMISSION_DENIED");
        assertThat(publish(web, "web", "api.test/pay/card", "api.test/")).isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void ofTwoTeamsThatClaimAHostAtTheSameTimeOnlyOneGetsIt() {
        Map<String, ConfigGrpc.ConfigBlockingStub> teams = Map.of("a", writerOf("a"), "b", writerOf("b"));
        for (int i = 0; i < 10; i++) {
            String host = "h" + i + ".test/";
            List<CompletableFuture<String>> outcomes = teams.entrySet().stream()
                    .map(team -> CompletableFuture.supplyAsync(
                            () -> publish(team.getValue(), team.getKey(), host + team.getKey()),
                            task -> new Thread(task).start()))
                    .toList();
            assertThat(outcomes)
                    .map(CompletableFuture::join)
                    .containsExactlyInAnyOrder("published", "PERMISSION_DENIED");
        }
    }
}
