package dev.store.cli.cluster;

import dev.store.api.files.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maintains the data directory path in a local node's settings file. The path is absolute, so that the node can be
 * started from any directory. But the cluster's directory may have been moved or copied, and a copy must never open the
 * data of the original.
 */
final class DataDirectorySetting {
    private DataDirectorySetting() {}

    /** Returns the line of the settings file that sets the data directory. */
    static String line(Path data) {
        return "  data: '" + data.toString().replace("'", "''") + "'";
    }

    /**
     * Points the settings file at the data directory next to it, if the cluster was moved or copied. A path that the
     * user chose is kept.
     */
    static void relocateIfMoved(LocalNode node) throws IOException {
        String before = Files.readString(node.config());
        Matcher named =
                Pattern.compile("(?m)^  data: '(.*/" + node.name() + "/data)'$").matcher(before);
        if (!named.find()) {
            return;
        }
        Path configuredPath = Path.of(named.group(1).replace("''", "'"));
        boolean ofAnotherCopy =
                Files.exists(configuredPath.resolveSibling(node.config().getFileName()));
        if (configuredPath.equals(node.data()) || !(ofAnotherCopy || Files.exists(node.data()))) {
            return;
        }
        String after = before.substring(0, named.start()) + line(node.data()) + before.substring(named.end());
        AtomicFiles.replace(node.config(), after.getBytes(StandardCharsets.UTF_8));
    }
}
