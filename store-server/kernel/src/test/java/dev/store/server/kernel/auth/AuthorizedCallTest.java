package dev.store.server.kernel.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessMode;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.LeaseKeepAliveResponse;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.PutResponse;
import dev.store.api.v1.RangeChunk;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import dev.store.raft.access.Credential;
import dev.store.raft.v1.AccessUserRecord;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the authorization of a call, from its start to its last response. */
class AuthorizedCallTest extends AuthorizedCallFixture {
    @Test
    void aCallIsDeniedOnlyAfterThisMemberHasCaughtUp() {
        get("other");

        assertThat(reported).containsExactly("PERMISSION_DENIED");
        assertThat(served).isEmpty();
        assertThat(catchUps).isEqualTo(1);
        assertThat(denials).containsExactly("alice store.v1.KV/Get PERMISSION_DENIED true");
    }

    @Test
    void aPermissionGrantedJustBeforeIsHonoured() {
        allow();
        CompletableFuture<Void> soon = new CompletableFuture<>();
        caughtUp = soon;
        get("app/a");
        assertThat(reported).isEmpty();

        allow(READ);
        soon.complete(null);
        services.got.complete(GetResponse.getDefaultInstance());

        assertThat(served).containsExactly("get app/a");
        assertThat(reported).containsExactly("answer", "end");
        assertThat(denials).isEmpty();
    }

    @Test
    void aTokenCreatedJustBeforeIsHonoured() {
        table.credentials().remove(Credential.id(Authorizer.hash(SECRET)));
        CompletableFuture<Void> soon = new CompletableFuture<>();
        caughtUp = soon;
        get("app/a");
        assertThat(served).isEmpty();

        table.credentials().add(new Credential("alice", Authorizer.hash(SECRET), 0));
        soon.complete(null);

        assertThat(served).containsExactly("get app/a");
    }

    @Test
    void aCallKeepsItsDeadlineAfterWaiting() {
        allow();
        CompletableFuture<Void> soon = new CompletableFuture<>();
        caughtUp = soon;
        KVGrpc.newStub(channel)
                .withDeadlineAfter(Duration.ofMinutes(1))
                .get(GetRequest.newBuilder().setKey(bytes("app/a")).build(), listener());

        allow(READ);
        soon.complete(null);

        assertThat(services.deadline).isNotNull();
    }

    @Test
    void aMemberThatCannotCatchUpReturnsARetryableError() {
        caughtUp = CompletableFuture.failedFuture(new StoreException(ErrorCode.NO_LEADER, "nobody leads"));

        get("other");

        assertThat(reported).containsExactly("NO_LEADER");
        assertThat(denials).isEmpty();
    }

    @Test
    void eventsKeepTheirOrderWhileTheCallWaits() {
        StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(listener());
        stream.onNext(watch("app/1"));
        CompletableFuture<Void> soon = new CompletableFuture<>();
        caughtUp = soon;
        stream.onNext(watch("late/2"));
        stream.onNext(watch("app/3"));
        stream.onCompleted();
        assertThat(served).containsExactly("watch app/1");

        allow("", READ);
        soon.complete(null);

        assertThat(served).containsExactly("watch app/1", "watch late/2", "watch app/3", "end");
    }

    @Test
    void aResponseStreamClosesWhenItsPermissionIsRevoked() {
        KVGrpc.newStub(channel).streamRange(range("app/"), listener());
        services.respond(RangeChunk.getDefaultInstance());
        allow();

        services.respond(RangeChunk.getDefaultInstance());
        services.respond(RangeChunk.getDefaultInstance());

        assertThat(reported).containsExactly("answer", "PERMISSION_DENIED");
        assertThat(served).containsExactly("range app/", "gone");
        assertThat(services.calls.get(0).isCancelled()).isTrue();
    }

    @Test
    void aResponseIsWithheldIfThePermissionWasRevoked() {
        get("app/a");
        allow();

        services.got.complete(GetResponse.getDefaultInstance());

        assertThat(reported).containsExactly("PERMISSION_DENIED");
    }

    @Test
    void anAppliedWriteIsAcknowledgedAfterARevocation() {
        KVGrpc.newStub(channel)
                .put(
                        PutRequest.newBuilder()
                                .setPut(Put.newBuilder().setKey(bytes("app/a")))
                                .build(),
                        listener());
        allow();

        services.put.complete(PutResponse.getDefaultInstance());

        assertThat(reported).containsExactly("answer", "end");
    }

    @Test
    void aDenialAtApplyIsReported() {
        KVGrpc.newStub(channel)
                .put(
                        PutRequest.newBuilder()
                                .setPut(Put.newBuilder().setKey(bytes("app/a")))
                                .build(),
                        listener());

        services.put.completeExceptionally(new StoreException(ErrorCode.PERMISSION_DENIED, "went away"));

        assertThat(denials).containsExactly("alice store.v1.KV/Put PERMISSION_DENIED true");
    }

    @Test
    void aRequestStreamClosesWhenItsTokenIsRevoked() {
        StreamObserver<LeaseKeepAliveRequest> revoked = keepAlive();
        table.credentials().remove(Credential.id(Authorizer.hash(SECRET)));
        revoked.onNext(LeaseKeepAliveRequest.getDefaultInstance());
        assertThat(reported).containsExactly("UNAUTHENTICATED");
        assertThat(served).containsExactly("keep alive", "gone");

        table.credentials().add(new Credential("alice", Authorizer.hash(SECRET), 5_000));
        StreamObserver<LeaseKeepAliveRequest> expired = keepAlive();
        nowMs = 5_000;
        expired.onNext(LeaseKeepAliveRequest.getDefaultInstance());
        assertThat(reported).containsExactly("UNAUTHENTICATED", "UNAUTHENTICATED");
    }

    @Test
    void aResponseStreamClosesWhenItsTokenIsRevoked() {
        KVGrpc.newStub(channel).streamRange(range("app/"), listener());
        nowMs = 5_000;

        services.respond(RangeChunk.getDefaultInstance());

        assertThat(reported).containsExactly("UNAUTHENTICATED");
    }

    @Test
    void aLateResponseAfterADenialIsDropped() {
        StreamObserver<LeaseKeepAliveRequest> stream = keepAlive();
        allow();
        stream.onNext(LeaseKeepAliveRequest.getDefaultInstance());

        services.respond(LeaseKeepAliveResponse.getDefaultInstance());
        services.calls.get(0).onCompleted();

        assertThat(reported).containsExactly("PERMISSION_DENIED");
        assertThat(served).containsExactly("keep alive", "gone");
    }

    @Test
    void aStreamOfManyRequestsIsOpenedAgainWhenItsCallerMayDoLess() {
        StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(listener());
        stream.onNext(watch("app/1"));
        allow(READ, WRITE, AccessAction.ACCESS_ACTION_MANAGE);
        allow(READ);

        services.respond(WatchResponse.getDefaultInstance());

        assertThat(reported).containsExactly("NOT_READY");
    }

    @Test
    void aStreamOfManyRequestsGoesOnWhenOthersOrMoreIsAllowed() {
        StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(listener());
        stream.onNext(watch("app/1"));
        table = table.withUser("bob", AccessUserRecord.getDefaultInstance())
                .withUser(
                        "alice",
                        AccessUserRecord.newBuilder()
                                .addRoles("app")
                                .addRoles("reader")
                                .build());

        services.respond(WatchResponse.getDefaultInstance());

        assertThat(reported).containsExactly("answer");
    }

    @Test
    void aPerRequestDenialIsLeftToTheService() {
        StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(listener());
        stream.onNext(watch("other"));
        stream.onNext(watch("app/1"));

        assertThat(served).containsExactly("watch other", "watch app/1");
        assertThat(reported).isEmpty();
    }

    @Test
    void observeModeRejectsNothing() {
        table = table.with(AccessMode.ACCESS_MODE_OBSERVE);

        get("other");
        services.got.complete(GetResponse.getDefaultInstance());

        assertThat(reported).containsExactly("answer", "end");
        assertThat(denials).containsExactly("alice store.v1.KV/Get PERMISSION_DENIED false");
    }

    @Test
    void noRuleRunsWhileAccessControlIsOff() {
        table = table.with(AccessMode.ACCESS_MODE_OFF);

        KVGrpc.newStub(channel)
                .get(GetRequest.newBuilder().setKey(bytes("must not be judged")).build(), listener());
        services.got.complete(GetResponse.getDefaultInstance());

        assertThat(reported).containsExactly("answer", "end");
        assertThat(catchUps).isZero();
    }

    @Test
    void enforcingAccessControlClosesEarlierStreams() {
        table = table.with(AccessMode.ACCESS_MODE_OFF);
        allow();
        KVGrpc.newStub(channel).streamRange(range("app/"), listener());
        StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(listener());
        stream.onNext(watch("app/1"));

        table = table.with(AccessMode.ACCESS_MODE_ENFORCE);
        services.respond(RangeChunk.getDefaultInstance());
        assertThat(reported).containsExactly("PERMISSION_DENIED");
        services.calls.remove(0);
        services.respond(WatchResponse.getDefaultInstance());
        assertThat(reported).containsExactly("PERMISSION_DENIED", "NOT_READY");
    }

    @Test
    void aBugInTheHandlerIsNotADenial() {
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel)
                        .get(GetRequest.newBuilder().setKey(bytes("app/defect")).build()))
                .hasMessageContaining("INTERNAL");
        assertThat(denials).isEmpty();
    }
}
