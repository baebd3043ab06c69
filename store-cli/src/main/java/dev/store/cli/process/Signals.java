package dev.store.cli.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles signals of this process until it is closed, and sends signals to others. Java's only API for handlers is
 * {@code sun.misc.Signal}, which JEP 260 keeps available. It is called by reflection, because javac always warns of it.
 */
public final class Signals implements AutoCloseable {
    private static final String HANDLER = "sun.misc.SignalHandler";

    /** The earlier handlers, by the name of the signal. */
    private final Map<String, Object> replaced = new HashMap<>();

    /** Runs an action on a new thread for each signal of this name, such as HUP, unless the JVM reserves the signal. */
    public void handle(String name, Runnable action) {
        try {
            var run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(action);
            Object handler = MethodHandleProxies.asInterfaceInstance(
                    Class.forName(HANDLER), MethodHandles.dropArguments(run, 0, Object.class));
            replaced.put(name, install(name, handler));
        } catch (InvocationTargetException e) {
            // The signal keeps its default effect, as all signals do under -Xrs.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java runtime lacks the module jdk.unsupported", e);
        }
    }

    /** Passes on the signals that programs use for themselves, such as for log rotation. The supplier returns null if no process runs. */
    public void forwardTo(Supplier<@Nullable ProcessHandle> process) {
        for (String name : List.of("HUP", "USR1", "USR2", "ALRM", "WINCH")) {
            handle(name, () -> forward(name, process.get()));
        }
    }

    /** Starts a command that gets those signals. One that arrives during the start waits for it. */
    public ProcessTree start(ProcessBuilder builder) throws IOException {
        CompletableFuture<Optional<ProcessHandle>> started = new CompletableFuture<>();
        forwardTo(() -> started.join().orElse(null));
        try {
            ProcessTree tree = new ProcessTree(builder);
            started.complete(Optional.of(tree.root().toHandle()));
            return tree;
        } finally {
            started.complete(Optional.empty());
        }
    }

    /** Like {@link #send}, but a failure only loses the signal, like one that arrives when no process runs. */
    public static void forward(String name, @Nullable ProcessHandle process) {
        try {
            if (process != null) {
                send(name, process);
            }
        } catch (IOException e) {
            // The shell could not be started.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Object install(String name, Object handler) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        return signal.getMethod("handle", signal, Class.forName(HANDLER))
                .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
    }

    /** Sends a signal, and returns whether that succeeded. It uses the shell's kill, because slim images have no other. */
    public static boolean send(String name, ProcessHandle process) throws IOException, InterruptedException {
        return process.isAlive()
                && new ProcessBuilder("/bin/sh", "-c", "kill -s \"$0\" \"$1\"", name, Long.toString(process.pid()))
                                .redirectOutput(Redirect.DISCARD)
                                .redirectError(Redirect.DISCARD)
                                .start()
                                .waitFor()
                        == 0;
    }

    /** Whether the terminal itself sends Ctrl-C to a process. Known only on Linux. */
    public static boolean receivesCtrlC(ProcessHandle process) {
        return ProcFiles.isInForeground(process);
    }

    @Override
    public void close() {
        replaced.forEach((name, handler) -> {
            try {
                install(name, handler);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot restore the handler of SIG" + name, e);
            }
        });
    }
}
