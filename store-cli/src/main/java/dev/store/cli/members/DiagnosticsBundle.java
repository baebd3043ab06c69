package dev.store.cli.members;

import dev.store.api.v1.DiagnoseResponse;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The file of {@code store doctor --bundle}. It is one JSON document, so that an operator can read it before sharing it. */
final class DiagnosticsBundle {
    /**
     * The point from which a message may quote a credential or stored content: a URL, the reason why an entry would be refused or cannot be resolved, or
     * the location of a key. The rest is dropped, because an error often repeats parts of what it is about.
     */
    private static final Pattern QUOTATION = Pattern.compile(
            "(://|would be refused now: |cannot be resolved: |cannot be loaded from |cannot serve secret entries: ).*",
            Pattern.DOTALL);

    private DiagnosticsBundle() {}

    /** Fails early if the file cannot be created. */
    static void requireNew(Path file) {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new LocalFailure(
                    "FILE_EXISTS", "--bundle: " + file + " already exists", "Choose another name.", ExitCode.CONFLICT);
        }
        Path directory = file.toAbsolutePath().resolveSibling("");
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new LocalFailure(
                    "LOCAL_FAILURE",
                    "--bundle: " + directory + " is not a writable directory",
                    "Choose another directory.",
                    ExitCode.FAILED);
        }
    }

    static void write(Path file, ClusterProbe cluster, DoctorReport report) throws IOException {
        Json json = new Json().object().field("created_at", Text.time(System.currentTimeMillis()));
        report.write(json, DiagnosticsBundle::redact).array("members");
        cluster.probes().forEach(probe -> member(json, probe));
        Files.writeString(file, json.endArray().endObject().take() + "\n", StandardOpenOption.CREATE_NEW);
    }

    private static void member(Json json, MemberProbe probe) {
        json.object().field("name", probe.name());
        if (probe.responded()) {
            List<String> notes = probe.status().getProblemsList().stream()
                    .map(DiagnosticsBundle::redact)
                    .toList();
            StatusCommand.fields(
                    json.object("status"),
                    probe.status().toBuilder()
                            .clearProblems()
                            .addAllProblems(notes)
                            .build());
            json.endObject();
        }
        if (probe.error() == null) {
            details(json, probe.details());
        } else {
            json.field("error", redact(probe.errorText()));
        }
        json.endObject();
    }

    private static void details(Json json, DiagnoseResponse details) {
        json.field("now_ms", details.getNowMs())
                .field("platform", details.getPlatform())
                .field("max_heap_bytes", details.getMaxHeapBytes())
                .field("machine_memory_bytes", details.getMachineMemoryBytes())
                .object("settings");
        // The member has redacted them.
        new TreeMap<>(details.getSettingsMap()).forEach(json::field);
        json.endObject().object("syncs_up_to_ms");
        for (int i = 0; i < details.getSyncCountsCount(); i++) {
            json.field(
                    i == details.getSyncCountsCount() - 1 ? "+Inf" : Long.toString(1L << i), details.getSyncCounts(i));
        }
        json.endObject().array("threads");
        details.getThreadsList().forEach(thread -> json.element(redact(thread)));
        json.endArray();
    }

    private static String redact(String message) {
        return QUOTATION.matcher(message).replaceFirst("$1(removed)");
    }
}
