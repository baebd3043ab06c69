package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LoginResponse;
import io.grpc.InsecureServerCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every call and stream is authenticated, and continues when its token expires. */
@Timeout(60)
class LoginTokenSourceTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    Path directory;

    private final FakeAuthenticator authenticator = new FakeAuthenticator();
    private FakeMember member;

    @BeforeEach
    void start() throws IOException {
        member = FakeMember.secured(
                new FakeStore(),
                InsecureServerCredentials.create(),
                authenticator,
                authenticator,
                new FakeWatchService(new FakeHistory()));
    }

    @AfterEach
    void stop() throws InterruptedException {
        member.close();
    }

    private StoreClientBuilder builder() {
        return StoreClient.builder().endpoints(member.endpoint()).timeout(Duration.ofSeconds(30));
    }

    @Test
    void aTokenGoesWithCallsAndStreams() {
        authenticator.tokens.add("mine");
        try (StoreClient client = builder().token("mine").build()) {
            client.kv().put("k", "v").join();

            assertThat(client.kv().stream(Keys.all())).hasSize(1);
        }
        assertThat(authenticator.headers).containsExactly("Put Bearer mine", "StreamRange Bearer mine");
    }

    @Test
    void aRejectedTokenIsReportedButNotPrinted() {
        try (StoreClient client = builder().token("very-secret").build()) {
            StoreException error =
                    GrpcErrors.fromGrpc(catchThrowable(client.kv().put("k", "v")::join));

            assertThat(error.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
            assertThat(error.toString()).doesNotContain("very-secret");
        }
        assertThat(authenticator.headers).hasSize(1);
        assertThatThrownBy(() -> builder().token("very secret"))
                .hasMessageContaining("expected")
                .message()
                .doesNotContain("secret");
    }

    @Test
    void aTokenInAFileIsReadAgainWhenItIsRefused() throws IOException {
        authenticator.tokens.add("second");
        Path file = Files.writeString(directory.resolve("token"), "first\n");
        try (StoreClient client = builder().tokenFile(file).build()) {
            Files.writeString(file, "second\n");

            assertThat(client.kv().put("k", "v").join().revision()).isPositive();
        }
    }

    @Test
    void concurrentCallsShareOneLogin() {
        try (StoreClient client =
                builder().login("alice", FakeAuthenticator.PASSWORD).build()) {
            List<CompletableFuture<PutAnswer>> puts = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                puts.add(client.kv().put("k" + i, "v"));
            }
            puts.forEach(CompletableFuture::join);
        }
        assertThat(authenticator.logins).hasValue(1);
    }

    @Test
    void aWrongPasswordIsReportedAndNotTriedByEachCall() {
        try (StoreClient client = builder().login("alice", "wrong horse").build()) {
            for (int i = 0; i < 20; i++) {
                StoreException error =
                        GrpcErrors.fromGrpc(catchThrowable(client.kv().get("k")::join));
                assertThat(error.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
                assertThat(error).hasMessageContaining("user or password").hasMessageNotContaining("horse");
            }
        }
        assertThat(authenticator.logins.get()).isLessThan(20);
    }

    @Test
    void aTokenRejectedBeforeExpiryIsReplacedAndTheCallRetried() {
        AtomicLong now = new AtomicLong();
        AtomicLong number = new AtomicLong();
        LoginTokenSource login = new LoginTokenSource(
                () -> CompletableFuture.completedFuture(LoginResponse.newBuilder()
                        .setToken("t" + number.incrementAndGet())
                        .setExpiresAtMs(100_000)
                        .build()),
                now::get,
                () -> 0);

        assertThat(token(login)).isEqualTo("t1");
        assertThat(login.canReplace("t1")).as("just got").isFalse();
        now.addAndGet(2 * SECOND);
        assertThat(login.canReplace("t1")).isTrue();
        assertThat(token(login)).isEqualTo("t2");
        assertThat(login.canReplace("t1")).as("an old one").isTrue();
        assertThat(token(login)).isEqualTo("t2");
    }

    @Test
    void aValidTokenIsRenewedInTheBackgroundAndAnExpiredOneBlocksCalls() {
        AtomicLong now = new AtomicLong();
        List<CompletableFuture<LoginResponse>> exchanges = new ArrayList<>();
        LoginTokenSource login = new LoginTokenSource(
                () -> {
                    exchanges.add(new CompletableFuture<>());
                    return exchanges.get(exchanges.size() - 1);
                },
                now::get,
                () -> 0);
        List<String> got = new ArrayList<>();

        login.fetch(into(got));
        assertThat(got).isEmpty();
        exchanges
                .get(0)
                .complete(LoginResponse.newBuilder()
                        .setToken("t1")
                        .setExpiresAtMs(100_000)
                        .build());
        now.set(79 * SECOND);
        login.fetch(into(got));
        assertThat(exchanges).hasSize(1);
        now.set(81 * SECOND);
        login.fetch(into(got));
        login.fetch(into(got));
        assertThat(exchanges).hasSize(2);
        assertThat(got).containsExactly("t1", "t1", "t1", "t1");
        now.set(101 * SECOND);
        login.fetch(into(got));
        assertThat(got).hasSize(4);
        exchanges.get(1).complete(LoginResponse.newBuilder().setToken("t2").build());
        assertThat(got).last().isEqualTo("t2");
    }

    private static String token(LoginTokenSource login) {
        List<String> got = new ArrayList<>();
        login.fetch(into(got));
        return got.get(0);
    }

    private static TokenSource.Callback into(List<String> got) {
        return new TokenSource.Callback() {
            @Override
            public void token(String token) {
                got.add(token);
            }

            @Override
            public void failed(StoreException why) {
                got.add(why.code().name());
            }
        };
    }

    @Test
    void aWatchThatNeverAuthenticatedIsClosed() {
        try (StoreClient client = builder().token("unknown").build()) {
            Watch watch = client.watch().keys(Keys.all()).start(events -> {});

            assertThat(GrpcErrors.fromGrpc(catchThrowable(watch.closed()::join)).code())
                    .isEqualTo(ErrorCode.UNAUTHENTICATED);
        }
    }

    @Test
    void aStreamThatIsRefusedAtFirstGoesOnWithAnotherToken() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "first");
        authenticator.tokens.add("second");
        try (StoreClient client = builder().tokenFile(file).build()) {
            Files.writeString(file, "second");

            assertThat(client.kv().stream(Keys.all())).isEmpty();
        }
    }
}
