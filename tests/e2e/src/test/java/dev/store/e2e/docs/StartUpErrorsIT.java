package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.StoreCommand;
import dev.store.harness.StoreCommand.Result;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Provokes the start-up errors of docs/reference/diagnostics.md as an ordinary user. Such a user cannot give a file away, so mode 000
 * stands in for a file of another user; the kernel denies access to both alike.
 */
@Timeout(1_200)
class StartUpErrorsIT {
    private static final String SERVER = "store server --config ~/cluster/node1/store.yaml";

    private final int port = StoreCommand.freeBasePort();

    @TempDir
    Path directory;

    @Test
    void eachErrorSaysWhatToDoAndTheDataSurvives() throws Exception {
        try (Machine machine = Machine.ofOrdinaryUser(directory)) {
            InstallPage.copyPackagesTo(machine);
            Machine.handOver(directory);
            machine.run(InstallPage.text(InstallPage.first(InstallPage.WORKSTATION)));
            machine.run(InstallPage.QUICK_START + " STORE_ENDPOINTS=127.0.0.1:" + port);
            try {
                machine.run("store cluster start --wait 5m --nodes 1 --base-port " + port + "\nstore put kept value");
                aSecondInstallationIsRefused(machine);
                aClusterOfAnotherUserIsNotTakenForMissingOrStopped(machine);
                machine.run("store cluster stop");
                filesOfAnotherUserAreNamed(machine);

                machine.run("store cluster start --wait 5m");
                assertThat(machine.run("store get kept")).isEqualTo("value\n");
            } finally {
                machine.attempt("store cluster destroy --yes");
            }
        }
    }

    private void aSecondInstallationIsRefused(Machine machine) throws Exception {
        machine.run("mkdir second\ncp -a store-*/. second");
        String second = "second/bin/";
        String otherPorts = " --client.listen=127.0.0.1:" + (port + 10) + " --raft.listen=127.0.0.1:" + (port + 11);

        assertFails(machine.attempt(second + SERVER), 4, "the port is in use", "set client.listen");
        assertFails(machine.attempt(second + SERVER + otherPorts), 5, "in use by another process", "another node.data");
        assertFails(machine.attempt(second + "store cluster start"), 5, "is already running", "--dir");
    }

    private static void aClusterOfAnotherUserIsNotTakenForMissingOrStopped(Machine machine) throws Exception {
        for (String file : new String[] {"cluster", "cluster/lock", "cluster/node1/pid"}) {
            assertFails(without(machine, file, "store cluster destroy --yes"), 6, file + " belongs to", "as the owner");
        }
    }

    private static void filesOfAnotherUserAreNamed(Machine machine) throws Exception {
        assertFails(without(machine, "cluster/node1/store.yaml", SERVER), 2, "store.yaml belongs to", "chown or chmod");
        assertFails(without(machine, "cluster/node1/data", SERVER), 6, "data belongs to", "chown -R");
        assertFails(
                without(machine, "cluster/node1/data/raft/*/current/raft-meta", SERVER),
                6,
                "raft-meta belongs to",
                "chown -R");
    }

    /** Runs a command while the user has no access to a file in the home directory. */
    private static Result without(Machine machine, String file, String command) throws Exception {
        machine.run("chmod 000 ~/" + file);
        try {
            return machine.attempt(command);
        } finally {
            machine.run("chmod u+rwx ~/" + file);
        }
    }

    private static void assertFails(Result result, int exitCode, String problem, String remedy) {
        assertThat(result.output()).contains(problem, remedy).doesNotContain("Exception");
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
    }
}
