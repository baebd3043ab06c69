package dev.store.e2e.released;

import dev.store.harness.Distribution;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The recorded fixtures of one release: its stored data, and its output for the commands in {@code writes.txt} and
 * {@code reads.txt}. {@link ReleaseRecorder} creates them.
 *
 * @param directory the resource directory, which is named after the commit
 */
record Release(Path directory) {
    /** The files that the recorded commands name. */
    static final List<String> INPUTS = List.of("txn.json", "schema.json", "policy.yaml", "password.txt");

    /** Where the commands keep their contexts, relative to their directory. */
    static final String CONTEXTS = "store/contexts.yaml";

    private static final Path ALL = Path.of("src", "test", "resources", "released");

    /** All releases. Their data must still open. */
    static Stream<Release> all() {
        try (Stream<Path> entries = Files.list(ALL)) {
            return entries.filter(Files::isDirectory).sorted().map(Release::new).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + ALL.toAbsolutePath(), e);
        }
    }

    /** The releases from 0.3.0 on, which have a continuous backup and interrupted migrations. */
    static Stream<Release> withContinuousBackup() {
        return all().filter(release -> Files.exists(release.continuousBackup()));
    }

    /** A file that all releases share. */
    static Path shared(String name) {
        return ALL.resolve(name);
    }

    /** The data directory of its only node, as a killed process left it. */
    Path data() {
        return directory.resolve("data.zip");
    }

    /** A backup of the same node. */
    Path backup() {
        return directory.resolve("backup.store");
    }

    /** The target of the same node's continuous backup, which is encrypted with {@code master.key}. */
    Path continuousBackup() {
        return directory.resolve("continuous");
    }

    /** The file with the address that its {@link InterruptedMigrations} copied from. */
    Path migrationSource() {
        return directory.resolve("migration-source.txt");
    }

    /** The exported configuration entries. */
    Path export() {
        return directory.resolve("export");
    }

    /** Returns the {@code store} command for a node, in a directory that contains the input files. */
    static StoreCommand command(Path directory, Node node) {
        for (String input : INPUTS) {
            try {
                Files.copy(shared(input), directory.resolve(input), StandardCopyOption.REPLACE_EXISTING);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot copy " + input + " to " + directory, e);
            }
        }
        return new StoreCommand(Distribution.find(), directory, environment(directory, node));
    }

    /** The same command, run in this JVM. */
    static InProcessCommand inProcess(Path directory, Node node) {
        return new InProcessCommand(ALL, environment(directory, node));
    }

    private static Map<String, String> environment(Path directory, Node node) {
        return Map.of(
                "STORE_ENDPOINTS", node.clientEndpoint(),
                "XDG_CONFIG_HOME", directory.toString(),
                "STORE_TIMEOUT", "30s");
    }

    /** Its contexts file, with the context {@code ci}, which holds a service token. The oldest releases have none. */
    Path contexts() {
        return directory.resolve("contexts.yaml");
    }

    /** Runs the commands in a file, one per line, and returns their results. */
    static List<CommandOutput> type(StoreCommand store, String commands) {
        return read(shared(commands)).stream()
                .map(line -> CommandOutput.of(store, line))
                .toList();
    }

    /** Returns this release's recorded results for the commands in a file. */
    List<CommandOutput> recordedOutputs(String commands) {
        return read(outputFile(commands)).stream().map(CommandOutput::parse).toList();
    }

    Path outputFile(String commands) {
        return directory.resolve(commands.replace(".txt", ".jsonl"));
    }

    /** The Java client's disk caches. */
    Path caches() {
        return directory.resolve("caches");
    }

    private static List<String> read(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    @Override
    public String toString() {
        return String.valueOf(directory.getFileName());
    }
}
