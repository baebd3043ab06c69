package dev.store.e2e.docs;

import static dev.store.e2e.docs.RegionShell.block;
import static dev.store.e2e.docs.RegionShell.caOf;
import static dev.store.e2e.docs.RegionShell.run;
import static dev.store.e2e.docs.RegionShell.startSecured;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.store.harness.Await;
import dev.store.harness.ChildProcesses;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Asks the questions of the page for the person on call, with a team's role, in two secured regions. */
@Timeout(900)
class OnCallIT {
    private final List<Process> programs = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @AfterEach
    void stopPrograms() {
        for (Process program : programs) {
            program.descendants().forEach(ProcessHandle::destroyForcibly);
            program.destroyForcibly();
        }
    }

    @Test
    void eachQuestionTakesOneCommand() throws IOException {
        Path credential = Files.createDirectories(directory.resolve("links/us"));
        RegionShell shell = new RegionShell(directory);
        try (Cluster home = startSecured(Map.of("cluster.region", "us"));
                Cluster local = startSecured(Map.of(
                        "cluster.region",
                        "eu",
                        "cluster.link-credentials",
                        credential.getParent().toString()))) {
            StoreCommand us = shell.administrator(home);
            StoreCommand eu = shell.administrator(local);
            run(us, "store config publish pay/fees.yaml 'fee: 1' -n shop --comment 'autumn prices'");
            block("docs/operations/regions.md", "store role add")
                    .forEach(command -> run(us, command.replace("shared/", "pay/")));
            Files.move(directory.resolve("token"), credential.resolve("token"));
            Files.copy(caOf(home), credential.resolve("ca.pem"));
            run(eu, "store region add us " + home.endpoints() + " --credential us");
            run(eu, """
                    set -e
                    store region import us -n shop --service pay --group pay
                    store config publish ledger/accounts x -n shop
                    store role add pay
                    store role grant pay read,write pay --kind services -n shop
                    store role grant pay read 'pay/*' --kind configuration -n shop
                    store token create pay --role pay > team.token
                    store token create cart --role reader > cart.token
                    store service register pay 127.0.0.1:1 --node vm-1 --id a -n shop
                    store service register pay 127.0.0.1:2 --node vm-2 --id b --check db -n shop
                    store service check pay vm-2 b db --status critical --text 'pool exhausted' -n shop
                    store service weight pay vm-1 a 50 -n shop
                    """);
            Map<String, String> connection = RegionShell.connection(local);
            connection.put("STORE_TOKEN", "@" + directory.resolve("team.token"));
            StoreCommand team = shell.store(connection);
            start(team, "exec -n shop --entry pay/fees.yaml --as pay/vm-1/a -- sleep 900");
            start(team, "service watch pay -n shop --token @cart.token");

            askTheQuestions(team);
            theGuidesScriptNotifiesAChat(eu, connection);
        }
    }

    private void start(StoreCommand store, String arguments) {
        programs.add(store.start(store.newOutput(), arguments.split(" ", -1)));
    }

    private static void askTheQuestions(StoreCommand team) {
        List<String> questions = block("docs/operations/on-call.md", "store events");

        assertThat(run(team, questions.get(0)))
                .containsPattern("pay/fees.yaml .*a copy of version 1 in us, by token:admin .*autumn prices")
                .containsPattern("token:admin .*Instance a on vm-1 updated, weight 100 to 50")
                .doesNotContain("ledger");
        Await.until(
                Await.TIMEOUT,
                Duration.ofMillis(500),
                "the subscribers",
                () -> Pattern.compile("(?s)pay/fees.yaml +1 \\(1 in us\\) +1 +\\S*vm-1/a.*token:cart")
                        .matcher(run(team, questions.get(1)))
                        .find());
        assertThat(run(team, questions.get(1)))
                .containsPattern("vm-1 .*100 ?%")
                .containsPattern("db +critical .*pool exhausted");
        assertThat(run(team, questions.get(2))).containsPattern("us +shop +configuration +fresh");
        assertThat(run(team, "store status")).contains("link to us");
    }

    private void theGuidesScriptNotifiesAChat(StoreCommand administrator, Map<String, String> team) throws IOException {
        List<String> messages = new CopyOnWriteArrayList<>();
        HttpServer chat = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        chat.createContext("/", exchange -> {
            try (exchange) {
                messages.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(200, -1);
            }
        });
        chat.start();
        try {
            team.put("WEBHOOK_URL", "http://127.0.0.1:" + chat.getAddress().getPort());
            String script = String.join("\n", block("docs/guides/events.md", "store events --follow"));
            team.put("PATH", Distribution.find().command().getParent() + File.pathSeparator + System.getenv("PATH"));
            team.put("JAVA_HOME", System.getProperty("java.home"));
            team.put("STORE_TIMEOUT", "30s");
            programs.add(ChildProcesses.start(
                    List.of("bash", "-c", script),
                    directory,
                    directory.resolve("notifier.out").toFile(),
                    team));

            // The script reports only what happens after its stream has opened.
            AtomicInteger version = new AtomicInteger();
            Await.until(Await.TIMEOUT, Duration.ofMillis(500), "a message", () -> {
                run(
                        administrator,
                        "store service policy pay -n shop --default-version '<!channel>" + version.incrementAndGet()
                                + "'");
                return !messages.isEmpty();
            });

            assertThat(messages.getFirst())
                    .startsWith("{\"text\":")
                    .contains("token:admin", "default_version: &lt;!channel&gt;");
        } finally {
            chat.stop(0);
        }
    }
}
