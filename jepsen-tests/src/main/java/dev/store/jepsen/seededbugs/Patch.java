package dev.store.jepsen.seededbugs;

import dev.store.harness.Distribution;
import dev.store.harness.HarnessException;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles product sources with a seeded bug. The classes precede the distribution on the class path of the test nodes,
 * and are used nowhere else. An edit whose text is no longer found fails, so that a run never tests unmodified code.
 */
final class Patch {
    private static final String RELEASE = "25";

    private Patch() {}

    /** Applies the edits to copies of the sources, and compiles them into a directory. */
    static Path compile(List<Edit> edits, Path directory) {
        Distribution distribution = Distribution.find();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new HarnessException("seeded bugs need a JDK, but this is a JRE");
        }
        Path classes = directory.resolve("classes");
        StringWriter messages = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            Files.createDirectories(classes);
            List<Path> sources = write(edits, distribution.home(), directory);
            boolean compiled = compiler.getTask(
                            messages,
                            files,
                            null,
                            List.of(
                                    "--release",
                                    RELEASE,
                                    "-proc:none",
                                    "-nowarn",
                                    "-cp",
                                    distribution.classPath(List.of()),
                                    "-d",
                                    classes.toString()),
                            null,
                            files.getJavaFileObjectsFromPaths(sources))
                    .call();
            if (!compiled) {
                throw new HarnessException("a seeded bug does not compile: " + messages);
            }
            return classes;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + directory, e);
        }
    }

    private static List<Path> write(List<Edit> edits, Path home, Path directory) throws IOException {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Edit edit : edits) {
            String text = texts.containsKey(edit.file())
                    ? texts.get(edit.file())
                    : Files.readString(home.resolve(edit.file()));
            texts.put(edit.file(), apply(edit, text));
        }
        List<Path> sources = new ArrayList<>();
        for (Map.Entry<String, String> text : texts.entrySet()) {
            Path source = directory.resolve("sources").resolve(text.getKey());
            Files.createDirectories(source.getParent());
            Files.writeString(source, text.getValue());
            sources.add(source);
        }
        return sources;
    }

    static String apply(Edit edit, String text) {
        int at = text.indexOf(edit.before());
        if (at < 0 || text.indexOf(edit.before(), at + 1) >= 0) {
            throw new HarnessException(edit.file() + " does not contain \"" + edit.before()
                    + "\" exactly once; update the seeded bug to match the source");
        }
        return text.replace(edit.before(), edit.after());
    }
}
