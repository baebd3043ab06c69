package dev.store.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that child processes never outlive the JVM that started them. */
@Timeout(60)
class ChildProcessesTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    /** A main class that starts a long-running child, writes the child's process id to a file, and waits. */
    static final class Parent {
        private Parent() {}

        public static void main(String[] arguments) throws Exception {
            Path directory = Path.of(arguments[0]);
            Process child = ChildProcesses.start(
                    List.of("sleep", "1000"),
                    directory,
                    directory.resolve("child.log").toFile(),
                    Map.of());
            Path pid = directory.resolve("pid.part");
            Files.writeString(pid, Long.toString(child.pid()));
            Files.move(pid, directory.resolve("pid"));
            child.waitFor();
        }
    }

    @Test
    @Tag("full")
    void aChildDoesNotOutliveAJvmThatIsKilled(@TempDir Path directory) throws Exception {
        assertTrue(Files.isExecutable(Path.of("/usr/bin/setpriv")), "needs setpriv");
        ProcessHandle child = childOf(directory, Process::destroyForcibly);

        child.onExit().get(30, TimeUnit.SECONDS);
        assertThat(child.isAlive()).isFalse();
    }

    @Test
    void aChildDoesNotOutliveAJvmThatExits(@TempDir Path directory) throws Exception {
        ProcessHandle child = childOf(directory, Process::destroy);

        child.onExit().get(30, TimeUnit.SECONDS);
        assertThat(child.isAlive()).isFalse();
    }

    @Test
    void aPausedProcessIsKilledToo(@TempDir Path directory) throws Exception {
        Process process = ChildProcesses.start(List.of("sleep", "1000"), directory, new File("/dev/null"), Map.of());

        assertThat(ChildProcesses.isStopped(process.pid())).isFalse();
        ChildProcesses.signal(process.pid(), "STOP");
        Await.until(WAIT, "its threads to stop", () -> ChildProcesses.isStopped(process.pid()));
        process.destroyForcibly();

        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThatThrownBy(() -> ChildProcesses.signal(process.pid(), "CONT")).isInstanceOf(HarnessException.class);
    }

    @Test
    void aTimeoutNamesTheAwaitedEvent() {
        assertThatThrownBy(() -> Await.until(Duration.ofMillis(50), "rain", () -> {
                    throw new IllegalStateException("sunny");
                }))
                .hasMessageContaining("waiting for rain timed out after PT0.05S")
                .hasMessageContaining("sunny");
    }

    private interface End {
        void of(Process parent);
    }

    private static ProcessHandle childOf(Path directory, End end) throws IOException, InterruptedException {
        Process parent = new ProcessBuilder(
                        Distribution.java(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Parent.class.getName(),
                        directory.toString())
                .inheritIO()
                .start();
        Path pid = directory.resolve("pid");
        Await.until(WAIT, "the child", () -> Files.exists(pid));
        ProcessHandle child =
                ProcessHandle.of(Long.parseLong(Files.readString(pid))).orElseThrow();
        assertThat(child.isAlive()).isTrue();
        end.of(parent);
        assertThat(parent.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return child;
    }
}
