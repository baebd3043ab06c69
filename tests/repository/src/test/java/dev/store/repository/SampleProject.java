package dev.store.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A copy of a project of {@code src/test/projects}, outside the checkout, that Maven builds against the repository directory.
 *
 * <p>The project has its own local repository. Third-party groups in it are links to the user's local repository, so they
 * are downloaded only once. {@code dev/store} is not linked: a build can neither read stale artifacts of Store from the
 * user's repository nor leave any there.
 */
final class SampleProject implements AutoCloseable {
    static final String VERSION = property("store.version");
    static final Path REPOSITORY = Path.of(property("store.repository"));

    private static final String QUICK_JVM = "-XX:TieredStopAtLevel=1";
    private static final int TIMEOUT_MINUTES = 10;

    private final Path directory;
    private final Path localRepository;
    private final List<Path> links = new ArrayList<>();

    /** Copies the project with this name into an empty temporary directory. */
    SampleProject(String name, Path temporary) throws IOException {
        assertThat(REPOSITORY).as("the output of mvn -Pdist or -Pfull").isDirectory();
        directory = temporary.resolve(name);
        localRepository = temporary.resolve("local-repository");
        copy(Path.of("src/test/projects", name), directory);
        Path shared = Path.of(property("test.local.repository"));
        linkAllExcept("dev", shared, localRepository);
        linkAllExcept("store", Files.createDirectories(shared.resolve("dev")), localRepository.resolve("dev"));
    }

    Path directory() {
        return directory;
    }

    Path localRepository() {
        return localRepository;
    }

    /** Runs Maven, which must succeed, and returns its output. */
    String maven(String... arguments) throws IOException, InterruptedException {
        String mvn = Path.of(property("test.maven.home"), "bin", "mvn").toString();
        return run(
                0,
                List.of(mvn, "-B", "-ntp", "-DargLine=" + QUICK_JVM, "-Dmaven.repo.local=" + localRepository),
                arguments);
    }

    /** Runs a JVM, which must exit with this code, and returns its output. */
    String java(int exitCode, String... arguments) throws IOException, InterruptedException {
        return run(
                exitCode, List.of(Path.of(property("java.home"), "bin", "java").toString(), QUICK_JVM), arguments);
    }

    /** Removes the links, so that cleaning up the temporary directory cannot reach the user's repository. */
    @Override
    public void close() throws IOException {
        for (Path link : links) {
            Files.delete(link);
        }
    }

    private String run(int exitCode, List<String> program, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(arguments));
        Path log = Files.createTempFile(directory, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().merge("MAVEN_OPTS", QUICK_JVM, (given, added) -> given + " " + added);
        // The outer Maven exports its own base directory, and the inner one would read the checkout's .mvn from there.
        builder.environment().keySet().removeAll(List.of("MAVEN_BASEDIR", "MAVEN_PROJECTBASEDIR"));
        Process process = builder.start();
        try {
            boolean exited = process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
            String output = Files.readString(log);
            assertThat(exited && process.exitValue() == exitCode)
                    .withFailMessage(
                            "%s %s:%n%s", command, exited ? "had an unexpected exit code" : "timed out", output)
                    .isTrue();
            return output;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(
                        copy,
                        Files.readString(file)
                                .replace("@project.version@", VERSION)
                                .replace(
                                        "file:///opt/store-repository",
                                        REPOSITORY.toUri().toString()));
            }
        }
    }

    private void linkAllExcept(String excluded, Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> children = Files.list(from)) {
            for (Path child : children.filter(path -> !path.endsWith(excluded)).toList()) {
                links.add(Files.createSymbolicLink(to.resolve(child.getFileName()), child));
            }
        }
    }

    private static String property(String name) {
        return Objects.requireNonNull(
                System.getProperty(name), name + " is not set; run this test with mvn verify -Pfull");
    }
}
