package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.GrayRule;
import dev.store.api.configuration.Harm;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.Receipts;
import dev.store.api.discovery.Registration;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.harness.Await;
import dev.store.harness.ChildProcesses;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.Node;
import dev.store.harness.SharedCluster;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code store render} and {@code store exec} as processes, with shell scripts as the programs. */
@Timeout(300)
@ExtendWith(SharedCluster.class)
class AnyProgramIT {
    private static final Duration WAIT = Duration.ofMinutes(2);

    /** Logs its start, signals and child, and fails to start if MODE is broken. */
    private static final String PROGRAM = """
            [ "$MODE" != broken ] || exit 9
            trap 'echo HUP >>log' HUP
            trap 'exit 42' TERM
            sleep 600 & echo $! >child
            echo "$MODE $DB_PASSWORD" >>log
            while :; do wait; done
            """;

    private final String namespace = "programs-" + UUID.randomUUID();
    private final List<Process> started = new ArrayList<>();
    private StoreClient client;
    private ConfigClient config;
    private StoreCommand store;

    @TempDir
    Path directory;

    @BeforeEach
    void connect(Cluster cluster) throws IOException {
        client = StoreClient.builder()
                .environment(Map.of("STORE_ENDPOINTS", cluster.endpoints()))
                .namespace(namespace)
                .timeout(WAIT)
                .build();
        config = client.config();
        store = new StoreCommand(
                Distribution.find(),
                directory,
                Map.of(
                        "STORE_CONFIG",
                        directory + "/contexts.yaml",
                        "STORE_ENDPOINTS",
                        cluster.endpoints(),
                        "STORE_NAMESPACE",
                        namespace));
        Files.writeString(directory.resolve("program"), PROGRAM);
        publish("app/db", "password: one");
        publish("app/main", settings("good"));
    }

    @AfterEach
    void stop() {
        started.forEach(Process::destroyForcibly);
        client.close();
    }

    private static String settings(String mode) {
        return "mode: " + mode + "\ndb:\n  password: \"${app/db:password}\"";
    }

    private static Draft yaml(String entry, String content) {
        return Draft.of(entry, content).as(ConfigFormat.YAML);
    }

    private void publish(String entry, String content) {
        config.publish(yaml(entry, content)).join();
    }

    private void startCanary(String entry, String content) {
        config.startGray(yaml(entry, content), GrayRule.instances("i-1")).join();
    }

    private StoreCommand.Result promote(String arguments) {
        return store.shell("bin/store config gray promote " + arguments);
    }

    /** Starts the command as the instance i-1. Arguments are separated by commas. */
    private Process start(String command, String arguments) {
        return launch(command + ",--as,i-1,--quiet-period,20ms," + arguments);
    }

    private Process launch(String line) {
        String[] arguments = line.split(",", -1);
        Process process = store.start(directory.resolve(arguments[0] + ".out").toFile(), arguments);
        started.add(process);
        return process;
    }

    private String read(String file) {
        try {
            return Files.readString(directory.resolve(file));
        } catch (IOException e) {
            return "";
        }
    }

    private void awaitFile(String file, String content) {
        Await.until(WAIT, file + " to hold " + content, () -> read(file).equals(content));
    }

    /** Waits until the instance runs a version, with a failure that starts with this text, or with none if it is empty. */
    private void awaitStatus(String entry, long running, String failure) {
        Await.until(WAIT, entry + " to run " + running + " with " + failure, () -> {
            Receipts.Subscriber status =
                    config.receipts(entry).join().subscribers().get(0);
            return status.running() == running
                    && status.failure().startsWith(failure)
                    && status.failure().isEmpty() == failure.isEmpty();
        });
    }

    private void awaitEndOfChild() {
        String status = "/proc/" + read("child").strip() + "/status";
        Await.until(WAIT, "the end of the program's child", () -> !read(status).matches("(?s).*State:\\s+[^Z\\s].*"));
    }

    private void register(String node, String address) {
        client.services()
                .register(Registration.of("web", node, "1")
                        .address(address)
                        .port("", 8080, "")
                        .persistent())
                .join();
    }

    @Test
    void commandsOnOneHostDifferAndARegisteredOneHasItsInstancesName() {
        launch("service,register,web,127.0.0.1:80,--node,host,--ttl,30s,--,"
                + Distribution.find().command() + ",exec,--entry,app/main,--,sh,program");
        launch("render,--entry,app/main,--to,one");
        launch("render,--entry,app/main,--to,two");
        Supplier<List<String>> ids = () -> config.receipts("app/main").join().subscribers().stream()
                .filter(Receipts.Subscriber::upToDate)
                .map(Receipts.Subscriber::id)
                .toList();
        try {
            Await.until(WAIT, "three subscribers", () -> ids.get().size() == 3);
            assertThat(ids.get()).doesNotHaveDuplicates().contains("web/host/80");
        } finally {
            started.getFirst().descendants().forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void aFileFollowsItsInputsAndSurvivesBrokenVersions() throws Exception {
        register("b", "::1");
        Files.writeString(
                directory.resolve("t"),
                "${value('app/main').mode} ${value('app/main', 'db.password')} ${key('k')!'-'}"
                        + "<#list keys('p/') as k, v> ${k}=${v}</#list><#list service('web') as i> ${i.endpoint}</#list>");
        Process render = start(
                "render",
                "t,--to,file,--check,! grep broken \"$STORE_FILE\",--reload,test ! -e stuck && cp file loaded && echo >>reloads");
        awaitFile("loaded", "good one - [::1]:8080");
        register("a", "127.0.0.2");
        client.kv().put("k", "x").join();
        client.kv().put("p/a", "1").join();
        startCanary("app/db", "password: two");
        awaitFile("loaded", "good two x a=1 127.0.0.2:8080 [::1]:8080");
        awaitStatus("app/db", 2, "");
        String good = read("file");
        String reloads = read("reloads");

        startCanary("app/main", settings("broken"));
        awaitStatus("app/main", 1, "the check exited with code 1: broken two");
        awaitStatus("app/db", 2, "");
        startCanary("app/main", "other: 1");
        awaitStatus("app/main", 1, "template t, line 1, column 3");
        config.abortGray("app/main").join();
        awaitStatus("app/main", 1, "");
        assertThat(read("file")).isEqualTo(good);
        assertThat(read("reloads")).isEqualTo(reloads);

        Files.createFile(directory.resolve("stuck"));
        publish("app/main", settings("better"));
        awaitStatus("app/main", 1, "the reload exited with code 1");
        Files.delete(directory.resolve("stuck"));
        awaitStatus("app/main", 4, "");
        assertThat(read("loaded")).startsWith("better");

        render.destroy();
        assertThat(render.waitFor()).isEqualTo(143);
        assertThat(directory).isDirectoryNotContaining("glob:**/.store-*");
    }

    @Test
    void aBurstIsCombinedButCannotDelayTheFileForEver() throws IOException {
        Files.writeString(directory.resolve("t"), "${key('a')!0} ${key('b')!0}");
        launch("render,t,--to,file,--quiet-period,1h,--max-delay,500ms,--reload,echo >>reloads");
        awaitFile("file", "0 0");

        long start = System.nanoTime();
        for (int i = 1; i <= 30; i++) {
            client.kv().put(i % 2 == 0 ? "b" : "a", Integer.toString(i)).join();
        }
        awaitFile("file", "29 30");

        long periods = Duration.ofNanos(System.nanoTime() - start).toMillis() / 500;
        assertThat((long) read("reloads").length()).isLessThanOrEqualTo(1 + periods);
    }

    @Test
    void aCommandThatFailsAtItsStartAbortsTheCanaryAndQuotesNoEarlierFile() throws IOException {
        Files.writeString(directory.resolve("file"), "an-old-password");
        Map<String, Integer> exitCodes = Map.of(
                "exec --entry app/plain --restart --min-uptime 1m -- sh program", 9,
                "render --entry app/plain --to file --once --check 'cat file \"$STORE_FILE\"; false'", 6);
        publish("app/plain", "mode: good");

        exitCodes.forEach((command, code) -> {
            config.startGray(yaml("app/plain", "mode: broken"), GrayRule.percent(100), 1)
                    .join();
            assertThat(store.shell("bin/store " + command).exitCode()).isEqualTo(code);
            Await.until(
                    WAIT,
                    "the abort",
                    () -> config.seenBy("app/plain", Identity.of("i-1")).join().number() == 1);
        });

        assertThat(store.shell("bin/store config history app/plain -o json").output())
                .contains("exited with code 9", "the check exited with code 1")
                .doesNotContain("an-old-password");
    }

    @Test
    void aLaterRunRepeatsAFailedReload() {
        String once = "bin/store render --entry app/main --to file --once --reload ";

        assertThat(store.shell(once + "false").exitCode()).isEqualTo(6);
        assertThat(store.shell(once + "true")).isEqualTo(new StoreCommand.Result(0, "file is current, reloaded\n"));
        assertThat(read("file")).contains("password: \"one\"");
    }

    @Test
    void aCommandGetsLiteralValuesAndTheUsersOwnEnvironment() {
        config.publish(Draft.of("app/env", "lower='$(echo é) \"x\"'\nMODE=later")
                        .as(ConfigFormat.DOTENV))
                .join();

        StoreCommand.Result result = store.shell(
                "home=/mine flags=f LC_ALL=C STORE_KEY= bin/store exec --entry app/main"
                        + " --entry app/env -- sh -c 'printenv lower MODE home flags LC_ALL STORE_KEY STORE_LAUNCHER; exit 17'");

        assertThat(result).isEqualTo(new StoreCommand.Result(17, "$(echo é) \"x\"\nlater\n/mine\nf\nC\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock,nightly", "service,register,web,127.0.0.1:80,--ttl,30s"})
    void everyWrapperPassesOnTheSignalsOfItsCommand(String wrapper) throws IOException {
        Files.writeString(directory.resolve("listener"), """
        for signal in HUP USR1 USR2 ALRM; do trap "echo $signal >>log" $signal; done
        echo ready >log
        while [ -e listener ]; do sleep 0.1; done
        """);
        Process process = launch(wrapper + ",--,sh,listener");
        StringBuilder log = new StringBuilder("ready\n");
        awaitFile("log", log.toString());

        for (String signal : List.of("HUP", "USR1", "USR2", "ALRM")) {
            ChildProcesses.signal(process.pid(), signal);
            awaitFile("log", log.append(signal).append('\n').toString());
        }

        assertThat(process.isAlive()).isTrue();
        process.destroy();
    }

    @Test
    void aCommandThatKeepsItsValuesReportsThatItNeedsARestart() {
        start("exec", "--entry,app/main,--,sh,program");
        awaitStatus("app/main", 1, "");

        startCanary("app/main", settings("other"));
        awaitStatus("app/main", 1, Receipts.NEEDS_RESTART);

        config.abortGray("app/main").join();
        awaitStatus("app/main", 1, "");
    }

    @Test
    void aCommandRestartsAndReturnsToItsOldValuesIfItFails() throws InterruptedException {
        Process exec = start("exec", "--entry,app/main,--restart,--min-uptime,2s,--,sh,program");
        awaitStatus("app/main", 1, "");
        awaitFile("log", "good one\n");

        startCanary("app/main", settings("broken"));
        awaitStatus("app/main", 1, "the command exited with code 9");
        awaitFile("log", "good one\ngood one\n");
        config.abortGray("app/main").join();
        awaitStatus("app/main", 1, "");
        publish("app/db", "password: two");
        awaitFile("log", "good one\ngood one\ngood two\n");

        ChildProcesses.signal(exec.pid(), "HUP");
        awaitFile("log", "good one\ngood one\ngood two\nHUP\n");
        exec.destroy();
        assertThat(exec.waitFor()).isEqualTo(42);
        awaitEndOfChild();
    }

    @Test
    void everydayFilesHaveValues() {
        publish("app/shop.yml", "db: {host: common, port: 007}\n---\nspring.profiles: eu-west\ndb.host: eu");

        StoreCommand.Result result = store.shell("""
                set -e; export STORE_TIMEOUT=60s
                printf '{"a": "\\xfc", // b\n}' | bin/store config publish app/a.json - --encoding ISO-8859-1 >/dev/null
                bin/store exec --entry app/shop.yml --entry app/a.json -- printenv DB_HOST A
                bin/store exec --entry app/shop.yml --profile eu-west -- printenv DB_HOST DB_PORT
                bin/store config get app/shop.yml --tree
                """);

        assertThat(result.output()).isEqualTo("common\nü\neu\n007\n{\"db\":{\"host\":\"common\",\"port\":7}}");
    }

    @Test
    void aLateCrashRejectsACanaryAndLeavesTheCacheAsItWas() throws Exception {
        Process exec = start(
                "exec",
                "--entry,app/main,--restart,--min-uptime,0s,--cache-dir,cache,--timeout,1m,--,sh,-c,until [ -e crash ]; do sleep 0.1; done; exit 9");
        awaitStatus("app/main", 1, "");
        startCanary("app/main", settings("late"));
        awaitStatus("app/main", 2, "");

        Files.createFile(directory.resolve("crash"));

        assertThat(exec.waitFor()).isEqualTo(9);
        assertThat(store.shell("cat cache/*").output()).contains("good");
        assertThat(promote("app/main --wait 1m").output())
                .contains("nothing was promoted; version 2 was rejected by i-1");
        Process again = start("exec", "--entry,app/main,--restart,--cache-dir,cache,--timeout,1m,--,sh,program");
        awaitStatus("app/main", 0, "the command failed with this canary version in an earlier run");
        awaitFile("log", "good one\n");
        startCanary("app/main", settings("fixed"));
        awaitFile("log", "good one\nfixed one\n");
        again.destroy();
        assertThat(again.waitFor()).isEqualTo(42);
        startCanary("app/main", settings("untested"));
        assertThat(promote("app/main --wait 0s").output())
                .contains("nothing was promoted; version 4 has not passed", "no subscriber runs the version");
    }

    @Test
    void aCanaryOfAUsedEntryIsCheckedThroughItsPlaceholder() throws Exception {
        Process exec = start(
                "exec",
                "--entry,app/main,--restart,--min-uptime,0s,--,sh,-c,echo $DB_PASSWORD >>log; until [ -e crash ]; do sleep 0.1; done; exit 9");
        awaitFile("log", "one\n");
        startCanary("app/db", "password: two");
        assertThat(promote("app/db --wait 1m --soak 1s").exitCode()).isZero();
        awaitFile("log", "one\ntwo\n");

        config.allowing(Harm.BROKEN_REFERENCES)
                .startGray(yaml("app/db", "renamed: three"), GrayRule.instances("i-1"))
                .join();
        awaitStatus("app/db", 2, "cannot resolve a placeholder");
        startCanary("app/db", "password: four");
        awaitStatus("app/db", 4, "");
        awaitFile("log", "one\ntwo\nfour\n");
        Files.createFile(directory.resolve("crash"));

        assertThat(exec.waitFor()).isEqualTo(9);
        assertThat(promote("app/db --wait 1m").output())
                .contains("nothing was promoted; version 4 was rejected by i-1");
    }

    @Test
    void aCrashAfterThePromotionKeepsTheCache() throws Exception {
        startCanary("app/main", settings("promoted"));
        Process exec = start(
                "exec", "--entry,app/main,--cache-dir,cache,--,sh,-c,until [ -e crash ]; do sleep 0.1; done; exit 9");
        assertThat(promote("app/main --wait 2m --soak 0s").exitCode()).isZero();

        Files.createFile(directory.resolve("crash"));

        assertThat(exec.waitFor()).isEqualTo(9);
        assertThat(store.shell("cat cache/*").output()).contains("promoted");
    }

    @Test
    void aRestartWaitsForItsTurnAndKeepsItUntilTheCommandIsReady() throws IOException {
        LockSpec turn = LockSpec.permit("fleet", 1).ttl(WAIT);
        Files.createFile(directory.resolve("good"));
        Files.createFile(directory.resolve("refuse-next"));
        try (HeldLock other = client.locks().lock(turn).join()) {
            start(
                    "exec",
                    "--entry,app/main,--restart,--min-uptime,0s,--restart-lock,fleet,--ready,test -e $MODE,--,sh,-c,[ ! -e refuse-$MODE ] && exec sh program");
            awaitFile("log", "good one\n");
            publish("app/main", settings("next"));
            Await.until(WAIT, "the wait for a permit", () -> read("exec.out").contains("waiting for a permit"));
            assertThat(read("exec.out")).doesNotContain("restarting");
        }
        awaitStatus("app/main", 1, "the command exited with code 1 before it was ready");
        awaitFile("log", "good one\ngood one\n");

        Files.delete(directory.resolve("refuse-next"));
        publish("app/main", settings("next") + "\n# the same values");
        awaitFile("log", "good one\ngood one\nnext one\n");
        assertThat(client.locks().tryLock(turn.atMost(Duration.ZERO)).join()).isEmpty();
        Files.createFile(directory.resolve("next"));
        awaitStatus("app/main", 3, "");
        client.locks().lock(turn).join().close();
    }

    @Test
    void aRejectionPrecedesTheRecoveryAndStopsTheNextInstance() throws IOException {
        String options = "--entry,app/main,--restart,--restart-lock,fleet,--ready,! grep bad log || test -e ready,"
                + "--ready-timeout,1h,--,sh,-c,echo $MODE >>log; [ $MODE = good ] && exec sleep 600";
        List.of("i-1", "i-2").forEach(id -> launch("exec,--as," + id + "," + options));
        awaitFile("log", "good\ngood\n");
        Supplier<String> status = () -> config.receipts("app/main").join().toString();
        config.startGray(yaml("app/main", "mode: bad"), GrayRule.percent(100)).join();
        Await.until(WAIT, "the rejection", () -> status.get().contains("exited with code 1"));
        Files.createFile(directory.resolve("ready"));
        Await.until(WAIT, "the refusal", () -> status.get().contains("has been rejected already"));
        assertThat(read("log")).isEqualTo("good\ngood\nbad\ngood\n");
    }

    @Test
    void aRoleThatMayNotTakeTheRestartLockFailsAtTheStart() {
        try (Cluster own = Cluster.start(1, Map.of())) {
            StoreCommand.Result result = own.command(directory).shell("""
                    set -e; export STORE_TIMEOUT=60s STORE_CONFIG=contexts.yaml; bin/store config publish app/a.yaml 'a: 1'
                    echo 'a long password' | bin/store user add root --role administrator --password-stdin
                    token() { bin/store token create $1 --role $1 -o json | sed -n 's/.*"token": *"\\([^"]*\\)".*/\\1/p'; }
                    reader=$(token reader); STORE_TOKEN=$(token administrator) bin/store access mode enforce
                    STORE_TOKEN=$reader bin/store exec --entry app/a.yaml --restart --restart-lock fleet -- true
                    """, WAIT);
            assertThat(result.output()).contains("fleet");
            assertThat(result.exitCode()).isEqualTo(7);
        }
    }

    @Test
    void aCommandThatNeverBecomesReadyFails() {
        StoreCommand.Result result = store.shell(
                "bin/store exec --entry app/main --restart --ready false --ready-timeout 100ms -- sh program");

        assertThat(result.output()).contains("not ready within 100 ms");
        assertThat(result.exitCode()).isEqualTo(6);
    }

    @Test
    void aCommandFinishesItsJobAfterSigterm() throws Exception {
        Files.writeString(directory.resolve("worker"), """
                (until [ -e finish ]; do sleep 0.1; done) &
                trap 'touch finish; wait $!; exit $?' TERM
                echo started >log
                wait
                """);
        Process exec = start("exec", "--entry,app/main,--grace,2m,--,sh,worker");
        awaitFile("log", "started\n");

        exec.destroy();

        assertThat(exec.waitFor()).isZero();
    }

    @Test
    void aCommandSurvivesSigintAndReceivesSigquit() throws IOException {
        Files.writeString(directory.resolve("prompt.py"), """
                import os, signal, time
                log = os.open("log", os.O_WRONLY | os.O_CREAT)
                for number in signal.SIGINT, signal.SIGQUIT:
                    signal.signal(number, lambda number, frame: os.write(log, b" %d" % number))
                os.write(log, b"started")
                os.kill(os.getppid(), signal.SIGINT)
                while True:
                    time.sleep(0.1)
                """);
        // A background job ignores SIGINT, and in the foreground of a terminal it is not passed on.
        Files.writeString(directory.resolve("run"), """
                setsid env --default-signal=INT "$1" exec --entry app/main --grace 0s --signal QUIT -- python3 prompt.py >out 2>&1 &
                echo $! >pid
                """);
        store.shell("sh run bin/store");
        try {
            awaitFile("log", "started 2");
            publish("app/db", "password: two");
            awaitFile("log", "started 2 3");
        } finally {
            ProcessHandle.of(Long.parseLong(read("pid").strip())).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void jvmOptionsAndTheLimitOnOpenFilesBelongToTheCommand() {
        StoreCommand.Result result =
                store.shell("ulimit -Sn 500; JAVA_TOOL_OPTIONS=-javaagent:none.jar _JAVA_OPTIONS=-Xmx1k bin/store exec"
                        + " --entry app/main -- sh -c 'printenv JAVA_TOOL_OPTIONS _JAVA_OPTIONS; ulimit -n'");

        assertThat(result).isEqualTo(new StoreCommand.Result(0, "-javaagent:none.jar\n-Xmx1k\n500\n"));
    }

    @Test
    void anEntrySetsALoaderVariableOnlyIfItIsAllowed() {
        publish("app/main", "{ld: {preload: '', sdk-key: k}, path: /nowhere}");
        String exec = "bin/store exec --entry app/main --allow-variable PATH ";

        assertThat(store.shell(exec + "-- true").output()).contains("can load code: LD_PRELOAD");
        assertThat(store.shell(exec + "--allow-variable LD_PRELOAD -- printenv PATH")
                        .output())
                .endsWith("/nowhere\n");
    }

    @Test
    void bothStartDuringAnOutageAndCatchUp(Cluster cluster) throws IOException {
        assertThat(store.shell("bin/store exec --entry app/main --cache-dir cache -- true")
                        .exitCode())
                .isZero();
        Files.writeString(directory.resolve("file"), "old");

        cluster.nodes().forEach(Node::pause);
        Process exec = start("exec", "--entry,app/main,--cache-dir,cache,--signal,HUP,--timeout,2s,--,sh,program");
        start("render", "--entry,app/db,--to,file,--timeout,2s");
        awaitFile("log", "good one\n");
        Await.until(WAIT, "a warning", () -> read("render.out").contains("keeping the current values"));
        assertThat(read("file")).isEqualTo("old");

        cluster.nodes().forEach(Node::resume);
        cluster.awaitReady(WAIT);
        publish("app/db", "password: two");
        awaitFile("file", "password: two");
        awaitFile("log", "good one\nHUP\n");

        exec.destroyForcibly();
        awaitEndOfChild();
    }
}
