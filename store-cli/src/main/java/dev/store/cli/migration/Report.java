package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.command.Context;
import dev.store.cli.migration.Tally.Finding;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the results of a migration to standard output, as text or JSON lines, and its progress to standard error. */
final class Report {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int SHOWN_BYTES = 300;
    private static final int SHOWN_EXAMPLES = 5;
    private static final Set<Finding> NEEDS_OPERATOR = Set.of(Finding.OMITTED, Finding.CHANGED, Finding.LOCAL);

    private final Context context;
    private final boolean json;
    private final String noun;
    private final String plural;
    private long lastProgressNanos;
    private boolean warnedOfDeferral;

    Report(Context context, boolean json, String noun, String plural) {
        this.context = context;
        this.json = json;
        this.noun = noun;
        this.plural = plural;
    }

    static String printable(ByteString text) {
        return text.size() > SHOWN_BYTES ? Text.line(text.substring(0, SHOWN_BYTES)) + "..." : Text.line(text);
    }

    /** Starts a step, and returns the receiver of its count. The total is 0 if it is unknown. */
    LongConsumer progress(String step, long total) {
        lastProgressNanos = System.nanoTime();
        return done -> {
            if (!json && System.nanoTime() - lastProgressNanos >= PROGRESS_NANOS) {
                lastProgressNanos = System.nanoTime();
                context.err().println(step + ": " + done + (total == 0 ? "" : " of " + Math.max(done, total)));
                context.err().flush();
            }
        };
    }

    void warn(String message) {
        context.err()
                .println(
                        json
                                ? new Json()
                                        .object()
                                        .field("warning", message)
                                        .endObject()
                                        .take()
                                : "store: " + message);
        context.err().flush();
    }

    void warnOfDeferral() {
        if (!warnedOfDeferral) {
            warn("the source is shrinking, so deletions wait for the final run; --allow-deletions follows them all");
            warnedOfDeferral = true;
        }
    }

    void comparison(String type, Tally tally, List<String> notes) throws IOException {
        comparison(type, tally, notes, " that can be copied");
    }

    /** Prints a plan that Store would refuse. */
    void refusedPlan(Tally tally, List<String> notes, RuntimeException refusal) throws IOException {
        comparison(
                "plan",
                tally,
                Stream.concat(notes.stream(), Stream.of("Refused: " + refusal.getMessage()))
                        .toList(),
                ", which Store would refuse");
    }

    private void comparison(String type, Tally tally, List<String> notes, String verdict) throws IOException {
        StringBuilder text = new StringBuilder("the source has " + size(tally) + verdict);
        text.append(findings(tally));
        text.append(ofCatalog(
                tally,
                catalog -> "\n  its catalog has " + catalogSize(catalog)
                        + findings(catalog).replace("\n", "\n  ")));
        notes.forEach(note -> text.append("\n  ").append(note));
        print(type, text.toString(), tally, notes);
    }

    /** Describes the catalog, unless there is nothing in it to copy or delete. */
    private static String ofCatalog(Tally tally, Function<Tally, String> description) {
        Tally catalog = tally.catalog;
        return catalog == null || catalog.entries + catalog.differences() + catalog.count(Finding.OMITTED) == 0
                ? ""
                : description.apply(catalog);
    }

    private static String catalogSize(Tally catalog) {
        return Text.count(catalog.entries, "node", "nodes, services and checks");
    }

    private static String findings(Tally tally) {
        StringBuilder text = new StringBuilder();
        for (Finding finding : Finding.values()) {
            if (tally.count(finding) > 0) {
                text.append("\n  ").append(tally.count(finding)).append(' ').append(finding.label);
                List<String> examples = tally.examples(finding);
                int shown = NEEDS_OPERATOR.contains(finding) ? examples.size() : SHOWN_EXAMPLES;
                examples.stream()
                        .limit(shown)
                        .forEach(key -> text.append("\n      ").append(key));
                text.append(tally.count(finding) > shown ? "\n      ..." : "");
            }
        }
        return text + (tally.withCatalog(Tally::differences) + tally.kept() == 0 ? "\n  no differences" : "");
    }

    void copied(Tally tally) throws IOException {
        print("copied", writes(tally), tally, List.of());
    }

    void following(Tally tally) throws IOException {
        print("following", writes(tally) + omissions(tally) + "; waiting for changes", tally, List.of());
    }

    void verified(Tally tally, List<String> unchecked) throws IOException {
        print(
                "verified",
                "the source and Store have the same " + size(tally)
                        + ofCatalog(tally, catalog -> " and " + catalogSize(catalog)) + omissions(tally)
                        + (unchecked.isEmpty() ? "" : "; not checked: " + String.join(", and ", unchecked)),
                tally,
                unchecked.stream().map(part -> "Not checked: " + part + ".").toList());
    }

    private static String omissions(Tally tally) {
        return Stream.of(
                        Finding.OMITTED,
                        Finding.LOST_LEASE,
                        Finding.EPHEMERAL,
                        Finding.LOCKED,
                        Finding.CHANGED,
                        Finding.LOCAL)
                .filter(finding -> tally.withCatalog(part -> part.count(finding)) > 0)
                .map(finding -> "; " + tally.withCatalog(part -> part.count(finding)) + " " + finding.label)
                .collect(Collectors.joining());
    }

    private static String writes(Tally tally) {
        return tally.count(Finding.MISSING) + " created, " + tally.count(Finding.DIFFERENT) + " updated, "
                + (tally.count(Finding.EXTRA) - tally.deferred) + " deleted"
                + (tally.deferred == 0 ? "" : ", " + tally.deferred + " left for the final run to delete")
                + ofCatalog(tally, catalog -> "; in the catalog " + writes(catalog));
    }

    private String size(Tally tally) {
        return Text.count(tally.entries, noun, plural) + " (" + Text.bytes(tally.bytes) + ")";
    }

    private void print(String type, String text, Tally tally, List<String> notes) throws IOException {
        try {
            context.println(json ? document(type, tally, notes) : type + ": " + text);
            context.out().flush();
        } catch (IOException e) {
            // Other commands succeed on a closed pipe, but here the exit code 0 means that the copy is verified.
            throw new IOException("cannot write to standard output; run the command again to resume", e);
        }
    }

    private static String document(String type, Tally tally, List<String> notes) {
        Json document = new Json().object().field("type", type);
        addCounts(document, tally);
        if (tally.catalog != null) {
            addCounts(document.object("catalog"), tally.catalog);
            document.endObject();
        }
        document.array("notes");
        notes.forEach(document::element);
        return document.endArray().endObject().take();
    }

    private static void addCounts(Json document, Tally tally) {
        document.field("entries", tally.entries).field("bytes", tally.bytes);
        for (Finding finding : Finding.values()) {
            document.object(finding.name().toLowerCase(Locale.ROOT))
                    .field("count", tally.count(finding))
                    .array("examples");
            tally.examples(finding).forEach(document::element);
            document.endArray().endObject();
        }
    }
}
