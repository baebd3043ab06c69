package dev.store.server.kernel.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.v1.AccessMode;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.RangeChunk;
import dev.store.api.v1.WatchGrpc;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.v1.AccessUserRecord;
import org.junit.jupiter.api.Test;

/**
 * Tests that authorization fails closed. A request for which no permission was checked is denied, and so is a response
 * with data that the caller may not read. The mode {@code observe} must report the same denials without enforcing them.
 */
class FailClosedTest extends AuthorizedCallFixture {
    @Test
    void aResponseWithAKeyThatTheCallerMayNotReadIsHeldBack() {
        get("app/a");
        services.got.complete(responseWith("other/secret"));

        assertThat(reported).containsExactly("PERMISSION_DENIED");
        assertThat(denials).containsExactly("alice store.v1.KV/Get PERMISSION_DENIED true");
    }

    @Test
    void observeReportsAResponseThatEnforceWouldHoldBack() {
        table = table.with(AccessMode.ACCESS_MODE_OBSERVE);
        get("app/a");
        services.got.complete(responseWith("other/secret"));

        assertThat(reported).containsExactly("answer", "end");
        assertThat(denials).containsExactly("alice store.v1.KV/Get PERMISSION_DENIED false");
    }

    @Test
    void observeReportsAnInvalidTokenEvenIfAnonymousCallersAreAllowed() {
        table = table.with(AccessMode.ACCESS_MODE_OBSERVE)
                .withUser(
                        "anonymous",
                        AccessUserRecord.newBuilder().addRoles("app").build());
        nowMs = 5_000;
        get("app/a");

        assertThat(served).containsExactly("get app/a");
        assertThat(denials).containsExactly(" store.v1.KV/Get UNAUTHENTICATED false");
    }

    @Test
    void observeReportsAStreamThatWasOpenedWhileAccessControlWasOff() {
        table = table.with(AccessMode.ACCESS_MODE_OFF);
        KVGrpc.newStub(channel).streamRange(range("other/"), listener());
        table = table.with(AccessMode.ACCESS_MODE_OBSERVE);
        services.respond(RangeChunk.getDefaultInstance());
        services.respond(RangeChunk.getDefaultInstance());

        assertThat(reported).containsExactly("answer", "answer");
        assertThat(denials).containsExactly("alice store.v1.KV/StreamRange PERMISSION_DENIED false");
    }

    @Test
    void aCallerWithoutAnyPermissionCannotKeepAnIdleStreamOpen() {
        allow();
        var _ = WatchGrpc.newStub(channel).watch(listener());

        assertThat(reported).containsExactly("PERMISSION_DENIED");
        assertThat(denials).containsExactly("alice store.v1.Watch/Watch PERMISSION_DENIED true");
    }

    @Test
    void aWatchThatIsDeniedInsideItsStreamIsReported() {
        WatchGrpc.newStub(channel).watch(listener()).onNext(watch("other"));

        assertThat(denials).containsExactly("alice store.v1.Watch/Watch PERMISSION_DENIED true");
    }

    @Test
    void aRuleThatChecksNoPermissionDeniesEvenAnAdministrator() {
        Caller caller = Caller.anonymous("", Caller.STORE);

        assertThatThrownBy(() -> Authorizer.check(
                        MethodPermission.reads((permissions, by, request) -> {}), PermissionSet.ALL, caller, ""))
                .hasMessageContaining("names nothing that a permission could be checked for");
    }

    private static GetResponse responseWith(String key) {
        return GetResponse.newBuilder()
                .setEntry(KeyValue.newBuilder().setKey(bytes(key)))
                .build();
    }
}
