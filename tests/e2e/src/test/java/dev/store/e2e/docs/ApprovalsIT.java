package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/guides/approvals.md as three users, on a cluster that enforces access control. */
@Timeout(600)
class ApprovalsIT {
    @TempDir
    Path directory;

    @Test
    void aRequestIsSubmittedApprovedAndOverridden() throws IOException {
        Files.writeString(directory.resolve("password"), "a long enough password\n");
        Files.writeString(directory.resolve("limits.yaml"), "max: 250\n");
        Files.writeString(
                Files.createDirectories(directory.resolve("export/pay")).resolve("fees.yaml"), "fee: 1\n");
        try (Cluster cluster = Cluster.start(1, Map.of())) {
            StoreCommand root = terminal(cluster, "root");
            StoreCommand alice = terminal(cluster, "alice");
            StoreCommand bob = terminal(cluster, "bob");
            succeed(root, """
                    bin/store config publish pay/limits.yaml $'max: 100\\n'
                    bin/store user add root --role administrator --password-stdin < password
                    bin/store login root --password-stdin < password
                    bin/store access mode enforce
                    bin/store role add pay-writer
                    bin/store role grant pay-writer read,write pay/ --prefix --kind configuration
                    bin/store role add pay-approver
                    bin/store role grant pay-approver read,write,approve pay/ --prefix --kind configuration
                    bin/store user add alice --role pay-writer --password-stdin < password
                    bin/store user add bob --role pay-approver --password-stdin < password
                    bin/store config approval require pay""");
            succeed(alice, "bin/store login alice --password-stdin < password");
            succeed(bob, "bin/store login bob --password-stdin < password");

            StoreCommand.Result direct = alice.shell("bin/store config import export");
            assertThat(direct.exitCode()).isEqualTo(7);
            assertThat(direct.output()).contains("needs approval", "--request");
            assertThat(succeed(alice, """
                    bin/store config publish pay/limits.yaml -f limits.yaml -m "raise the limit" --request
                    bin/store config import export --request"""))
                    .contains(
                            "request 1 awaits approval: publish pay/limits.yaml\n",
                            "request 2 awaits approval: publish pay/fees.yaml\n");

            assertThat(succeed(bob, """
                    bin/store config approval rules
                    bin/store config approval list
                    bin/store config approval show 1
                    bin/store config approval approve 1
                    bin/store config approval reject 2"""))
                    .contains(
                            "request 1, open: publish pay/limits.yaml\nsubmitted by alice at ",
                            "+++ pay/limits.yaml requested\n@@ -1,1 +1,1 @@\n-max: 100\n+max: 250\n",
                            "request 1 approved: publish pay/limits.yaml\npay/limits.yaml version 2, revision ",
                            "request 2 rejected");

            assertThat(succeed(root, """
                    bin/store config rollback pay/limits.yaml 1 --override "checkout is down"
                    bin/store config history pay/limits.yaml"""))
                    .contains("request 1 of alice, approved by bob", "approval overridden: checkout is down");
        }
    }

    /** Each user has its own saved login. */
    private StoreCommand terminal(Cluster cluster, String user) {
        return new StoreCommand(
                Distribution.find(),
                directory,
                Map.of(
                        "STORE_ENDPOINTS",
                        cluster.endpoints(),
                        "STORE_CONTEXTS_FILE",
                        directory.resolve(user + ".yaml").toString()));
    }

    private static String succeed(StoreCommand terminal, String script) {
        StoreCommand.Result result = terminal.shell("set -e\n" + script);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
