package dev.store.cli.process;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Unblocks SIGQUIT for a child process. The JVM blocks it in its threads, and on Java 17 a child inherits that mask. Java has no
 * call to change it, but GNU env does so before it replaces itself with the command.
 */
public final class SignalMask {
    private static final List<String> UNBLOCK = List.of("/usr/bin/env", "--default-signal=QUIT", "--");
    private static final boolean INHERITED = Runtime.version().feature() < 21;
    private static final boolean USES_ENV = INHERITED && hasGnuEnv();

    private SignalMask() {}

    /** Whether children start with SIGQUIT blocked even so. */
    public static boolean blocksQuit() {
        return INHERITED && !USES_ENV;
    }

    /** Lets a command start through env. A command that is not found stays as it is, so that its start still throws. */
    static void unblock(ProcessBuilder builder) {
        if (!USES_ENV) {
            return;
        }
        List<String> command = builder.command();
        // Java searches its own PATH, and env that of the child. To env, a name with = would be an assignment.
        boolean samePath =
                Objects.equals(System.getenv("PATH"), builder.environment().get("PATH"));
        find(command.get(0))
                .map(file -> samePath ? command.get(0) : file.getAbsolutePath())
                .filter(program -> !program.contains("="))
                .ifPresent(program ->
                        builder.command(Stream.of(UNBLOCK, List.of(program), command.subList(1, command.size()))
                                .flatMap(List::stream)
                                .toList()));
    }

    private static Optional<File> find(String program) {
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "/bin:/usr/bin");
        Stream<File> candidates = program.contains("/")
                ? Stream.of(new File(program))
                : Stream.of(path.split(":", -1))
                        .map(directory -> new File(directory.isEmpty() ? "." : directory, program));
        return candidates.filter(file -> file.isFile() && file.canExecute()).findFirst();
    }

    private static boolean hasGnuEnv() {
        try {
            ProcessBuilder probe =
                    new ProcessBuilder(UNBLOCK).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);
            return probe.start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
