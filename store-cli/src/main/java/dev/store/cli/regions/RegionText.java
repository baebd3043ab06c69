package dev.store.cli.regions;

import dev.store.api.v1.CopyDifferences;
import dev.store.api.v1.CopyStatus;
import dev.store.api.v1.CopyingRegion;
import dev.store.api.v1.FailoverStatus;
import dev.store.api.v1.HomeProblem;
import dev.store.api.v1.RegionImport;
import dev.store.api.v1.RegionLink;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the status of regions and the differences of copies, for these commands, {@code store status} and {@code store doctor}. */
public final class RegionText {

    private static final int MAX_NAMED = 50;

    /** One part of an import. */
    public record Copy(RegionImport of, String part, CopyStatus status, String selection) {

        public String name() {
            return part + " of namespace " + of.getNamespace() + " from " + of.getRegion();
        }

        public String state() {
            return status.getState().name().substring("STATE_".length()).toLowerCase(Locale.ROOT);
        }

        public String age() {
            return status.hasAgeMs() ? roundedUp(status.getAgeMs()) : "-";
        }
    }

    private RegionText() {}

    static String roundedUp(long millis) {
        return Text.duration(Math.max(1_000, millis + 999));
    }

    public static List<Copy> copies(RegionStatusResponse status) {
        return copies(status.getImportsList());
    }

    static List<Copy> copies(List<RegionImport> imports) {
        List<Copy> copies = new ArrayList<>();
        for (RegionImport one : imports) {
            RegionSelection selection = one.getSelection();
            if (one.hasServices()) {
                copies.add(new Copy(one, "services", one.getServices(), String.join(",", selection.getServicesList())));
            }
            if (one.hasConfiguration()) {
                String groups = selection.getGroupsList().stream()
                        .map(group -> group + (selection.getSecretGroupsList().contains(group) ? "+secrets" : ""))
                        .collect(Collectors.joining(","));
                copies.add(new Copy(one, "configuration", one.getConfiguration(), groups));
            }
        }
        return copies;
    }

    static List<CopyStatus> parts(RegionImport one) {
        return Stream.of(one.getServices(), one.getConfiguration())
                .filter(copy -> copy.getState() != CopyStatus.State.STATE_UNSPECIFIED)
                .toList();
    }

    static boolean isWell(CopyStatus copy) {
        return copy.getState() == CopyStatus.State.STATE_FRESH || copy.getState() == CopyStatus.State.STATE_PAUSED;
    }

    /** Why each service fails over. */
    static List<String> reasons(RegionStatusResponse status) {
        return status.getFailoversList().stream()
                .filter(service -> !service.getActive().getReason().isEmpty()
                        && !service.getActive().getEvacuation())
                .map(service -> "namespace " + service.getNamespace() + ": " + service.getService() + ": "
                        + service.getActive().getReason())
                .toList();
    }

    /** What an operator should look at, apart from the states of the copies and the active failovers. */
    public static List<String> notes(RegionStatusResponse status) {
        List<String> notes = new ArrayList<>();
        for (Copy copy : copies(status)) {
            if (!copy.status.getError().isEmpty()) {
                notes.add(copy.name() + ": " + copy.status.getError());
            }
            copy.status
                    .getKeptList()
                    .forEach(kept -> notes.add(copy.name() + ": " + kept + "; it is kept until `store region resume "
                            + copy.of.getRegion() + " --accept`"));
        }
        for (CopyingRegion region : status.getCopyingRegionsList()) {
            copies(region.getImportsList()).stream()
                    .filter(copy -> !copy.status.getError().isEmpty())
                    .forEach(copy -> notes.add("region " + region.getRegion() + " reported of its " + copy.name() + ": "
                            + copy.status.getError()));
        }
        status.getHomeProblemsList().forEach(problem -> notes.add(problem.getText()));
        if (status.getEvacuated()) {
            notes.add("this region is evacuated"
                    + (status.getWithoutFailover() == 0
                            ? ""
                            : "; services that stay here for lack of a failover policy: " + status.getWithoutFailover()
                                    + " (" + String.join(", ", status.getWithoutFailoverNamesList()) + ")"));
        }
        for (FailoverStatus service : status.getFailoversList()) {
            String namespace = "namespace " + service.getNamespace() + ": ";
            service.getProblemsList().forEach(problem -> notes.add(namespace + problem));
            service.getUnservedSubsetsList()
                    .forEach(subset -> notes.add(namespace + "calls to subset " + subset + " of " + service.getService()
                            + " fail, because it has no healthy instance here or in "
                            + String.join(", ", service.getTargetsList())));
            if (service.getNotEvacuated()) {
                notes.add(namespace + service.getService()
                        + " is not evacuated, because no fresh region has healthy instances of it"
                        + (service.getActive().getEvacuation() ? " for every subset that gets calls" : ""));
            }
        }
        return notes;
    }

    /** Adds the fields of the status to an object. */
    public static Json write(Json json, RegionStatusResponse status) {
        json.field("region", status.getRegion())
                .field("evacuated", status.getEvacuated())
                .array("links");
        for (RegionLink link : status.getLinksList()) {
            json.object()
                    .field("region", link.getRegion())
                    .field("credential", link.getCredential())
                    .field("history", link.getHistory());
            strings(json, "endpoints", link.getEndpointsList()).endObject();
        }
        writeCopies(json.endArray(), status.getImportsList()).array("copying_regions");
        for (CopyingRegion region : status.getCopyingRegionsList()) {
            json.object().field("region", region.getRegion()).field("last_contact_ms", region.getLastContactMs());
            writeCopies(json, region.getImportsList()).endObject();
        }
        json.endArray().array("home_problems");
        for (HomeProblem problem : status.getHomeProblemsList()) {
            json.object()
                    .field("namespace", problem.getNamespace())
                    .field("group", problem.getGroup())
                    .field("text", problem.getText())
                    .endObject();
        }
        json.endArray().array("failovers");
        for (FailoverStatus service : status.getFailoversList()) {
            json.object()
                    .field("namespace", service.getNamespace())
                    .field("service", service.getService())
                    .field("active", service.getActive().getTarget())
                    .field("reason", service.getActive().getReason())
                    .field("not_evacuated", service.getNotEvacuated());
            strings(json, "unserved_subsets", service.getUnservedSubsetsList());
            strings(strings(json, "targets", service.getTargetsList()), "problems", service.getProblemsList())
                    .endObject();
        }
        return json.endArray();
    }

    private static Json writeCopies(Json json, List<RegionImport> imports) {
        json.array("copies");
        for (Copy copy : copies(imports)) {
            json.object()
                    .field("region", copy.of.getRegion())
                    .field("namespace", copy.of.getNamespace())
                    .field("part", copy.part)
                    .field("selection", copy.selection)
                    .field("state", copy.state())
                    .field("error", copy.status.getError());
            if (copy.status.hasAgeMs()) {
                json.field("age_ms", copy.status.getAgeMs());
            }
            strings(json, "kept", copy.status.getKeptList()).endObject();
        }
        return json.endArray();
    }

    static Json write(Json json, CopyDifferences differences) {
        json.field("services", differences.getServices())
                .field("instances", differences.getInstances())
                .field("emptied_services", differences.getEmptiedServices())
                .field("creations", differences.getCreations())
                .field("replacements", differences.getReplacements())
                .field("deletions", differences.getDeletions())
                .field("withheld", differences.getWithheld());
        return strings(
                strings(json, "replaced", differences.getReplacedList()), "deleted", differences.getDeletedList());
    }

    private static Json strings(Json json, String name, List<String> values) {
        json.array(name);
        values.forEach(json::element);
        return json.endArray();
    }

    static List<String> lines(CopyDifferences differences) {
        List<String> lines = new ArrayList<>();
        differences.getReplacedList().stream().limit(MAX_NAMED).forEach(name -> lines.add("replace " + name));
        differences.getDeletedList().stream().limit(MAX_NAMED).forEach(name -> lines.add("delete  " + name));
        lines.add(Text.count(differences.getServices(), "service", "services") + " with "
                + Text.count(differences.getInstances(), "instance", "instances") + "; entries: "
                + differences.getCreations()
                + " new, " + differences.getReplacements() + " replaced, " + differences.getDeletions() + " deleted");
        if (differences.getEmptiedServices() > 0) {
            lines.add("delete all copied instances of "
                    + Text.count(differences.getEmptiedServices(), "service", "services")
                    + ", whose callers can then no longer fail over to that region");
        }
        if (differences.getWithheld() > 0) {
            lines.add("not copied without --secrets: " + Text.count(differences.getWithheld(), "secret", "secrets"));
        }
        return lines;
    }
}
