package dev.store.cli.locks;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.client.Bytes;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.api.v1.DescribeLockResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.ListLocksResponse;
import dev.store.api.v1.LockGuard;
import dev.store.api.v1.LockHolder;
import dev.store.api.v1.LockMode;
import dev.store.api.v1.LockSummary;
import dev.store.api.v1.LockWaiter;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.PutResponse;
import dev.store.api.v1.PutResult;
import dev.store.api.v1.ResponseHeader;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the lock commands, fencing options, and child processes that run under a lock. */
@Timeout(60)
class LockCommandsTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(42).build();
    private static final LockHolder HOLDER = LockHolder.newBuilder()
            .setFromAddress("10.0.0.9")
            .setOwner("host:1")
            .setLeaseId(7)
            .setMode(LockMode.LOCK_MODE_EXCLUSIVE)
            .setToken(40)
            .setSinceMs(2_000)
            .build();

    @TempDir
    Path directory;

    @Test
    void listShowsEachLockInATableAndAsJson() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                LocksGrpc.getListLocksMethod(),
                q -> ListLocksResponse.newBuilder()
                        .addLocks(LockSummary.newBuilder()
                                .setName("jobs/nightly")
                                .setHolderCount(1)
                                .setWaiterCount(2)
                                .setHolder(HOLDER))
                        .build()))) {
            assertThat(CommandRun.against(member.endpoint()).run("lock", "list").out())
                    .isEqualTo("""
                    LOCK           HOLDERS   WAITERS   PERMITS   FIRST HOLDER   TOKEN
                    jobs/nightly         1         2         -   host:1            40
                    """);
            assertThat(CommandRun.against(member.endpoint())
                            .run("lock", "list", "-o", "json")
                            .out())
                    .isEqualTo("{\"locks\":[{\"name\":\"jobs/nightly\",\"holders\":1,\"waiters\":2,\"permits\":0,"
                            + "\"owner\":\"host:1\",\"token\":40}]}\n");
        }
    }

    @Test
    void showListsHoldersAndWaiters() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(unary(
                LocksGrpc.getDescribeLockMethod(),
                q -> DescribeLockResponse.newBuilder()
                        .setHeader(HEADER)
                        .setHolderCount(1)
                        .addHolders(HOLDER)
                        .setWaiterCount(1)
                        .addWaiters(LockWaiter.newBuilder()
                                .setOwner("host:2")
                                .setMode(LockMode.LOCK_MODE_SHARED)
                                .setSinceMs(3_000)
                                .setLeaseId(8)
                                .setFromAddress("10.0.0.8")
                                .setFromInterface("other"))
                        .build()))) {
            assertThat(CommandRun.against(member.endpoint())
                            .run("lock", "show", "jobs/nightly")
                            .out())
                    .isEqualTo("""
                            STATE   OWNER    MODE        SINCE                  LEASE   TOKEN   FROM
                            holds   host:1   exclusive   1970-01-01T00:00:02Z   7          40   10.0.0.9
                            waits   host:2   shared      1970-01-01T00:00:03Z   8           -   10.0.0.8 other
                            """);
        }
    }

    @Test
    void showOfAFreeLockExitsWithOne() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                unary(LocksGrpc.getDescribeLockMethod(), q -> DescribeLockResponse.getDefaultInstance()))) {
            CommandRun run = CommandRun.against(member.endpoint()).run("lock", "show", "l");

            assertThat(run.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(run.err()).isEqualTo("store: no holder of l\n");
        }
    }

    @Test
    void putSendsRequiredLocksAndPrintsTheSequentialKey() throws IOException {
        AtomicReference<PutRequest> seen = new AtomicReference<>();
        try (ScriptedMember member = ScriptedMember.start(unary(KVGrpc.getPutMethod(), q -> {
            seen.set(q);
            return PutResponse.newBuilder()
                    .setHeader(HEADER)
                    .setResult(PutResult.newBuilder().setKey(ByteString.copyFromUtf8("q/12345678")))
                    .build();
        }))) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("put", "q/", "job", "--sequential", "--require-lock", "a:b:40", "--require-lock=c:41");

            assertThat(run.out()).isEqualTo("revision 42\nkey q/12345678\n");
            PutRequest sent = java.util.Objects.requireNonNull(seen.get());
            assertThat(sent.getPut().getAppendRevision()).isTrue();
            assertThat(sent.getPut().getRequiredLocksList())
                    .containsExactly(
                            LockGuard.newBuilder().setName("a:b").setToken(40).build(),
                            LockGuard.newBuilder().setName("c").setToken(41).build());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jobs", "jobs:", ":4", "jobs:x", "jobs:-1"})
    void malformedRequireLockIsAUsageError(String option) {
        CommandRun run = CommandRun.against("127.0.0.1:1").run("put", "k", "v", "--require-lock", option);

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("--require-lock: \"" + option + "\" (expected: NAME:TOKEN");
    }

    @Test
    void lockWithoutANameIsAUsageError() {
        CommandRun run = CommandRun.against("127.0.0.1:1").run("lock");

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("NAME: missing");
    }

    @Test
    void electRequiresEitherAValueOrObserve() {
        CommandRun none = CommandRun.against("127.0.0.1:1").run("elect", "e");
        CommandRun both = CommandRun.against("127.0.0.1:1").run("elect", "e", "v", "--observe");

        assertThat(none.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(none.err()).contains("VALUE: missing");
        assertThat(both.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(both.err()).contains("(expected: none with --observe)");
    }

    @Test
    void commandSeesTheTokenAndItsExitCodeIsPassedOn() throws IOException {
        FakeLock lock = new FakeLock();
        Path out = directory.resolve("out");

        int exitCode = new ProcessUnderLock(new CommandRun().context(), lock, 1_000, TTL, () -> TTL)
                .run(List.of("sh", "-c", "echo $STORE_LOCK_NAME $STORE_LOCK_TOKEN > " + out + "; exit 7"));

        assertThat(exitCode).isEqualTo(7);
        assertThat(out).hasContent("jobs 40");
        assertThat(lock.unlocked).isDone();
    }

    @Test
    void commandIsTerminatedWhenTheLockIsLost() throws IOException {
        FakeLock lock = new FakeLock();
        CommandRun run = new CommandRun();
        Path started = directory.resolve("started");
        loseWhen(lock, started);

        int exitCode = new ProcessUnderLock(run.context(), lock, 60_000, TTL, () -> TTL)
                .run(List.of("sh", "-c", "touch " + started + "; sleep 300"));

        assertThat(exitCode).isEqualTo(ExitCode.CONFLICT);
        assertThat(run.err()).contains("the command was terminated: gone");
        assertThat(lock.unlocked).isNotDone();
    }

    @Test
    void childrenForkedDuringTerminationAreTerminatedToo() throws IOException {
        FakeLock lock = new FakeLock();
        Path started = directory.resolve("started");
        loseWhen(lock, started);
        String length = "300." + System.nanoTime();

        int exitCode = new ProcessUnderLock(new CommandRun().context(), lock, 60_000, TTL, () -> TTL)
                .run(List.of(
                        "sh",
                        "-c",
                        "touch " + started + "; i=0; while [ $i -lt 300 ]; do sleep " + length
                                + " & i=$((i+1)); done; wait"));

        assertThat(exitCode).isEqualTo(ExitCode.CONFLICT);
        assertThat(ProcessHandle.allProcesses()
                        .map(process -> process.info().commandLine().orElse(""))
                        .filter(line -> line.contains(length)))
                .isEmpty();
    }

    @Test
    void commandThatIgnoresSigtermIsKilledAfterTheGracePeriod() throws IOException {
        FakeLock lock = new FakeLock();
        Path started = directory.resolve("started");
        loseWhen(lock, started);

        int exitCode = new ProcessUnderLock(new CommandRun().context(), lock, 100, TTL, () -> TTL)
                .run(List.of("sh", "-c", "trap '' TERM; touch " + started + "; while true; do sleep 1; done"));

        assertThat(exitCode).isEqualTo(ExitCode.CONFLICT);
    }

    @Test
    void lockIsHeldUntilABackgroundProcessHasExited() throws IOException {
        FakeLock lock = new FakeLock();
        Path done = directory.resolve("done");
        CompletableFuture<Boolean> doneAtRelease = lock.unlocked.thenApply(_ -> Files.exists(done));

        int exitCode = new ProcessUnderLock(new CommandRun().context(), lock, 100, TTL, () -> TTL)
                .run(List.of("sh", "-c", "(sleep 0.3; touch " + done + ") & exit 7"));

        assertThat(exitCode).isEqualTo(7);
        assertThat(doneAtRelease).isCompletedWithValue(true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s; echo end", "(%s &); sleep 300", "(setsid %s &); sleep 300", "env -i %s; echo end"})
    void workerIsKilledBeforeTheLeaseCanExpireWhateverTheGracePeriod(String wrapper) throws IOException {
        Path started = directory.resolve("started");
        Path signaled = directory.resolve("signaled");
        Path worker = Files.writeString(
                directory.resolve("worker.sh"),
                "trap ': > %s' TERM; : > %s; for i in 1 2 3; do sleep 100 & wait; done".formatted(signaled, started));
        Supplier<Duration> remaining =
                () -> Duration.ofSeconds(Files.exists(signaled) ? 1 : Files.exists(started) ? 3 : 10);

        int exitCode = new ProcessUnderLock(new CommandRun().context(), new FakeLock(), 600_000, TTL, remaining)
                .run(List.of("sh", "-c", wrapper.formatted("/bin/sh " + worker)));

        assertThat(exitCode).isEqualTo(ExitCode.CONFLICT);
        assertThat(signaled).exists();
        assertThat(ProcessHandle.allProcesses()
                        .filter(process ->
                                process.info().commandLine().orElse("").contains(worker.toString())))
                .isEmpty();
    }

    private static void loseWhen(FakeLock lock, Path file) {
        Thread thread = new Thread(() -> {
            while (!Files.exists(file)) {
                java.util.concurrent.locks.LockSupport.parkNanos(1_000_000);
            }
            lock.lost.complete(new StoreException(ErrorCode.LOCK_LOST, "gone"));
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Test
    void lockIsReleasedIfTheCommandDoesNotExist() {
        FakeLock lock = new FakeLock();

        org.assertj.core.api.Assertions.assertThatThrownBy(
                        () -> new ProcessUnderLock(new CommandRun().context(), lock, 100, TTL, () -> TTL)
                                .run(List.of("/no/such/command")))
                .isInstanceOf(IOException.class);
        assertThat(lock.unlocked).isDone();
    }

    /** A fake lock that needs no cluster. */
    private static final class FakeLock implements HeldLock {
        final CompletableFuture<StoreException> lost = new CompletableFuture<>();
        final CompletableFuture<Void> unlocked = new CompletableFuture<>();

        @Override
        public String name() {
            return "jobs";
        }

        @Override
        public String owner() {
            return "me";
        }

        @Override
        public long token() {
            return 40;
        }

        @Override
        public long leaseId() {
            return 7;
        }

        @Override
        public CompletableFuture<StoreException> lost() {
            return lost;
        }

        @Override
        public CompletableFuture<Void> proclaim(Bytes value) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> unlock() {
            unlocked.complete(null);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {
            unlock().join();
        }
    }
}
