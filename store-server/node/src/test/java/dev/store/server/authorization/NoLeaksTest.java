package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigKnown;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSearchRequest;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Grant;
import dev.store.api.v1.Instance;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseListRequest;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.LockGuard;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.TxnRequest;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import io.grpc.Channel;
import io.grpc.StatusException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a caller who may read only names under {@code own/} cannot learn any other name through any request. */
class NoLeaksTest extends OneNode {
    private static final String SECRET = "confidential";

    private TestAccessControl permissions;
    private Channel root;
    private Channel tenant;

    @BeforeEach
    void enforceAccessControl() {
        permissions = TestAccessControl.enforce(node())
                .role("own", own(AccessAction.ACCESS_ACTION_READ, AccessAction.ACCESS_ACTION_WRITE))
                .role("blind", own(AccessAction.ACCESS_ACTION_WRITE))
                .token("tenant", "own")
                .token("blind", "blind");
        root = permissions.as("root");
        tenant = permissions.as("tenant");
    }

    @Test
    void leasesShowOnlyKeysThatMayBeSeen() {
        long shared = grant();
        long foreign = grant();
        put(root, "own/" + name(), shared);
        put(root, SECRET + name(), shared);
        put(root, SECRET + name() + "2", foreign);
        var leases = LeaseGrpc.newBlockingStub(tenant);

        assertThat(leases.timeToLive(LeaseTimeToLiveRequest.newBuilder()
                                .setLeaseId(shared)
                                .setKeys(true)
                                .build())
                        .getKeysList())
                .extracting(ByteString::toStringUtf8)
                .containsExactly("own/" + name());
        var listed = leases.list(LeaseListRequest.getDefaultInstance()).getLeasesList();
        assertThat(listed).noneMatch(lease -> lease.getLeaseId() == foreign);
        assertThat(listed)
                .filteredOn(lease -> lease.getLeaseId() == shared)
                .singleElement()
                .satisfies(lease -> assertThat(lease.getAttachedKeys()).isEqualTo(1));
        assertThatThrownBy(() -> leases.revoke(
                        LeaseRevokeRequest.newBuilder().setLeaseId(shared).build()))
                .hasMessageContaining("may not change all that is on lease")
                .hasMessageNotContaining(SECRET);
        assertThat(LeaseGrpc.newBlockingStub(root)
                        .list(LeaseListRequest.getDefaultInstance())
                        .getLeasesList())
                .anyMatch(lease -> lease.getLeaseId() == foreign);
    }

    @Test
    void anotherCallerCannotContinueARange() {
        put(root, SECRET + "/1", 0);
        put(root, SECRET + "/2", 0);
        Range.Builder range = Range.newBuilder()
                .setKeys(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(SECRET)))
                .setLimit(1);
        ByteString token = KVGrpc.newBlockingStub(root)
                .range(RangeRequest.newBuilder().setRange(range).build())
                .getResult()
                .getContinuation();
        assertThat(token.isEmpty()).isFalse();

        assertThatThrownBy(() -> range(range.clone().setContinuation(token))).hasMessageContaining("PERMISSION_DENIED");
        range.setKeys(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("own/")));
        assertThatThrownBy(() -> range(range.clone().setContinuation(token)))
                .hasMessageContaining("continuation: of another range");
        assertThatThrownBy(() -> range(Range.newBuilder()
                        .setKeys(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("o")))
                        .setCountOnly(true)))
                .hasMessageContaining("PERMISSION_DENIED");
    }

    @Test
    void aWriteOnlyCallerDoesNotSeeThePreviousInstance() {
        Grant writing = Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_SERVICES)
                .addActions(AccessAction.ACCESS_ACTION_WRITE)
                .build();
        permissions.role("registrar", writing).token("registrar", "registrar");

        assertThat(replacedBy(root, "10.0.0.1")).isEmpty();
        assertThat(replacedBy(permissions.as("registrar"), "10.0.0.2")).isEmpty();
        assertThat(replacedBy(root, "10.0.0.3")).isEqualTo("10.0.0.2");
    }

    private static String replacedBy(Channel channel, String address) {
        Instance.Builder instance = Instance.newBuilder()
                .setService("moving")
                .setNode("h")
                .setId("1")
                .setAddress(address);
        return DiscoveryGrpc.newBlockingStub(channel)
                .register(RegisterRequest.newBuilder().setInstance(instance).build())
                .getReplacedAddress();
    }

    @Test
    void placeholdersShowOnlyEntriesThatMayBeRead() {
        ConfigKey open = key("own", name());
        publish(key(SECRET, name()), "password=1234");
        publish(open, "is ${" + SECRET + "/" + name() + ":password}");
        var resolved = ConfigGetRequest.newBuilder().setKey(open).setResolve(true);

        assertThat(ConfigGrpc.newBlockingStub(root)
                        .get(resolved.build())
                        .getEntry()
                        .getContent()
                        .toStringUtf8())
                .isEqualTo("is 1234");
        assertThatThrownBy(() -> ConfigGrpc.newBlockingStub(tenant).get(resolved.build()))
                .hasMessageContaining("PERMISSION_DENIED")
                .hasMessageNotContaining("1234");
        assertThat(ConfigGrpc.newBlockingStub(tenant)
                        .get(resolved.clone().setResolve(false).build())
                        .getEntry()
                        .getContent()
                        .toStringUtf8())
                .startsWith("is ${");
    }

    @Test
    void aWriteOnlyCallerDoesNotSeeExistingContent() {
        ConfigKey entry = key("own", name());
        publish(entry, SECRET);
        ConfigPublishRequest.Builder publish = ConfigPublishRequest.newBuilder()
                .addAllow("empty-content")
                .addDrafts(ConfigDraft.newBuilder().setKey(entry));
        var blind = ConfigGrpc.newBlockingStub(permissions.as("blind"));

        assertThatThrownBy(() -> blind.publish(publish.clone().setDryRun(true).build()))
                .hasMessageContaining("PERMISSION_DENIED")
                .hasMessageNotContaining(SECRET);
        assertThat(blind.publish(publish.build()).getOutcomes(0).getDiff()).isEmpty();
    }

    @Test
    void entriesOfOtherGroupsAreNeitherListedNorSearched() {
        publish(key(SECRET, name()), "here");
        var config = ConfigGrpc.newBlockingStub(tenant);

        assertThatThrownBy(() -> config.list(ConfigListRequest.getDefaultInstance()))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> config.search(
                        ConfigSearchRequest.newBuilder().setPattern("here").build()))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThat(config.list(ConfigListRequest.newBuilder().setGroup("own").build())
                        .getEntriesList())
                .allMatch(entry -> entry.getKey().getGroup().equals("own"));
    }

    @Test
    void aSubscriptionToTheWholeNamespaceNeedsPermissionForAllOfIt() {
        publish(key(SECRET, name()), SECRET);

        for (Channel caller : List.of(node().channel(), tenant)) {
            assertThatThrownBy(() -> firstResponse(caller, ConfigSubscription.newBuilder()))
                    .hasMessageContaining("PERMISSION_DENIED");
        }
        assertThat(firstResponse(root, ConfigSubscription.newBuilder()).toString())
                .contains(SECRET);
    }

    @Test
    void knownVersionsDoNotRevealWhichOtherEntriesExist() {
        publish(key(SECRET, name()), SECRET);

        for (String entry : List.of(name(), "missing")) {
            ConfigSubscription.Builder subscription = ConfigSubscription.newBuilder()
                    .addEntries(key("own", name()))
                    .addKnown(
                            ConfigKnown.newBuilder().setKey(key(SECRET, entry)).setVersion(1));
            assertThat(firstResponse(tenant, subscription).getChangesList()).isEmpty();
        }
    }

    @Test
    void aSearchCannotBeResumedInAnotherGroup() {
        publish(key(SECRET, name()), "first line\nhere is 1234");
        ConfigSearchRequest resumed = ConfigSearchRequest.newBuilder()
                .setGroup("own")
                .setPattern("here")
                .setAfter(key(SECRET, name()))
                .setAfterLine(1)
                .build();

        assertThatThrownBy(() -> ConfigGrpc.newBlockingStub(tenant).search(resumed))
                .hasMessageContaining("expected: an entry of group own");
    }

    @Test
    void anEmptyTransactionNeedsSomePermission() {
        TxnRequest empty = TxnRequest.getDefaultInstance();

        assertThatThrownBy(() -> node().kv().txn(empty)).hasMessageContaining("PERMISSION_DENIED");
        assertThat(KVGrpc.newBlockingStub(tenant).txn(empty).getResult().getSucceeded())
                .isTrue();
    }

    private static ConfigSubscribeResponse firstResponse(Channel caller, ConfigSubscription.Builder subscription) {
        var call = ConfigGrpc.newBlockingV2Stub(caller).subscribe();
        try {
            call.write(
                    ConfigSubscribeRequest.newBuilder().setStart(subscription).build());
            return Objects.requireNonNull(call.read());
        } catch (InterruptedException | StatusException e) {
            throw new IllegalStateException(e);
        } finally {
            call.cancel("done", null);
        }
    }

    @Test
    void aLockHolderIsHiddenFromCallersWithoutPermission() {
        var held = LocksGrpc.newBlockingStub(root)
                .lock(LockRequest.newBuilder()
                        .setName(name())
                        .setOwner(SECRET)
                        .setTtlMs(60_000)
                        .build());
        Put.Builder guarded = Put.newBuilder()
                .setKey(ByteString.copyFromUtf8("own/a"))
                .addRequiredLocks(LockGuard.newBuilder().setName(name()).setToken(held.getToken() + 1));

        assertThatThrownBy(() -> KVGrpc.newBlockingStub(tenant)
                        .put(PutRequest.newBuilder().setPut(guarded).build()))
                .hasMessageContaining("PERMISSION_DENIED")
                .hasMessageNotContaining(SECRET);
    }

    @Test
    void theStateOfAMemberNamesNothingThatIsStored() {
        put(root, SECRET + name(), 0);
        publish(key(SECRET, name()), SECRET);

        assertThat(MaintenanceGrpc.newBlockingStub(tenant)
                        .status(StatusRequest.getDefaultInstance())
                        .toString())
                .contains("revision")
                .doesNotContain(SECRET);
    }

    private long grant() {
        return LeaseGrpc.newBlockingStub(root)
                .grant(LeaseGrantRequest.newBuilder().setTtlMs(60_000).build())
                .getLeaseId();
    }

    private void range(Range.Builder range) {
        var _ = KVGrpc.newBlockingStub(tenant)
                .range(RangeRequest.newBuilder().setRange(range).build());
    }

    private void publish(ConfigKey key, String content) {
        var _ = ConfigGrpc.newBlockingStub(root)
                .publish(ConfigPublishRequest.newBuilder()
                        .addDrafts(ConfigDraft.newBuilder()
                                .setKey(key)
                                .setType(
                                        content.contains("=")
                                                ? ConfigType.CONFIG_TYPE_PROPERTIES
                                                : ConfigType.CONFIG_TYPE_TEXT)
                                .setContent(ByteString.copyFromUtf8(content)))
                        .build());
    }

    private static void put(Channel by, String key, long leaseId) {
        var _ = KVGrpc.newBlockingStub(by)
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setLeaseId(leaseId))
                        .build());
    }

    private static ConfigKey key(String group, String name) {
        return ConfigKey.newBuilder().setGroup(group).setName(name).build();
    }

    private static Grant[] own(AccessAction... actions) {
        return List.of(
                        AccessKind.ACCESS_KIND_KEYS,
                        AccessKind.ACCESS_KIND_SERVICES,
                        AccessKind.ACCESS_KIND_CONFIGURATION,
                        AccessKind.ACCESS_KIND_LOCKS)
                .stream()
                .map(kind -> Grant.newBuilder()
                        .setKind(kind)
                        .addAllActions(List.of(actions))
                        .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("own/")))
                        .build())
                .toArray(Grant[]::new);
    }
}
