package dev.store.compat.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.NamespaceNetwork.ClientHost;
import dev.store.harness.PeerProcess;
import dev.store.harness.Shell;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A program that uses a real client of Nacos. It has its own address, because some clients reject loopback, and no route to other machines.
 *
 * <p>The variables {@code SERVERS}, {@code USERNAME}, {@code PASSWORD} and {@code OWN_ADDRESS} configure it. It reads a command from each
 * line of its input, and prints {@code reply RESULT}. The drivers of {@link Sdk} have these commands:
 *
 * <ul>
 *   <li>{@code register SERVICE PORT}, {@code deregister SERVICE PORT} and {@code list SERVICE}, for the sorted healthy addresses;
 *   <li>{@code subscribe SERVICE}, after which each notification prints {@code instances SERVICE ADDRESSES};
 *   <li>{@code publish DATA_ID TEXT}, {@code get DATA_ID} and {@code remove DATA_ID}, in the group {@code shop};
 *   <li>{@code listen DATA_ID}, after which each notification prints {@code content DATA_ID TEXT}.
 * </ul>
 */
final class Application implements AutoCloseable {
    private final String address;
    private final Path home;
    private final RandomAccessFile input;
    private final PeerProcess process;
    private int commands;

    Application(ClientHost host, Path home, List<String> program, Map<String, String> variables) throws IOException {
        this.address = host.address();
        this.home = home;
        Path pipe = home.resolve("input");
        Shell.run("mkfifo", pipe.toString());
        // Opening a pipe for both reading and writing does not wait for its reader.
        input = new RandomAccessFile(pipe.toFile(), "rw");
        List<String> command = new ArrayList<>(host.launch());
        // The program does not inherit this machine's proxies and cloud credentials.
        command.addAll(List.of("env", "-i", "PATH=" + System.getenv("PATH"), "LC_ALL=C.UTF-8", "HOME=" + home));
        command.add("OWN_ADDRESS=" + address);
        variables.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(List.of("sh", "-c", "exec \"$@\" <input", "sh"));
        command.addAll(program);
        process = PeerProcess.start(command, Map.of(), home.resolve("output.log"));
    }

    String address() {
        return address;
    }

    /** The directory of the program's caches and logs. */
    Path home() {
        return home;
    }

    long pid() {
        return process.pid();
    }

    /** Runs a command, and returns its result. */
    String ask(String command) {
        try {
            input.write((command + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        int number = commands++;
        await("the reply to " + command, () -> printed("reply").size() > number);
        return printed("reply").get(number);
    }

    /** Runs a command that must succeed. */
    void run(String command) {
        assertThat(ask(command)).as(() -> command + ": " + process.logTail()).isEqualTo("ok");
    }

    /** Repeats a command until it has this result. */
    void awaitReply(String command, String expected) {
        await(expected + " from " + command, () -> ask(command).equals(expected));
    }

    /** Waits until this is the newest notification that starts with {@code subject}. */
    void awaitNotified(String subject, String expected) {
        await(subject + " " + expected, () -> printed(subject).reversed().indexOf(expected) == 0);
    }

    String output() {
        return process.log();
    }

    /** The rest of each complete line that starts with these words. */
    List<String> printed(String words) {
        String log = output();
        return log.substring(0, log.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith(words + " "))
                .map(line -> line.substring(words.length() + 1))
                .toList();
    }

    private void await(String what, Supplier<Boolean> done) {
        try {
            Await.until(Await.TIMEOUT, what, () -> !process.isAlive() || done.get());
        } catch (HarnessException e) {
            throw new AssertionError(e.getMessage() + "; the end of the output:\n" + process.logTail(), e);
        }
        process.requireRunning();
    }

    void kill() {
        process.close();
    }

    @Override
    public void close() throws IOException {
        kill();
        input.close();
    }
}
