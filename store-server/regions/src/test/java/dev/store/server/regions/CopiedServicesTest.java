package dev.store.server.regions;

import static dev.store.server.regions.Region.groups;
import static dev.store.server.regions.Region.services;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.TestCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.server.testing.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the copies of another region's services. */
@Tag("slow")
class CopiedServicesTest extends TwoRegions {

    @Test
    void aCopyFollowsItsSourceAndStaysApartFromTheLocalService() {
        eu.register("pay", "1", "10.1.0.1");
        us.register("pay", "1", "10.2.0.1");
        us.register("pay", "2", "10.2.0.2");
        us.register("other", "1", "10.2.0.9");
        eu.importFrom(us, services("pay*"));

        assertThat(eu.copied(us, "pay")).containsExactly("10.2.0.1", "10.2.0.2");
        assertThat(eu.addresses(eu.query("pay"))).containsExactly("10.1.0.1");
        assertThat(eu.discovery()
                        .listServices(ListServicesRequest.newBuilder()
                                .setNamespace(eu.namespace)
                                .build())
                        .getServicesList())
                .extracting(ServiceSummary::getService, ServiceSummary::getInstances)
                .containsExactly(tuple("pay", 1));
        assertThat(refused(ErrorCode.REGION_NOT_FOUND, () -> eu.copied(us, "other")))
                .hasMessageContaining("not imported from region us");

        us.report("pay", "1", false);
        us.register("payroll", "1", "10.2.0.3");
        us.discovery()
                .updateInstance(UpdateInstanceRequest.newBuilder()
                        .setNamespace(us.namespace)
                        .setRef(Region.ref("pay", "2"))
                        .setWeight(7)
                        .build());
        eu.awaitCurrent(us);

        assertThat(eu.discovery()
                        .resolve(eu.query("pay").setFromRegion("us").build())
                        .getInstancesList())
                .singleElement()
                .satisfies(state -> assertThat(state.getInstance().getWeight()).isEqualTo(7));
        assertThat(eu.copied(us, "payroll")).containsExactly("10.2.0.3");
    }

    @Test
    void heartbeatsAndReconnectsWriteNothingInTheOtherRegion() {
        us.register(Region.instance("pay", "1", "10.2.0.1").setTtlMs(60_000));
        eu.importFrom(us, services("pay"));
        long before = eu.discovery()
                .resolve(eu.query("pay").setFromRegion("us").build())
                .getLastChangeRevision();

        us.discovery()
                .heartbeat(HeartbeatRequest.newBuilder()
                        .setNamespace(us.namespace)
                        .addRefs(Region.ref("pay", "1"))
                        .build());
        duringOutage(() -> us.register(Region.instance("pay", "1", "10.2.0.1").setTtlMs(50_000)));

        ResolveResponse after =
                eu.discovery().resolve(eu.query("pay").setFromRegion("us").build());
        assertThat(after.getLastChangeRevision()).isEqualTo(before);
        assertThat(after.getInstances(0).getInstance().getTtlMs()).isZero();
    }

    /** hashicorp/consul#14797 */
    @Test
    void whatEndsDuringAnOutageLeavesNoCopy() {
        List.of("gone", "smaller", "detached").forEach(service -> us.register(service, "1", "10.2.0.1"));
        us.register("smaller", "2", "10.2.0.2");
        eu.importFrom(us, services("gone", "smaller", "detached"));

        duringOutage(() -> {
            us.deregister("gone", "1");
            us.discovery()
                    .forgetService(ForgetServiceRequest.newBuilder()
                            .setNamespace(us.namespace)
                            .setService("gone")
                            .build());
            us.deregister("smaller", "1");
            eu.detach(us, services("detached"));
            assertThat(eu.copied(us, "gone")).containsExactly("10.2.0.1");
            await("the removal of the copy", () -> catchThrowable(() -> eu.copied(us, "detached")) != null);
        });

        assertThat(eu.discovery()
                        .resolve(eu.query("gone").setFromRegion("us").build())
                        .getKnown())
                .isFalse();
        assertThat(eu.copied(us, "smaller")).containsExactly("10.2.0.2");
    }

    /** hashicorp/consul#15503 */
    @Test
    void aServiceLargerThanAMessageIsCopiedAndCorrected() {
        for (int i = 0; i < 90; i++) {
            us.register(large("i" + i));
        }
        eu.importFrom(us, services("large"));
        assertThat(eu.copied(us, "large")).hasSize(90);

        duringOutage(() -> List.of("i0", "i89").forEach(id -> us.deregister("large", id)));

        assertThat(eu.copied(us, "large")).hasSize(88);
    }

    private static Instance.Builder large(String id) {
        Instance.Builder instance = Region.instance("large", id, "10.2.0.1");
        IntStream.range(0, 12).forEach(i -> instance.putMetadata("m" + i, "x".repeat(4_000)));
        return instance;
    }

    /** nacos-group/nacos-sync#249 */
    @Test
    void copiesNeverTravelBackEvenDuringAFailover() {
        us.register("pay", "1", "10.2.0.1");
        eu.importFrom(us, services("*"));
        us.importFrom(eu, services("*"));
        eu.policy("pay", ServicePolicy.newBuilder().addFailover("us"));
        eu.awaitCalled("pay", "10.2.0.1");
        us.awaitCurrent(eu);

        assertThat(us.copied(eu, "pay")).isEmpty();
        refused(ErrorCode.INVALID_ARGUMENT, () -> eu.register("pay/us", "1", "10.6.6.6"));
    }

    /** nacos-group/nacos-sync#295 */
    @Test
    void withLinksBothWaysAServiceThatWasEmptyIsCopiedAgain() {
        eu.importFrom(us, services("pay"));
        us.importFrom(eu, services("pay"));
        for (String address : List.of("10.2.0.1", "10.2.0.2")) {
            us.register("pay", "1", address);
            await("the copy", () -> eu.copied(us, "pay").equals(List.of(address)));
            us.deregister("pay", "1");
            await("the removal", () -> eu.copied(us, "pay").isEmpty());
        }
    }

    @Test
    void anImportBeyondTheQuotaIsRefusedAndLaterGrowthStillLetsFailuresThrough() {
        List.of("1", "2", "3").forEach(id -> us.register("pay", id, "10.2.0." + id));
        limitKeys(2);
        assertThat(refused(ErrorCode.QUOTA_EXCEEDED, () -> eu.importFrom(us, services("pay"))))
                .hasMessageContaining("3 keys");
        assertThat(eu.imported(us)).isEqualTo(RegionImport.getDefaultInstance());

        limitKeys(6);
        eu.importFrom(us, services("pay"));
        List.of("4", "5", "6", "7").forEach(id -> us.register("pay", id, "10.2.1." + id));
        eu.awaitError(us, "keys of namespace");
        us.report("pay", "1", false);

        await("the failure", () -> !eu.copied(us, "pay").contains("10.2.0.1"));
    }

    @Test
    void aDeploymentAtTheSourceDoesNotEmptyACopyInAFullNamespace() {
        us.register("pay", "old", "10.2.0.1");
        eu.importFrom(us, services("pay", "big"));
        limitKeys(1);
        us.register("big", "1", "10.2.1.1");
        eu.awaitError(us, "keys of namespace");

        us.register("pay", "new", "10.2.0.2");
        us.deregister("pay", "old");

        await("the replacement", () -> eu.copied(us, "pay").equals(List.of("10.2.0.2")));
    }

    private void limitKeys(int keys) {
        QuotasGrpc.newBlockingStub(eu.channel())
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace(eu.namespace)
                        .setQuota(Quota.newBuilder().setKeys(keys))
                        .build());
        TestCluster.awaitServed(
                "the usage",
                () -> eu.regions()
                        .import_(eu.importRequest(us, services("none"))
                                .setDryRun(true)
                                .build()));
    }

    @Test
    void badLinksAndSelectionsAreRefusedWithTheirCause() {
        List<RegionLink> before = eu.status().getLinksList();
        Map.of(
                        Region.link("eu", eu.door.endpoint()), "is this cluster",
                        Region.link("ap", eu.door.endpoint()), "this cluster itself",
                        Region.link("ap", us.door.endpoint()), "cluster.region is us (expected: ap)")
                .forEach((request, cause) -> assertThat(refused(
                                ErrorCode.LINK_FAILED, () -> eu.regions().setLink(request.build())))
                        .hasMessageContaining(cause));
        for (RegionSelection.Builder bad :
                List.of(services(), services("a*b"), services("a/b"), groups("g*"), groups("store.traffic"))) {
            refused(
                    ErrorCode.INVALID_ARGUMENT,
                    () -> eu.regions().import_(eu.importRequest(us, bad).build()));
        }
        assertThat(refused(
                        ErrorCode.LINK_FAILED,
                        () -> eu.importFrom(us, groups("g").addSecretGroups("g"))))
                .hasMessageContaining("TLS");

        assertThat(eu.status().getLinksList()).isEqualTo(before);
        assertThat(eu.imported(us)).isEqualTo(RegionImport.getDefaultInstance());
    }
}
