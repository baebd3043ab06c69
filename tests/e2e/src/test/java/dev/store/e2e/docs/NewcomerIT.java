package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.ChildProcesses;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the README's quick start, as a new user would after cloning the project. */
@Timeout(1_800)
class NewcomerIT {
    private static final Duration WAIT = Await.TIMEOUT;
    private static final int ENDED_BY_INTERRUPT = 130;

    @TempDir
    Path directory;

    @Test
    void startsAClusterPutsGetsWatchesKillsANodeAndLosesNothing() throws IOException, InterruptedException {
        int base = StoreCommand.freeBasePort();
        String endpoints = "127.0.0.1:" + base + ",127.0.0.1:" + (base + 10) + ",127.0.0.1:" + (base + 20);
        Path data = directory.resolve("cluster");
        StoreCommand store = new StoreCommand(Distribution.find(), directory, Map.of("STORE_ENDPOINTS", endpoints));
        try {
            StoreCommand.Result started = cluster(store, "start", "--base-port", String.valueOf(base));
            assertThat(started.exitCode()).as(started.output()).isZero();
            assertThat(started.output()).contains(endpoints).contains("store put greeting hello");

            StoreCommand.Result twice = cluster(store, "start");
            assertThat(twice.exitCode()).as(twice.output()).isNotZero();
            assertThat(twice.output()).contains("is already running");
            StoreCommand.Result taken =
                    store.run("cluster", "start", "--base-port", String.valueOf(base), "--dir", directory + "/other");
            assertThat(taken.exitCode()).as(taken.output()).isNotZero();
            assertThat(taken.output()).contains(String.valueOf(base)).contains("in use");

            keysWithAccentsStayApartWithoutALocale(store);
            aClosedPipePrintsNoError(store);
            File screen = store.newOutput();
            Process watch = store.start(screen, "watch", "greeting");
            putUntilSeen(store, screen);
            killsOneAndLosesNothing(store, screen);
            ChildProcesses.signal(watch.pid(), "INT");
            assertThat(watch.waitFor(WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(watch.exitValue()).as("exit code of a watch after ^C").isEqualTo(ENDED_BY_INTERRUPT);

            StoreCommand.Result stopped = cluster(store, "stop");
            assertThat(stopped.exitCode()).as(stopped.output()).isZero();
        } finally {
            StoreCommand.Result destroyed = cluster(store, "destroy", "--yes");
            assertThat(destroyed.exitCode()).as(destroyed.output()).isZero();
        }
        assertThat(data).doesNotExist();
    }

    @Test
    void aDirectoryThatCannotBeWrittenIsNamed() {
        StoreCommand store = new StoreCommand(Distribution.find(), directory, Map.of());

        StoreCommand.Result result = store.run("cluster", "start", "--dir", "/proc/store");

        assertThat(result.exitCode()).as(result.output()).isNotZero();
        assertThat(result.output()).contains("/proc/store");
    }

    @Test
    void theDirectoryOfTheCommandsMayBeALink() {
        StoreCommand store = new StoreCommand(Distribution.find(), directory, Map.of());

        StoreCommand.Result typed =
                store.shell("ln -s \"$(dirname \"$(readlink -f bin/store)\")\" linked && linked/store put --help");

        assertThat(typed.exitCode()).as(typed.output()).isZero();
    }

    @Test
    void anInstallationThatWasMovedArchivesItsClassesAnew() {
        StoreCommand store = new StoreCommand(Distribution.find(), directory, Map.of());

        StoreCommand.Result typed = store.shell("""
                set -e
                bin/store --version
                moved=$PWD/moved && mkdir "$moved" && cd "$(dirname bin/store)/.."
                cp -aL --parents bin lib/cli lib/build-id "$moved" && cd "$moved" && touch now
                (cd bin && ./store --version)
                find lib/cli -name 'classes-*' ! -name '*.home' -newer now
                """);

        assertThat(typed.exitCode()).as(typed.output()).isZero();
        assertThat(typed.output()).contains("lib/cli/classes-");
    }

    @Test
    void noClusterIsAClearError() {
        int base = StoreCommand.freeBasePort();
        StoreCommand store = new StoreCommand(Distribution.find(), directory, Map.of());

        StoreCommand.Result result =
                store.run("get", "greeting", "--endpoints", "127.0.0.1:" + base, "--timeout", "2s");

        assertThat(result.exitCode()).as(result.output()).isNotZero();
        assertThat(result.output()).contains("127.0.0.1:" + base).doesNotContain("Exception");
    }

    /**
     * Runs without a UTF-8 locale, as under cron, and with a locale that is not installed. Child commands must keep the
     * caller's locale.
     */
    private static void keysWithAccentsStayApartWithoutALocale(StoreCommand store) {
        StoreCommand.Result typed = store.shell(
                "export LC_ALL=C; bin/store put loc/$'\\xc3\\xa9' 1 && bin/store put loc/$'\\xc3\\xbc' 2"
                        + " && LC_ALL= LANG=xx_XX.UTF-8 bin/store put loc/$'\\xc3\\xa0' 3"
                        + " && bin/store range --prefix loc/ -o json && bin/store lock job -- sh -c 'echo locale=$LC_ALL'");

        assertThat(typed.exitCode()).as(typed.output()).isZero();
        assertThat(typed.output())
                .contains("loc/é")
                .contains("loc/ü")
                .contains("loc/à")
                .contains("locale=C");
    }

    private static void aClosedPipePrintsNoError(StoreCommand store) {
        StoreCommand.Result typed =
                store.shell("bin/store range --prefix loc/ | true; echo exit code ${PIPESTATUS[0]}");

        assertThat(typed.output()).isEqualTo("exit code 0\n");
    }

    private StoreCommand.Result cluster(StoreCommand store, String... arguments) {
        List<String> all = new ArrayList<>(List.of("cluster"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--dir", directory.resolve("cluster").toString()));
        return store.run(all.toArray(String[]::new));
    }

    /**
     * Puts repeatedly until the watcher prints an event, because its output does not show when the watch has started.
     */
    private static void putUntilSeen(StoreCommand store, File screen) {
        int[] number = {0};
        Await.until(WAIT, "a put on the watcher's screen", () -> {
            StoreCommand.Result put = store.run("put", "greeting", "hello" + number[0]++);
            assertThat(put.exitCode()).as(put.output()).isZero();
            return read(screen).contains("hello");
        });
    }

    private void killsOneAndLosesNothing(StoreCommand store, File screen) {
        StoreCommand.Result put = store.run("put", "greeting", "before-the-kill");
        assertThat(put.exitCode()).as(put.output()).isZero();

        StoreCommand.Result killed = cluster(store, "kill", "1");
        assertThat(killed.exitCode()).as(killed.output()).isZero();

        StoreCommand.Result got = store.run("get", "greeting", "--timeout", "30s");
        assertThat(got.exitCode()).as(got.output()).isZero();
        assertThat(got.output()).contains("before-the-kill");
        StoreCommand.Result again = store.run("put", "greeting", "after-the-kill", "--timeout", "30s");
        assertThat(again.exitCode()).as(again.output()).isZero();
        Await.until(
                WAIT,
                "the put after the kill on the watcher's screen",
                () -> read(screen).contains("after-the-kill"));
        assertThat(read(screen)).contains("before-the-kill");

        StoreCommand.Result restarted = cluster(store, "restart", "1");
        assertThat(restarted.exitCode()).as(restarted.output()).isZero();
    }

    private static String read(File file) {
        try {
            return Files.readString(file.toPath());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
