package dev.store.server.crossprotocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Check;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.EnterBarrierRequest;
import dev.store.api.v1.Grant;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.NamespaceUse;
import dev.store.api.v1.ObserveLockRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which writes succeed in a namespace that has used up its quota, and what counts against it. */
class FullNamespaceTest extends OneNode {
    private static final ConfigKey ENTRY =
            ConfigKey.newBuilder().setGroup("g").setName("big.txt").build();

    private TestAccessControl permissions;
    private Channel root;
    private String namespace;

    @BeforeEach
    void chooseNamespace() {
        permissions = TestAccessControl.enforce(node());
        root = permissions.as("root");
        namespace = "q" + Integer.toHexString(name().hashCode());
    }

    @Test
    void aShorterRetentionAndADeletionPassAndFreeSpace() {
        publish("a".repeat(5_000));
        publish("b".repeat(5_000));
        fill();

        assertThatThrownBy(() -> publish("c")).hasMessageContaining("RESOURCE_EXHAUSTED");
        assertThatThrownBy(() -> retain("unused")).hasMessageContaining("RESOURCE_EXHAUSTED");
        retain("g");
        var _ = ConfigGrpc.newBlockingStub(root)
                .delete(ConfigDeleteRequest.newBuilder()
                        .setNamespace(namespace)
                        .addDeletions(ConfigDeletion.newBuilder().setKey(ENTRY))
                        .build());
        TestCluster.await("the versions are gone", () -> usage().getBytes() < 1_000);
    }

    @Test
    void aDeletionPassesAlthoughItAddsAVersion() {
        publish("a");
        fill();

        assertThat(ConfigGrpc.newBlockingStub(root)
                        .delete(ConfigDeleteRequest.newBuilder()
                                .setNamespace(namespace)
                                .addDeletions(ConfigDeletion.newBuilder().setKey(ENTRY))
                                .build())
                        .getOutcomesList())
                .hasSize(1);
    }

    @Test
    void anInstanceReportsThatItIsCriticalAndIsDrained() {
        var discovery = DiscoveryGrpc.newBlockingStub(root);
        InstanceRef ref = InstanceRef.newBuilder()
                .setService("api")
                .setNode("n")
                .setId("1")
                .build();
        var _ = discovery.register(RegisterRequest.newBuilder()
                .setNamespace(namespace)
                .setInstance(Instance.newBuilder()
                        .setService("api")
                        .setNode("n")
                        .setId("1")
                        .setAddress("10.0.0.1")
                        .setTtlMs(60_000)
                        .addChecks(Check.newBuilder().setName("db").setReported(ReportedCheck.getDefaultInstance())))
                .build());
        fill();
        UpdateInstanceRequest.Builder update =
                UpdateInstanceRequest.newBuilder().setNamespace(namespace).setRef(ref);

        assertThat(discovery
                        .updateCheck(UpdateCheckRequest.newBuilder()
                                .setNamespace(namespace)
                                .setRef(ref)
                                .setCheck("db")
                                .setStatus(HealthStatus.HEALTH_STATUS_CRITICAL)
                                .setOutput("down")
                                .build())
                        .getChanged())
                .isTrue();
        assertThatThrownBy(() -> discovery.updateInstance(
                        update.clone().putMetadata("a", "b").build()))
                .hasMessageContaining("RESOURCE_EXHAUSTED");
        assertThat(discovery
                        .updateInstance(update.setDraining(true).build())
                        .getHeader()
                        .getRevision())
                .isPositive();
    }

    @Test
    void aBarrierOpensAlthoughItsLastPartyFillsTheNamespace() {
        txn(Txn.newBuilder().addThen(put("a", "1")));
        long lease = LeaseGrpc.newBlockingStub(root)
                .grant(LeaseGrantRequest.newBuilder()
                        .setNamespace(namespace)
                        .setTtlMs(60_000)
                        .build())
                .getLeaseId();
        fill();
        long keys = usage().getKeys() + 1;
        limit(Quota.newBuilder().setKeys(keys));

        var _ = LocksGrpc.newBlockingStub(root)
                .enterBarrier(EnterBarrierRequest.newBuilder()
                        .setNamespace(namespace)
                        .setName("start")
                        .setOwner("only")
                        .setLeaseId(lease)
                        .setParties(1)
                        .setWaitMs(10_000)
                        .build());

        TestCluster.await("the open barrier is stored beyond the quota", () -> usage().getKeys() > keys);
    }

    @Test
    void aTransactionPassesIfNoBranchAddsMoreThanItDeletes() {
        txn(Txn.newBuilder().addThen(put("a", "12345")).addThen(put("b", "12345")));
        fill();

        for (Txn.Builder growing : List.of(
                Txn.newBuilder()
                        .addThen(delete("a"))
                        .addThen(delete("a"))
                        .addThen(put("c", "1"))
                        .addThen(put("d", "1")),
                Txn.newBuilder().addThen(put("c", "1")).addOtherwise(delete("a")),
                Txn.newBuilder().addThen(put("a", "123456789")).addOtherwise(put("b", "")),
                Txn.newBuilder()
                        .addThen(put("c", "1"))
                        .addThen(TxnOp.newBuilder().setTxn(Txn.newBuilder().addOtherwise(delete("a")))))) {
            assertThatThrownBy(() -> txn(growing)).hasMessageContaining("RESOURCE_EXHAUSTED");
        }
        txn(Txn.newBuilder().addThen(delete("a")).addThen(put("c", "12345")));
    }

    @Test
    void aPutThatKeepsItsValueCountsAgainstTheRate() {
        txn(Txn.newBuilder().addThen(put("a", "1")));
        limit(Quota.newBuilder().setChangesPerSecond(1));
        Txn.Builder touch = Txn.newBuilder()
                .addThen(TxnOp.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8("a"))
                                .setKeepValue(true)));

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 40; i++) {
                        txn(touch);
                    }
                })
                .hasMessageContaining("writes per second");
    }

    @Test
    void everyKindOfWatchIsCountedUntilItCloses() {
        limit(Quota.newBuilder().setWatches(1));

        assertCounted(
                ConfigGrpc.getSubscribeMethod(),
                ConfigSubscribeRequest.newBuilder()
                        .setStart(ConfigSubscription.newBuilder()
                                .setNamespace(namespace)
                                .addEntries(ENTRY))
                        .build());
        assertCounted(
                DiscoveryGrpc.getWatchServicesMethod(),
                WatchServicesRequest.newBuilder()
                        .setNamespace(namespace)
                        .setService("api")
                        .build());
        assertCounted(
                LocksGrpc.getObserveLockMethod(),
                ObserveLockRequest.newBuilder()
                        .setNamespace(namespace)
                        .setName("l")
                        .build());
        assertCounted(
                TrafficGrpc.getWatchMethod(),
                TrafficWatchRequest.newBuilder()
                        .setNamespace(namespace)
                        .addServices("api")
                        .build());
    }

    @Test
    void aTeamSeesTheUsageOfItsOwnNamespaceOnly() {
        String own = namespace;
        limit(Quota.newBuilder().setKeys(7));
        namespace = "secret";
        limit(Quota.newBuilder().setKeys(8));
        permissions
                .role(
                        "team",
                        Grant.newBuilder()
                                .setNamespace(own)
                                .setKind(AccessKind.ACCESS_KIND_KEYS)
                                .addActions(AccessAction.ACCESS_ACTION_WRITE)
                                .build())
                .token("team", "team");
        var quotas = QuotasGrpc.newBlockingStub(permissions.as("team"));

        assertThat(quotas.listQuotas(ListQuotasRequest.newBuilder().setAll(true).build())
                        .getNamespacesList())
                .extracting(NamespaceUse::getNamespace)
                .containsExactly(own);
        assertThatThrownBy(() -> quotas.listQuotas(
                        ListQuotasRequest.newBuilder().setNamespace("secret").build()))
                .hasMessageContaining("PERMISSION_DENIED");
    }

    private <Q, A> void assertCounted(MethodDescriptor<Q, A> method, Q request) {
        ClientCall<Q, A> first = root.newCall(method, CallOptions.DEFAULT);
        assertThat(open(first, request)).as(method.getFullMethodName()).isEqualTo(Status.Code.OK);
        assertThat(open(root.newCall(method, CallOptions.DEFAULT), request))
                .as(method.getFullMethodName())
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        first.cancel("done", null);
        TestCluster.await("the watch is released", () -> usage().getWatches() == 0);
    }

    /** OK once the stream has sent its first message; otherwise the status that closed it. */
    private static <Q, A> Status.Code open(ClientCall<Q, A> call, Q request) {
        CompletableFuture<Status.Code> opened = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A message) {
                        opened.complete(Status.Code.OK);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        opened.complete(status.getCode());
                    }
                },
                new Metadata());
        call.request(10);
        call.sendMessage(request);
        if (!(request instanceof ConfigSubscribeRequest)) {
            call.halfClose();
        }
        return opened.join();
    }

    /** Limits keys and bytes to what is used now, and waits until the member has counted the namespace. */
    private void fill() {
        Quota used = usage();
        limit(Quota.newBuilder().setKeys(used.getKeys()).setBytes(used.getBytes()));
        TestCluster.await("the namespace is counted", () -> {
            try {
                txn(Txn.newBuilder().addOtherwise(put("never", "1")));
                return false;
            } catch (StatusRuntimeException e) {
                return e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
            }
        });
    }

    private Quota usage() {
        return QuotasGrpc.newBlockingStub(root)
                .listQuotas(ListQuotasRequest.newBuilder()
                        .setAll(true)
                        .setNamespace(namespace)
                        .build())
                .getNamespaces(0)
                .getUsed();
    }

    private void limit(Quota.Builder quota) {
        var _ = QuotasGrpc.newBlockingStub(root)
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace(namespace)
                        .setQuota(quota)
                        .build());
    }

    private void publish(String content) {
        var _ = ConfigGrpc.newBlockingStub(root)
                .publish(ConfigPublishRequest.newBuilder()
                        .setNamespace(namespace)
                        .addDrafts(ConfigDraft.newBuilder().setKey(ENTRY).setContent(ByteString.copyFromUtf8(content)))
                        .build());
    }

    private void retain(String group) {
        var _ = ConfigGrpc.newBlockingStub(root)
                .setRetention(ConfigSetRetentionRequest.newBuilder()
                        .setNamespace(namespace)
                        .setGroup(group)
                        .setRetention(ConfigRetention.newBuilder().setMaxVersions(1))
                        .build());
    }

    private void txn(Txn.Builder txn) {
        var _ = KVGrpc.newBlockingStub(root)
                .txn(TxnRequest.newBuilder().setNamespace(namespace).setTxn(txn).build());
    }

    private static TxnOp put(String key, String value) {
        return TxnOp.newBuilder()
                .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value)))
                .build();
    }

    private static TxnOp delete(String key) {
        return TxnOp.newBuilder()
                .setDelete(Delete.newBuilder().setKeys(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8(key))))
                .build();
    }
}
