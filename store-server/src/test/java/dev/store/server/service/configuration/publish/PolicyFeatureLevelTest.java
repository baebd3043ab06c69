package dev.store.server.service.configuration.publish;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigType;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.server.core.auth.Authorizer;
import dev.store.server.core.read.ReadPool;
import dev.store.server.core.read.Reads;
import dev.store.server.core.records.FeatureLevelCheck;
import dev.store.server.core.records.RecordFeed;
import dev.store.server.core.records.Records;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.core.traffic.PolicyParser;
import dev.store.server.core.traffic.PolicyPublication;
import dev.store.server.core.traffic.PolicyView;
import dev.store.server.service.configuration.ConfigModule;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.ConfigView;
import dev.store.server.testing.ScriptedReplica;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a policy with fields that an older member does not know is refused until the upgrade has finished. */
class PolicyFeatureLevelTest {
    private final ReadPool pool = new ReadPool(2, 4_096);

    @AfterEach
    void stopThreads() {
        pool.close();
    }

    private static <T> T neverCalled(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    throw new AssertionError("unexpected call of " + method);
                }));
    }

    private void validate(int level, String policy) {
        ScriptedReplica replica = new ScriptedReplica();
        replica.setFeatureLevel(level);
        Duration timeout = Duration.ofMinutes(1);
        Records records = new Records(
                replica, new Reads(replica, pool, timeout), new RecordFeed(List.of(), failure -> {}), timeout);
        PolicyParser parser = new PolicyParser(ConfigModule.trees());
        parser.upgradeCheck().open(replica, records);
        ConfigView entries = new ConfigView(neverCalled(ConfigView.Listener.class));
        PolicyPublication rule = new PolicyPublication(
                parser,
                new PolicyView(parser),
                neverCalled(ServiceDirectory.class),
                (namespace, isTarget) -> Set.of(),
                name -> List.of());
        var _ = new PublishValidator(
                        entries,
                        List.of(rule),
                        Authorizer.open(),
                        new FeatureLevelCheck(replica, records, FeatureLevel.PROXY_POLICIES))
                .content(
                        new EntryName("default", PolicyParser.GROUP, "shop"),
                        ConfigType.CONFIG_TYPE_YAML,
                        ByteString.copyFromUtf8(policy));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{tls: {mode: mutual}, authorization: {mode: observe}}",
                "health-paths: []",
                "idleTimeout: 0",
                "routes: [{idle_timeout: 1s}]",
                "route: {target: {port: admin}}",
                "routes: [{targets: [{tls: {}}]}]"
            })
    void aNewFieldWaitsForAllMembers(String policy) {
        assertThatThrownBy(() -> validate(FeatureLevel.PROXY_POLICIES - 1, policy))
                .hasMessageContaining("finish the upgrade");
        assertThatCode(() -> validate(FeatureLevel.PROXY_POLICIES, policy)).doesNotThrowAnyException();
    }

    @Test
    void releasedFieldsCanBePublishedDuringAnUpgrade() {
        String policy = "{tls: {mode: mutual}, route: {match: {headers: {authorization: x}}, timeout: 1s}}";

        assertThatCode(() -> validate(FeatureLevel.PROXY_POLICIES - 1, policy)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"keep-double-slashes: false", "connectionIdleTimeout: 0", "route: {name: 🚀}"})
    void aLaterFieldWaitsForALaterLevel(String policy) {
        assertThatThrownBy(() -> validate(FeatureLevel.APPLICATIONS - 1, policy))
                .hasMessageContaining("finish the upgrade");
        assertThatCode(() -> validate(FeatureLevel.APPLICATIONS, policy)).doesNotThrowAnyException();
    }
}
