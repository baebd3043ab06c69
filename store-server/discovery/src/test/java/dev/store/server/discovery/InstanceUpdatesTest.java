package dev.store.server.discovery;

import static dev.store.server.testing.DiscoveryCalls.every;
import static dev.store.server.testing.DiscoveryCalls.failure;
import static dev.store.server.testing.DiscoveryCalls.only;
import static dev.store.server.testing.DiscoveryCalls.persistent;
import static dev.store.server.testing.DiscoveryCalls.ref;
import static dev.store.server.testing.DiscoveryCalls.register;
import static dev.store.server.testing.DiscoveryCalls.report;
import static dev.store.server.testing.DiscoveryCalls.reported;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.v1.AliasCheck;
import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.RegisterRequest;
import dev.store.server.testing.OneNode;
import dev.store.server.testing.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests registrations that update or move an instance, and per-check options. */
class InstanceUpdatesTest extends OneNode {
    private long update(RegisterRequest.Builder request) {
        return node().discovery()
                .register(request.setUpdate(true).build())
                .getHeader()
                .getRevision();
    }

    @Test
    void anUpdateFailsIfTheInstanceHasChangedAndWritesNothingIfItIsTheSame() {
        RegisterRequest.Builder request = RegisterRequest.newBuilder()
                .setInstance(persistent(name(), "h", "1").setTtlMs(60_000));
        long revision = update(request.setIfModRevision(0));

        assertThat(failure(() -> update(request)).code()).isEqualTo(ErrorCode.VERSION_CONFLICT);
        update(request.setIfModRevision(revision));
        assertThat(every(node(), name()).getLastChangeRevision()).isEqualTo(revision);
    }

    @Test
    void aMoveReplacesSeveralInstancesAtOneRevisionAndKeepsTheResultsOfTheFirst() {
        for (String host : List.of("a", "b")) {
            register(node(), persistent(name(), host, "1").addChecks(reported("c")));
        }
        report(node(), ref(name(), "b", "1"), "c", HealthStatus.HEALTH_STATUS_WARNING, "slow");

        long revision = update(RegisterRequest.newBuilder()
                .setInstance(persistent(name(), "c", "1").addChecks(reported("c")))
                .addReplaces(ref(name(), "b", "1"))
                .addReplaces(ref(name(), "a", "1")));

        assertThat(every(node(), name()).getLastChangeRevision()).isEqualTo(revision);
        assertThat(only(every(node(), name())).getChecks(0).getOutput()).isEqualTo("slow");
    }

    @Test
    void onlyTheCheckThatNamesATimeRemovesItsInstance() {
        Check removing =
                reported("removing").toBuilder().setDeregisterAfterMs(1_000).build();
        register(
                node(),
                persistent(name(), "a", "stays")
                        .addChecks(removing.toBuilder().setInitial(HealthStatus.HEALTH_STATUS_PASSING))
                        .addChecks(reported("other")));
        register(node(), persistent(name(), "b", "goes").addChecks(removing));

        TestCluster.await("the removal", () -> every(node(), name()).getInstancesCount() == 1);

        assertThat(only(every(node(), name())).getInstance().getId()).isEqualTo("stays");
    }

    @Test
    void anAliasFollowsItsTarget() {
        register(node(), persistent(name(), name(), "target").addChecks(reported("c")));
        register(
                node(),
                persistent(name() + "-alias", name(), "1")
                        .addChecks(Check.newBuilder()
                                .setName("alias")
                                .setAlias(AliasCheck.newBuilder().setId("target"))));

        report(node(), ref(name(), name(), "target"), "c", HealthStatus.HEALTH_STATUS_WARNING, "");

        TestCluster.await(
                "the warning",
                () -> only(every(node(), name() + "-alias")).getStatus() == HealthStatus.HEALTH_STATUS_WARNING);
    }
}
