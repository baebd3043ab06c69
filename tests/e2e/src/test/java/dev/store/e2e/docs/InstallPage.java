package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.e2e.docs.Machine.Job;
import dev.store.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the code blocks of docs/operations/install.md, and of the pages that add the daily snapshots and the removal.
 * The comment above a block names the test that runs it, and where.
 */
final class InstallPage {
    static final String BUILD = "GitInstallIT runs it on the workstation";
    static final String WORKSTATION = "InstallIT runs it on the workstation";
    static final String SERVERS = "InstallIT runs it on each server";
    static final String CHECK = "InstallIT runs it as the final check";
    static final String REMOVAL = "InstallIT runs it to remove Store";

    /** Settings for short-lived nodes. With -Xshare, the launcher skips the class archive, which would take longer than a test. */
    static final String QUICK_START =
            "STORE_SERVER_JVM_OPTS='-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xshare:auto'"
                    + " STORE_JIT=throughput STORE_NODE_WARM_UP=false";

    private InstallPage() {}

    static List<Snippet> blocks() {
        return Stream.of("docs/operations/install.md", "docs/reference/packages.md", "docs/operations/packages.md")
                .flatMap(page -> Snippet.of(page).stream())
                .toList();
    }

    static String marker(Snippet block) {
        return block.notRun().orElse("");
    }

    static Snippet first(String marker) {
        return blocks().stream()
                .filter(block -> marker(block).equals(marker))
                .findFirst()
                .orElseThrow();
    }

    static String text(Snippet block) {
        return String.join("\n", block.lines());
    }

    /** Puts the tarball of this build where the page expects it, in place of building it again. */
    static void copyPackagesTo(Machine workstation) throws IOException {
        Path tarball = Distribution.find().tarball();
        Path directory = Files.createDirectory(workstation.home().resolve("store-admin"));
        for (Path file : List.of(tarball, tarball.resolveSibling("SHA256SUMS"))) {
            Files.copy(file, directory.resolve(file.getFileName()));
        }
    }

    /** Runs the page's put, get and watch, and checks that the watch sees the second put. */
    static void putGetAndWatch(Machine workstation) throws IOException, InterruptedException {
        List<Job> watches = new ArrayList<>();
        for (TypedCommand command : TypedCommand.of(first(CHECK))) {
            if (command.isInAnotherTerminal()) {
                Job watch = workstation.start("exec " + command.text(), Map.of());
                watch.awaitOutput("hello");
                watches.add(watch);
            } else {
                assertThat(workstation.run(command.text())).as(command.text()).matches(command.output());
            }
        }
        assertThat(watches).hasSize(1);
        watches.get(0).awaitOutput("goodbye");
        watches.get(0).process().destroy();
    }
}
