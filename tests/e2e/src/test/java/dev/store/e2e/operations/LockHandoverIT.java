package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.SharedCluster;
import dev.store.harness.StoreCommand;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the next holder of a lock never starts while a process of the previous job runs. Both jobs take the same file lock. */
@Timeout(300)
@ExtendWith(SharedCluster.class)
class LockHandoverIT {
    private String endpoint;

    @TempDir
    Path directory;

    @BeforeEach
    void findLeader(Cluster cluster) {
        endpoint = cluster.leader().clientEndpoint();
    }

    private StoreCommand store(String namespace) {
        return new StoreCommand(
                Distribution.find(),
                directory,
                Map.of(
                        "STORE_CONFIG",
                        directory + "/contexts.yaml",
                        "STORE_ENDPOINTS",
                        endpoint,
                        "STORE_NAMESPACE",
                        namespace));
    }

    /** Runs a worker that outlives SIGTERM and its shell, queues a second job, and then disturbs the first. */
    private String handOver(String namespace, String command, String setUp, String disturbance) {
        StoreCommand store = store(namespace);
        StoreCommand.Result result = store.shell("""
                    trap 'kill $(jobs -p) 2>/dev/null' EXIT
                    echo 'exec 9>busy; flock 9; trap "echo got TERM" TERM; echo >started; sleep 100 & wait; sleep 100' >worker
                    mkfifo started
                    via=$STORE_ENDPOINTS
                    %2$s
                    STORE_ENDPOINTS=$via bin/store %1$s -- sh -c 'sh worker; echo end' & first=$!
                    read -r <started
                    bin/store %1$s -- flock --nonblock busy echo alone & second=$!
                    until bin/store lock show job | grep -q waits; do kill -0 $second || exit; done
                    %3$s
                    wait $first; echo "first: $?"
                    wait $second
                    """.formatted(command, setUp, disturbance));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    @Test
    void aStoppedHolderKeepsTheLockUntilItsWholeJobHasEnded() {
        assertThat(handOver("handover-stop", "semaphore job --permits 1 --ttl 1m --grace 5s", "", "kill $first"))
                .contains("got TERM", "first: 143", "alone");
    }

    @Test
    void aDisconnectedHolderKillsItsJobBeforeItsLeaseExpires() {
        String relay = """
                coproc RELAY { exec python3 -uc '
                import socket, sys, threading
                def copy(source, sink):
                    while data := source.recv(65536):
                        sink.sendall(data)
                server = socket.create_server(("127.0.0.1", 0))
                print("127.0.0.1:" + str(server.getsockname()[1]))
                while True:
                    ends = server.accept()[0], socket.create_connection(sys.argv[1].split(":"))
                    for pair in ends, ends[::-1]:
                        threading.Thread(target=copy, args=pair).start()
                ' "$via"; }
                read -r via <&"${RELAY[0]}"
                """;

        assertThat(handOver("handover-cut", "lock job --ttl 20s --grace 1m", relay, "kill $RELAY_PID"))
                .contains("the command was terminated", "first: 5", "alone");
    }

    @Test
    void theJobOfAKilledHolderEndsWithIt() {
        assertThat(handOver("handover-kill", "lock job --ttl 20s", "", "kill -KILL $first"))
                .contains("first: 137", "alone");
    }

    @Test
    void aStoppedRegistrationAlsoEndsItsWholeJob() {
        StoreCommand.Result result = store("handover-register").shell("""
                echo 'exec 9>busy; flock 9; trap "" TERM; echo >started; sleep 60' >worker
                mkfifo started
                bin/store service register job 127.0.0.1:80 --ttl 1m --grace 500ms -- sh -c 'trap "exit 7" TERM; sh worker & wait' &
                read -r <started
                kill $!; wait $!; echo "exit: $?"
                flock --timeout 20 busy echo alone
                """);

        assertThat(result.output()).contains("exit: 7", "alone");
    }
}
