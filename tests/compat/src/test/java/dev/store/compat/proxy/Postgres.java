package dev.store.compat.proxy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A real PostgreSQL server on loopback, which trusts every client. */
public final class Postgres implements AutoCloseable {
    private final int port = Ports.free();
    private final PeerProcess process;

    Postgres(Path directory) throws IOException {
        Path home = createHome(directory, "postgres-" + port);
        List<String> command = new ArrayList<>(asPostgres("sh"));
        command.addAll(List.of(
                "-c",
                "$BIN/initdb -N -A trust -U postgres data && exec $BIN/postgres -D data -F -h 127.0.0.1 -k '' -p "
                        + port));
        process = PeerProcess.start(command, Map.of("BIN", postgresPrograms().toString()), home.resolve("log"))
                .awaitReady(() -> query(port, "select 1").equals("1"));
    }

    int port() {
        return port;
    }

    /** Runs a query with psql on a new connection to a loopback port, and returns the result or the error. */
    static String query(int port, String sql) {
        try {
            Process psql = new ProcessBuilder(
                            postgresPrograms() + "/psql",
                            "-XAtc",
                            sql,
                            "postgres://postgres@127.0.0.1:" + port + "?connect_timeout=60")
                    .redirectErrorStream(true)
                    .start();
            return new String(psql.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.close();
    }

    /** PostgreSQL refuses to run as root. */
    public static List<String> asPostgres(String program) {
        return isRoot()
                ? List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", program)
                : List.of(program);
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** The directory of the installed programs. */
    public static Path postgresPrograms() throws IOException {
        Path all = Path.of("/usr/lib/postgresql");
        assertTrue(Files.isDirectory(all), "no PostgreSQL in /usr/lib/postgresql (expected: the package postgresql)");
        try (Stream<Path> versions = Files.list(all)) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.isExecutable(bin.resolve("postgres")))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
    }

    /** Creates a subdirectory that the user of {@link #asPostgres} owns. */
    public static Path createHome(Path directory, String name) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path home = Files.createDirectory(directory.resolve(name));
        if (isRoot()) {
            var accounts = home.getFileSystem().getUserPrincipalLookupService();
            Files.setOwner(home, accounts.lookupPrincipalByName("postgres"));
        }
        return home;
    }
}
