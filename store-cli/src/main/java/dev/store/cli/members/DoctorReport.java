package dev.store.cli.members;

import dev.store.cli.print.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The findings of {@code store doctor}. A check is ok only if it has none, so a check that was not made needs one too. */
final class DoctorReport {
    /** In rising order of severity. */
    enum Result {
        OK,
        SKIPPED,
        UNCHECKED,
        WARNING,
        CRITICAL;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Finding(DoctorCheck check, Result result, String message, String advice) {}

    private final List<DoctorCheck> skipped;
    /** Each finding with the members that it applies to. */
    private final Map<Finding, Set<String>> findings = new LinkedHashMap<>();

    private final Map<DoctorCheck, List<String>> evidence = new EnumMap<>(DoctorCheck.class);

    DoctorReport(List<DoctorCheck> skipped) {
        this.skipped = skipped;
    }

    /** Adds a finding about these members, or about the whole cluster if there are none. */
    void add(DoctorCheck check, Result result, String message, String advice, String... members) {
        if (!skipped.contains(check)) {
            findings.computeIfAbsent(new Finding(check, result, message, advice), first -> new TreeSet<>())
                    .addAll(List.of(members));
        }
    }

    void warn(DoctorCheck check, String message, String advice, String... members) {
        add(check, Result.WARNING, message, advice, members);
    }

    void unchecked(DoctorCheck check, String reason, String advice, String... members) {
        add(check, Result.UNCHECKED, "not checked: " + reason, advice, members);
    }

    /** Says what was checked, and when. It is not a finding. */
    void checked(DoctorCheck check, String text) {
        if (!skipped.contains(check)) {
            evidence.computeIfAbsent(check, first -> new ArrayList<>()).add(text);
        }
    }

    boolean passed() {
        return findings.isEmpty();
    }

    private Result result(DoctorCheck check) {
        return findings.keySet().stream()
                .filter(finding -> finding.check == check)
                .map(Finding::result)
                .max(Comparator.naturalOrder())
                .orElse(skipped.contains(check) ? Result.SKIPPED : Result.OK);
    }

    private void forEach(DoctorCheck check, BiConsumer<Finding, Set<String>> action) {
        findings.forEach((finding, members) -> {
            if (finding.check == check) {
                action.accept(finding, members);
            }
        });
    }

    /** A cluster without regions gets no line about them. */
    private List<DoctorCheck> shown() {
        return Stream.of(DoctorCheck.values())
                .filter(check ->
                        check != DoctorCheck.REGIONS || result(check) != Result.OK || evidence.containsKey(check))
                .toList();
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (DoctorCheck check : shown()) {
            lines.add(check.label() + ": " + result(check).label());
            forEach(check, (finding, members) -> {
                lines.add("  " + (members.isEmpty() ? "" : String.join(", ", members) + ": ") + finding.message);
                lines.add("    " + finding.advice);
            });
            evidence.getOrDefault(check, List.of()).forEach(text -> lines.add("  " + text));
        }
        return lines.stream().map(line -> line.replaceAll("\\p{Cc}", "?")).toList();
    }

    /** Writes the fields of the report, with each message passed through a filter. */
    Json write(Json json, UnaryOperator<String> filter) {
        json.field("passed", passed()).array("checks");
        for (DoctorCheck check : shown()) {
            json.object()
                    .field("name", check.label())
                    .field("result", result(check).label())
                    .array("findings");
            forEach(check, (finding, members) -> {
                json.object()
                        .field("result", finding.result.label())
                        .field("message", filter.apply(finding.message))
                        .field("advice", finding.advice)
                        .array("members");
                members.forEach(json::element);
                json.endArray().endObject();
            });
            json.endArray().array("checked");
            evidence.getOrDefault(check, List.of()).stream().map(filter).forEach(json::element);
            json.endArray().endObject();
        }
        return json.endArray();
    }
}
