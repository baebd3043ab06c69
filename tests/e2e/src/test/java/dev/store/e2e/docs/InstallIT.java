package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.S3Server;
import dev.store.harness.StoreCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/operations/install.md with the tarball, outside the checkout and as an ordinary user. The servers are directories, at
 * 127.0.0.11 to 127.0.0.13. Only what needs root or a network is replaced: useradd, systemctl, scp and the user "store".
 * The bucket is on a local S3 server.
 */
@Timeout(1_200)
class InstallIT {
    private static final int PERMISSION_DENIED = 7;
    private static final String S3_ENDPOINT = "https://s3.example.com";

    /** Copies files to the home directory of the machine that the last argument names, as in root@127.0.0.11: */
    private static final String SCP =
            "scp() { local to=${*: -1}; to=${to#root@}; cp \"${@:1:$#-1}\" ~/../../\"${to%:}\"/home; }\n";

    private final int port = StoreCommand.freeBasePort();
    private final List<Machine> machines = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();

    @TempDir
    Path directory;

    @AutoClose
    private S3Server s3;

    private record Server(int number, Machine machine, FakeSystemd systemd) {}

    @AfterEach
    void killWhatStillRuns() {
        machines.forEach(Machine::close);
    }

    @Test
    void thePageLeadsToThreeSecuredServersWithMonitoringAndBackups() throws Exception {
        Machine workstation = machine("workstation");
        InstallPage.copyPackagesTo(workstation);
        startBucket(workstation);
        for (int number = 1; number <= 3; number++) {
            Machine machine = machine("127.0.0.1" + number);
            servers.add(new Server(number, machine, new FakeSystemd(machine)));
        }
        Machine.handOver(directory);
        for (Server server : servers) {
            server.machine().run(InstallPage.QUICK_START);
            server.machine().run("PATH=" + server.machine().path("/usr/local/bin") + ":$PATH");
        }
        assertThat(workstation.run("export no_proxy='*'; id -u").strip()).isNotEqualTo("0");

        String printed = followThePage(workstation);

        assertThat(printed).containsPattern("(?m)^store_raft_has_leader 1");
        Machine first = servers.get(0).machine();
        assertThat(first.run(first.localize("store backup list --config /etc/store/store.yaml")))
                .contains("production/");
        assertThat(workstation.run("promtool check config prometheus/prometheus.yml"))
                .contains("rules found");
        assertThat(workstation.run("store status -o json").split("\"mode\":\"require\"", -1))
                .hasSize(servers.size() + 1);
        StoreCommand.Result anonymous = workstation.attempt(
                "XDG_CONFIG_HOME=~/empty store get greeting --ca ca.pem --endpoints 127.0.0.12:" + port);
        assertThat(anonymous.exitCode()).as(anonymous.output()).isEqualTo(PERMISSION_DENIED);
        InstallPage.putGetAndWatch(workstation);

        for (Server server : servers) {
            runOn(server, InstallPage.first(InstallPage.REMOVAL));
            assertThat(server.machine().path("/opt")).isEmptyDirectory();
            assertThat(server.machine().path("/var/lib/store/IDENTITY")).exists();
            assertThat(server.machine().path("/var/backups/store")).isDirectoryContaining("glob:**.snapshot");
        }
        // Only the members that handled an administrative request have written to the audit log.
        assertThat(servers)
                .anySatisfy(server -> assertThat(server.machine().path("/var/log/store/audit.log"))
                        .isNotEmptyFile());
    }

    /** Starts the S3 server, and writes the file with its access key, as the reader does. */
    private void startBucket(Machine workstation) throws Exception {
        assertThat(InstallPage.blocks())
                .as("the page names the endpoint that the test replaces; without it, the nodes would call Amazon")
                .anyMatch(block -> block.lines().contains("  s3-endpoint: " + S3_ENDPOINT));
        s3 = new S3Server(directory.resolve("s3"));
        Files.copy(
                Path.of(s3.settings().get("backup.s3-credentials-file")),
                workstation.home().resolve("store-admin/s3-credentials"));
    }

    /** Returns what the commands on the workstation have printed. */
    private String followThePage(Machine workstation) throws Exception {
        StringBuilder printed = new StringBuilder();
        for (Snippet block : InstallPage.blocks()) {
            if (InstallPage.marker(block).equals(InstallPage.WORKSTATION)) {
                // The reader repeats "store status" until the nodes are up.
                servers.forEach(server -> server.systemd().services().forEach(node -> node.awaitOutput("ready=true")));
                printed.append(workstation.run(SCP + onLoopback(InstallPage.text(block))));
            } else if (InstallPage.marker(block).equals(InstallPage.SERVERS)) {
                for (Server server : servers) {
                    runOn(server, block);
                }
            }
        }
        return printed.toString();
    }

    private void runOn(Server server, Snippet block) throws Exception {
        String script = InstallPage.text(block)
                .replace("name=n1 address=10.0.0.1", "name=n" + server.number() + " address=10.0.0." + server.number())
                .replaceAll("(?m)^useradd .*$", ":")
                .replace("-o store", "-o $(id -u)")
                .replace("-g store", "-g $(id -g)")
                .replace(S3_ENDPOINT, s3.settings().get("backup.s3-endpoint"));
        for (String part : onLoopback(script).split("(?m)(?=^systemctl )|(?<=^systemctl .{1,80}\n)", -1)) {
            if (part.startsWith("systemctl ")) {
                server.systemd().execute(part.strip());
            } else {
                server.machine().run(server.machine().localize(part));
            }
        }
    }

    private String onLoopback(String text) {
        return text.replace("10.0.0.", "127.0.0.1").replace(":7400", ":" + port).replace(":7401", ":" + (port + 1));
    }

    private Machine machine(String name) throws Exception {
        Machine machine = Machine.ofOrdinaryUser(directory.resolve(name));
        machines.add(machine);
        return machine;
    }
}
