package dev.store.server.core.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the classes of methods and routes. */
class WorkClassTest {
    @ParameterizedTest
    @CsvSource({
        "store.v1.Discovery/HeartbeatStream, HEARTBEAT",
        "etcdserverpb.Lease/LeaseKeepAlive, HEARTBEAT",
        "store.v1.Maintenance/Snapshot, ADMINISTRATION",
        "store.v1.Access/Login, ADMINISTRATION",
        "store.v1.Discovery/Deregister, ADMINISTRATION",
        "store.v1.KV/Delete, CHANGE",
        "store.v1.Subscriptions/Subscribe, SUBSCRIPTION",
        "grpc.health.v1.Health/Watch, SUBSCRIPTION"
    })
    void aMethodHasItsClass(String method, WorkClass work) {
        assertThat(WorkClass.ofMethod(method)).isEqualTo(work);
    }

    @ParameterizedTest
    @CsvSource({
        "PUT /v1/agent/check/pass/service:web, HEARTBEAT",
        "PUT /v1/session/renew/1, HEARTBEAT",
        "PUT /eureka/apps/WEB/1, HEARTBEAT",
        "POST /api/v1/lease/keep-alive, HEARTBEAT",
        "GET /readyz, ADMINISTRATION",
        "PUT /eureka/apps/WEB/1/status, CHANGE",
        "GET /v1/health/service/web, CHANGE"
    })
    void aRouteHasItsClass(String route, WorkClass work) {
        assertThat(WorkClass.ofRoute(route)).isEqualTo(work);
    }
}
