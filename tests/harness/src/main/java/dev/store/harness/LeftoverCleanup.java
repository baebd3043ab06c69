package dev.store.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Cleans up after killed runs: network namespaces, bridges, mounts and directories. Each name contains the id of the
 * process that created it, so the resources of a running process are left alone.
 */
public final class LeftoverCleanup {
    static final String DIRECTORY = "store-jepsen-";

    private static final Pattern SPACE = Pattern.compile("^(sj(\\d+)(?:x\\d+)?-\\S+)", Pattern.MULTILINE);
    private static final Pattern LINK = Pattern.compile("^\\d+: (j[bv](\\d+)x\\d+[a-z0-9]*)", Pattern.MULTILINE);
    private static final Pattern OWNED = Pattern.compile(DIRECTORY + "(\\d+)-");

    private LeftoverCleanup() {}

    /** Removes the resources of dead runs and returns their names. */
    public static List<String> remove() {
        List<String> removed = new ArrayList<>();
        if (Shell.isRoot()) {
            if (Shell.has("ip")) {
                each(SPACE, Shell.run("ip", "netns", "list"), removed, "ip", "netns", "del");
                each(LINK, Shell.run("ip", "-o", "link", "show"), removed, "ip", "link", "del");
            }
            for (String mount : mounts()) {
                if (ownerIsDead(mount) && Shell.succeeds("umount", "-l", mount)) {
                    removed.add(mount);
                }
            }
        }
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        try (Stream<Path> directories = Files.list(temporary)) {
            for (Path directory :
                    directories.filter(path -> ownerIsDead(path.toString())).toList()) {
                Node.deleteTree(directory);
                removed.add(directory.toString());
            }
        } catch (IOException e) {
            throw new HarnessException("cannot list " + temporary, e);
        }
        return removed;
    }

    private static void each(Pattern pattern, String listing, List<String> removed, String... command) {
        Matcher matcher = pattern.matcher(listing);
        while (matcher.find()) {
            if (dead(Long.parseLong(matcher.group(2)))) {
                List<String> all = new ArrayList<>(List.of(command));
                all.add(matcher.group(1));
                if (Shell.succeeds(all.toArray(String[]::new))) {
                    removed.add(matcher.group(1));
                }
            }
        }
    }

    private static List<String> mounts() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/mounts"))) {
            return lines.map(line -> line.split(" ", -1)[1])
                    .filter(mount -> mount.contains(DIRECTORY))
                    .toList();
        } catch (IOException e) {
            throw new HarnessException("cannot read /proc/mounts", e);
        }
    }

    private static boolean ownerIsDead(String path) {
        Matcher matcher = OWNED.matcher(path);
        return matcher.find() && dead(Long.parseLong(matcher.group(1)));
    }

    private static boolean dead(long pid) {
        Optional<ProcessHandle> process = ProcessHandle.of(pid);
        return process.isEmpty() || !process.get().isAlive();
    }
}
