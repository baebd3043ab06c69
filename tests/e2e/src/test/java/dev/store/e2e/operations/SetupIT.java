package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.store.e2e.released.InProcessCommand;
import dev.store.harness.Cluster;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code store setup}, and the lists of the role that it creates, on a real node that enforces access control. */
class SetupIT {
    private static final String TEAM = """
            roles:
              pay:
                - {actions: [read], kind: configuration, namespace: shop, name: pay/mine*}
                - {actions: [read], kind: configuration, namespace: shop, name: store.traffic/mine}
                - {actions: [read], kind: services, namespace: shop, name: mine}
            """;

    @TempDir
    static Path home;

    private static Cluster cluster;
    private static InProcessCommand store;

    @BeforeAll
    static void start() throws IOException {
        cluster = Cluster.start(1, Map.of());
        InProcessCommand anonymous = as(Map.of());
        anonymous.succeed("user add root --role administrator --password-stdin < " + file("a long password"));
        store = as(Map.of("STORE_TOKEN", token(anonymous, "admin", "administrator --ttl 1d")));
        store.succeed("access mode enforce");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static InProcessCommand as(Map<String, String> credential) {
        Map<String, String> environment = new HashMap<>(credential);
        environment.putAll(
                Map.of("STORE_ENDPOINTS", cluster.endpoints(), "STORE_TIMEOUT", "60s", "HOME", home.toString()));
        return new InProcessCommand(home, environment);
    }

    private static String token(InProcessCommand creator, String name, String role) {
        return field(creator.succeed("token create " + name + " --role " + role + " -o json"), "token");
    }

    private static String field(String json, String name) {
        return JsonParser.parseString(json).getAsJsonObject().get(name).getAsString();
    }

    private static Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(home, "setup", ".yaml"), text);
    }

    private static String exits(int code, String line) {
        StoreCommand.Result result = store.run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result.output()).isEqualTo(code);
        return result.output();
    }

    @Test
    void reviewedPlanIsAppliedOnlyWhileItHolds() throws IOException {
        Path file = file("\uFEFFnamespace: bank\r\nquotas:\r\n  bank: {keys: 500}\r\n");
        String plan = field(exits(8, "setup apply " + file + " --dry-run -o json"), "plan");
        exits(2, "setup apply " + file);
        store.succeed("namespace quota bank --keys 700");
        store.succeed("namespace quota other --keys 700");

        exits(5, "setup apply " + file + " --yes --plan " + plan);
        assertThat(exits(8, "setup compare " + file)).contains("differs: quota bank\n-  keys: 700\n+  keys: 500\n");
        plan = field(exits(8, "setup apply " + file + " --prune --dry-run -o json"), "plan");
        exits(0, "setup apply " + file + " --prune --yes --plan " + plan);
        exits(0, "setup compare " + file);
        assertThat(exits(2, "setup apply " + file + " --prune --yes -n other")).contains("nothing for namespace other");
        assertThat(store.succeed("setup export")).contains("other:\n    keys: 700");
    }

    @Test
    void exportEqualsItsClusterAndPruningKeepsTheLastAdministrator() throws IOException {
        String exported = store.succeed("setup export");

        assertThat(exported).contains("users:\n  root: [administrator]\nquotas:");
        exits(0, "setup compare " + file(exported));
        assertThat(exits(5, "setup apply " + file("users: {}") + " --prune --yes"))
                .contains("no administrator");
    }

    @Test
    void narrowRoleListsItsOwnThingsButExportsNoPart() throws IOException {
        store.succeed("setup apply --yes " + file(TEAM));
        for (String name : List.of("mine", "theirs")) {
            store.succeed("config publish pay/" + name + " needle -n shop");
            store.succeed("service register " + name + " 10.0.0.1:80 --node a -n shop");
            store.succeed("traffic apply -n shop -f "
                    + file("{service: %s, routes: [{target: {service: %s}}]}".formatted(name, name)));
        }
        String team = " -n shop --token " + token(store, "pay", "pay");

        for (String list :
                List.of("config list", "config list pay", "config search needle", "service list", "traffic list")) {
            assertThat(exits(0, list + team)).contains("mine").doesNotContain("theirs");
        }
        exits(0, "region status" + team);
        for (String denied : List.of(
                "config list other",
                "service list theirs",
                "lock list",
                "gateway list",
                "setup export",
                "config export " + home.resolve("out"))) {
            exits(7, denied + team);
        }
    }
}
