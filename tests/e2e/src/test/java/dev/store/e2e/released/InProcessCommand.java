package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the built command line through {@code Store.run} in this JVM, which saves a JVM start for each command. The jars of the
 * distribution have their own class loader, so they see none of the test's libraries.
 *
 * @param inputs the directory of the files that commands name
 * @param environment the variables that commands see
 */
public record InProcessCommand(Path inputs, Map<String, String> environment) {
    private static final ClassLoader LOADER = loader();

    /** A word of a shell: in single quotes, in double quotes or bare. */
    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    /** Runs a line that must exit with 0, and returns its output. */
    public String succeed(String line) {
        StoreCommand.Result result = run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result.output()).isZero();
        return result.output();
    }

    /** Runs a line without {@code store}. It may have quoted words, and {@code < FILE} for standard input. */
    public StoreCommand.Result run(String line) {
        return run(line, new ByteArrayOutputStream());
    }

    /** Runs a line, and holds the command for an action as soon as it has printed a text. */
    public StoreCommand.Result runInterrupted(String line, String text, Runnable action) {
        AtomicBoolean interrupted = new AtomicBoolean();
        StoreCommand.Result result = run(line, new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (toString(StandardCharsets.UTF_8).contains(text) && !interrupted.getAndSet(true)) {
                    action.run();
                }
            }
        });
        assertThat(interrupted)
                .as("%s has printed %s: %s", line, text, result.output())
                .isTrue();
        return result;
    }

    /** Splits a line into its words, and removes their quotes. */
    public static List<String> words(String line) {
        return WORD.matcher(line).results().map(word -> unquoted(word.group())).toList();
    }

    private static String unquoted(String word) {
        return word.startsWith("'") || word.startsWith("\"") ? word.substring(1, word.length() - 1) : word;
    }

    private StoreCommand.Result run(String line, ByteArrayOutputStream output) {
        List<String> words = new ArrayList<>(
                WORD.matcher(line).results().map(word -> argument(word.group())).toList());
        try {
            byte[] input = {};
            int redirect = words.indexOf("<");
            if (redirect >= 0) {
                input = Files.readAllBytes(Path.of(words.get(redirect + 1)));
                words.subList(redirect, redirect + 2).clear();
            }
            return run(words.toArray(String[]::new), new ByteArrayInputStream(input), output);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the input of " + line, e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot run store " + line, e);
        }
    }

    private StoreCommand.Result run(String[] arguments, InputStream input, ByteArrayOutputStream output)
            throws ReflectiveOperationException {
        Class<?> terminal = LOADER.loadClass("dev.store.cli.print.Terminal");
        Class<?> context = LOADER.loadClass("dev.store.cli.command.Context");
        Object around = context.getConstructor(
                        Map.class, InputStream.class, OutputStream.class, PrintStream.class, terminal)
                .newInstance(
                        environment,
                        input,
                        output,
                        new PrintStream(output, true, StandardCharsets.UTF_8),
                        terminal.getMethod("of", Map.class).invoke(null, environment));
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(LOADER);
        try {
            int exitCode = (Integer) LOADER.loadClass("dev.store.cli.Store")
                    .getMethod("run", String[].class, context)
                    .invoke(null, arguments, around);
            return new StoreCommand.Result(exitCode, output.toString(StandardCharsets.UTF_8));
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    /** Removes quotes. The name of an input file becomes its path, because a JVM cannot change its working directory. */
    private String argument(String word) {
        return Release.INPUTS.contains(word) ? inputs.resolve(word).toString() : unquoted(word);
    }

    private static ClassLoader loader() {
        Path dist = Distribution.find().layout().resolve("lib");
        List<URL> jars = new ArrayList<>();
        for (String directory : List.of("cli", "cli-streams")) {
            try (Stream<Path> files = Files.list(dist.resolve(directory))) {
                for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                        .sorted()
                        .toList()) {
                    jars.add(jar.toUri().toURL());
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot list " + dist.resolve(directory), e);
            }
        }
        return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
