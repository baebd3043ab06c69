package dev.store.server.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AwaitLatchRequest;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEndGrayRequest;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigRetention;
import dev.store.api.v1.ConfigRollbackRequest;
import dev.store.api.v1.ConfigSetRetentionRequest;
import dev.store.api.v1.ConfigSetSchemaRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.CountDownRequest;
import dev.store.api.v1.CreateLatchRequest;
import dev.store.api.v1.DeleteLatchRequest;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DescribeLockRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.EnterBarrierRequest;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseRevokeRequest;
import dev.store.api.v1.LeaveBarrierRequest;
import dev.store.api.v1.ListLocksRequest;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.LockMode;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LockResponse;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.ProclaimRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RenewLockRequest;
import dev.store.api.v1.ReportedCheck;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.UnlockRequest;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import io.grpc.Channel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that, with access control enforced, each built-in role can do its job and the members' background jobs keep
 * working.
 */
class BuiltInRolesTest extends OneNode {
    private Channel reader;
    private Channel writer;
    private Channel operator;

    @BeforeEach
    void enforceAccessControl() {
        TestAccessControl permissions = TestAccessControl.enforce(node())
                .token("reader", "reader")
                .token("writer", "writer")
                .token("operator", "operator");
        reader = permissions.as("reader");
        writer = permissions.as("writer");
        operator = permissions.as("operator");
    }

    @Test
    void aWriterRegistersInstancesAndKeepsThemAlive() {
        var calls = DiscoveryGrpc.newBlockingStub(writer);
        InstanceRef ref = InstanceRef.newBuilder()
                .setService(name())
                .setNode("n")
                .setId("1")
                .build();
        Instance.Builder instance = Instance.newBuilder()
                .setService(name())
                .setNode("n")
                .setId("1")
                .setAddress("10.0.0.1")
                .setTtlMs(60_000);
        instance.addChecksBuilder().setName("own").setReported(ReportedCheck.getDefaultInstance());

        var registered = calls.register(
                RegisterRequest.newBuilder().setInstance(instance).build());
        assertThat(calls.heartbeat(HeartbeatRequest.newBuilder().addRefs(ref).build())
                        .getOutcomesList())
                .containsExactly(HeartbeatOutcome.HEARTBEAT_OUTCOME_ALIVE);
        var updated = calls.updateInstance(
                UpdateInstanceRequest.newBuilder().setRef(ref).setWeight(5).build());
        var reported = calls.updateCheck(UpdateCheckRequest.newBuilder()
                .setRef(ref)
                .setCheck("own")
                .setStatus(HealthStatus.HEALTH_STATUS_WARNING)
                .build());
        assertThat(reported.getChanged()).isTrue();
        assertThat(updated.getHeader().getRevision())
                .isGreaterThan(registered.getHeader().getRevision());

        var seen = DiscoveryGrpc.newBlockingStub(reader);
        assertThat(seen.resolve(ResolveRequest.newBuilder()
                                .setService(name())
                                .setEvery(true)
                                .build())
                        .getInstances(0)
                        .getModifiedBy())
                .isEqualTo("token:writer");
        assertThat(seen.listServices(ListServicesRequest.getDefaultInstance()).getServicesCount())
                .isPositive();
        assertThat(calls.deregister(DeregisterRequest.newBuilder().setRef(ref).build())
                        .getFound())
                .isTrue();
    }

    @Test
    void anExpiredInstanceIsRemovedByABackgroundJob() {
        var calls = DiscoveryGrpc.newBlockingStub(writer);
        var registered = calls.register(RegisterRequest.newBuilder()
                .setInstance(Instance.newBuilder()
                        .setService(name())
                        .setNode("n")
                        .setId("1")
                        .setAddress("10.0.0.1")
                        .setTtlMs(1_000)
                        .setDeregisterAfterMs(1_000))
                .build());
        assertThat(registered.getTtlMs()).isEqualTo(1_000);

        TestCluster.await(
                "the instance is gone",
                () -> DiscoveryGrpc.newBlockingStub(reader)
                                .resolve(ResolveRequest.newBuilder()
                                        .setService(name())
                                        .setEvery(true)
                                        .build())
                                .getInstancesCount()
                        == 0);
    }

    @Test
    void anOperatorSetsServicePolicies() {
        var calls = DiscoveryGrpc.newBlockingStub(operator);
        var set = calls.setPolicy(SetPolicyRequest.newBuilder()
                .setService(name())
                .setPolicy(ServicePolicy.newBuilder().setProtectPercent(50))
                .build());
        var forgotten = calls.forgetService(
                ForgetServiceRequest.newBuilder().setService(name()).build());

        assertThat(forgotten.getHeader().getRevision())
                .isGreaterThan(set.getHeader().getRevision());
        assertThatThrownBy(() -> DiscoveryGrpc.newBlockingStub(writer)
                        .setPolicy(
                                SetPolicyRequest.newBuilder().setService(name()).build()))
                .hasMessageContaining("expected: a role with manage of services");
    }

    @Test
    void aWriterPublishesAndRollsBackEntries() {
        var calls = ConfigGrpc.newBlockingStub(writer);
        ConfigKey key = entry();
        for (String content : new String[] {"one", "two", "three"}) {
            publish(key, content);
        }
        assertThat(calls.rollback(ConfigRollbackRequest.newBuilder()
                                .setKey(key)
                                .setToVersion(1)
                                .build())
                        .getOutcomes(0)
                        .getVersion())
                .isEqualTo(4);
        assertThat(content(key)).isEqualTo("one");

        startGray(key);
        assertThat(calls.abortGray(ConfigEndGrayRequest.newBuilder().setKey(key).build())
                        .getNewestVersion())
                .isEqualTo(4);
        startGray(key);
        var promoted =
                calls.promoteGray(ConfigEndGrayRequest.newBuilder().setKey(key).build());
        assertThat(promoted.getVersion()).isEqualTo(promoted.getNewestVersion());
        assertThat(content(key)).isEqualTo("gray");
        assertThat(calls.delete(ConfigDeleteRequest.newBuilder()
                                .addDeletions(ConfigDeletion.newBuilder().setKey(key))
                                .build())
                        .getOutcomes(0)
                        .getChanged())
                .isTrue();
    }

    @Test
    void anOperatorSetsEntryPoliciesThatBindAWriter() {
        var calls = ConfigGrpc.newBlockingStub(operator);
        var kept = calls.setRetention(ConfigSetRetentionRequest.newBuilder()
                .setGroup(name())
                .setRetention(ConfigRetention.newBuilder().setMaxVersions(1))
                .build());
        var schema = calls.setSchema(ConfigSetSchemaRequest.newBuilder()
                .setGroup(name())
                .setName("other")
                .setSchema(ByteString.copyFromUtf8("{}"))
                .build());
        assertThat(schema.getHeader().getRevision())
                .isGreaterThan(kept.getHeader().getRevision());

        // Each publication deletes the previous version.
        publish(entry(), "one");
        publish(entry(), "two");
        publish(entry(), "three");

        assertThat(content(entry())).isEqualTo("three");
    }

    @Test
    void aWriterLocksAndAReaderObserves() {
        var calls = LocksGrpc.newBlockingStub(writer);
        for (LockMode mode :
                new LockMode[] {LockMode.LOCK_MODE_EXCLUSIVE, LockMode.LOCK_MODE_SHARED, LockMode.LOCK_MODE_PERMIT}) {
            String lock = name() + mode.getNumber();
            LockResponse held = calls.lock(LockRequest.newBuilder()
                    .setName(lock)
                    .setOwner("me")
                    .setMode(mode)
                    .setPermits(mode == LockMode.LOCK_MODE_PERMIT ? 2 : 0)
                    .setTtlMs(60_000)
                    .build());
            assertThat(calls.renewLock(RenewLockRequest.newBuilder()
                                    .setName(lock)
                                    .setOwner("me")
                                    .setLeaseId(held.getLeaseId())
                                    .setToken(held.getToken())
                                    .build())
                            .getTtlMs())
                    .isPositive();
            var proclaimed = calls.proclaim(ProclaimRequest.newBuilder()
                    .setName(lock)
                    .setToken(held.getToken())
                    .setValue(ByteString.copyFromUtf8("here"))
                    .build());
            assertThat(LocksGrpc.newBlockingStub(reader)
                            .describeLock(DescribeLockRequest.newBuilder()
                                    .setName(lock)
                                    .build())
                            .getHolders(0)
                            .getPrincipal())
                    .isEqualTo("token:writer");
            var unlocked = calls.unlock(UnlockRequest.newBuilder()
                    .setName(lock)
                    .setOwner("me")
                    .setLeaseId(held.getLeaseId())
                    .setToken(held.getToken())
                    .build());
            assertThat(unlocked.getHeader().getRevision())
                    .isGreaterThan(proclaimed.getHeader().getRevision());
        }
        assertThat(LocksGrpc.newBlockingStub(reader)
                        .listLocks(
                                ListLocksRequest.newBuilder().setPrefix(name()).build())
                        .getLocksList())
                .isEmpty();
    }

    @Test
    void aWriterMeetsOthersAtBarriersAndLatches() {
        var calls = LocksGrpc.newBlockingStub(writer);
        long lease = LeaseGrpc.newBlockingStub(writer)
                .grant(LeaseGrantRequest.newBuilder().setTtlMs(60_000).build())
                .getLeaseId();
        var entered = calls.enterBarrier(EnterBarrierRequest.newBuilder()
                .setName(name())
                .setOwner("me")
                .setLeaseId(lease)
                .setParties(1)
                .setWaitMs(10_000)
                .build());
        var left = calls.leaveBarrier(LeaveBarrierRequest.newBuilder()
                .setName(name())
                .setOwner("me")
                .setLeaseId(lease)
                .setParties(1)
                .setWaitMs(10_000)
                .build());
        assertThat(left.getHeader().getRevision())
                .isGreaterThan(entered.getHeader().getRevision());

        String latch = name() + "-latch";
        var created = calls.createLatch(CreateLatchRequest.newBuilder()
                .setName(latch)
                .setCount(1)
                .setLeaseId(lease)
                .build());
        assertThat(calls.countDown(CountDownRequest.newBuilder().setName(latch).build())
                        .getRemaining())
                .isZero();
        var awaited = LocksGrpc.newBlockingStub(reader)
                .awaitLatch(AwaitLatchRequest.newBuilder()
                        .setName(latch)
                        .setWaitMs(10_000)
                        .build());
        assertThat(awaited.getHeader().getRevision())
                .isGreaterThan(created.getHeader().getRevision());
        var deleted =
                calls.deleteLatch(DeleteLatchRequest.newBuilder().setName(latch).build());
        assertThat(LeaseGrpc.newBlockingStub(writer)
                        .revoke(LeaseRevokeRequest.newBuilder()
                                .setLeaseId(lease)
                                .build())
                        .getHeader()
                        .getRevision())
                .isGreaterThanOrEqualTo(deleted.getHeader().getRevision());
    }

    private ConfigKey entry() {
        return ConfigKey.newBuilder().setGroup(name()).setName("entry").build();
    }

    private void startGray(ConfigKey key) {
        var started = ConfigGrpc.newBlockingStub(writer)
                .startGray(ConfigStartGrayRequest.newBuilder()
                        .setDraft(ConfigDraft.newBuilder().setKey(key).setContent(ByteString.copyFromUtf8("gray")))
                        .setRule(ConfigGrayRule.newBuilder().setPercent(10))
                        .build());
        assertThat(started.getVersion()).isGreaterThan(started.getNewestVersion());
    }

    private void publish(ConfigKey key, String content) {
        assertThat(ConfigGrpc.newBlockingStub(writer)
                        .publish(ConfigPublishRequest.newBuilder()
                                .addDrafts(ConfigDraft.newBuilder()
                                        .setKey(key)
                                        .setContent(ByteString.copyFromUtf8(content)))
                                .build())
                        .getOutcomes(0)
                        .getChanged())
                .isTrue();
    }

    private String content(ConfigKey key) {
        return ConfigGrpc.newBlockingStub(reader)
                .get(ConfigGetRequest.newBuilder().setKey(key).build())
                .getEntry()
                .getContent()
                .toStringUtf8();
    }
}
