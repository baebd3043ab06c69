package dev.store.cli;

import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Terminal;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The entry point of the {@code store} command-line client. */
public final class Store {
    private static final int BUFFER_BYTES = 16 * 1024;

    private Store() {}

    /** Runs one command and exits the process with its exit code. */
    public static void main(String[] args) {
        // The JVM would use a host's old addresses for 30 s.
        System.getProperties().putIfAbsent("sun.net.inetaddr.ttl", "2");
        Map<String, String> environment = System.getenv();
        Context context = new Context(
                environment,
                System.in,
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
                Terminal.of(environment));
        // Halt instead of exit: the shutdown hooks have nothing to do at this point, and running them takes time.
        Runtime.getRuntime().halt(run(args, context));
    }

    /** Runs one command and returns its exit code. */
    public static int run(String[] args, Context context) {
        String trouble = ArgumentEncodingCheck.findError(args, Path.of("/proc/self/cmdline"));
        if (trouble != null) {
            context.err().println("store: " + trouble);
            return ExitCode.USAGE;
        }
        try {
            @Nullable Callable<Integer> fast = FastPathParser.parse(args, context);
            return fast != null ? fast.call() : CommandTree.execute(args, context);
        } catch (Exception e) {
            context.err().println("store: internal error: " + e);
            context.err().println("  This is a bug. Please report it with the stack trace below.");
            e.printStackTrace(context.err());
            return ExitCode.FAILED;
        }
    }
}
