package dev.store.api.internal;

import dev.store.api.Internal;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The process that listens on a TCP port, for the error message when the port is in use.
 *
 * @param pid the process id
 * @param name the name of its executable
 * @param command its command line
 */
@Internal
public record PortOwner(String pid, String name, String command) {
    private static final String LISTENING = "0A";

    /** Looks the process up in {@code /proc}. Empty on other systems, and for processes that the user may not inspect. */
    public static Optional<PortOwner> of(int port) {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            List<String> sockets = sockets(port);
            for (Path process : processes) {
                if (!sockets.isEmpty() && holds(process, sockets)) {
                    return Optional.of(new PortOwner(
                            String.valueOf(process.getFileName()),
                            Files.readString(process.resolve("comm")).strip(),
                            Files.readString(process.resolve("cmdline"))
                                    .replace('\0', ' ')
                                    .strip()));
                }
            }
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }

    private static List<String> sockets(int port) throws IOException {
        List<String> sockets = new ArrayList<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if (!Files.isReadable(table)) {
                continue;
            }
            for (String line : Files.readAllLines(table)) {
                String[] columns = line.strip().split("\\s+", -1);
                if (columns.length > 9
                        && columns[3].equals(LISTENING)
                        && columns[1].endsWith(String.format(":%04X", port))) {
                    sockets.add("socket:[" + columns[9] + "]");
                }
            }
        }
        return sockets;
    }

    private static boolean holds(Path process, List<String> sockets) {
        try (DirectoryStream<Path> links = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path link : links) {
                if (Files.isSymbolicLink(link)
                        && sockets.contains(Files.readSymbolicLink(link).toString())) {
                    return true;
                }
            }
            return false;
        } catch (IOException | RuntimeException e) {
            // The process has exited, or belongs to another user.
            return false;
        }
    }
}
