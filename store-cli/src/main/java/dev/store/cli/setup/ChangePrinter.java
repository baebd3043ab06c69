package dev.store.cli.setup;

import dev.store.api.v1.SetupApplyRequest;
import dev.store.api.v1.SetupChange;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupPlanResponse;
import dev.store.cli.command.Context;
import dev.store.cli.configuration.ConfigText;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the changes of a plan, each with the lines of the file that it removes and adds. */
record ChangePrinter(Context context, SetupPlanResponse plan) {
    private static final int ID_BYTES = 6;

    /** What a change does. The constant names are the words of the output. */
    enum Action {
        create,
        update,
        delete;

        static Action of(SetupChange change) {
            return !change.hasBefore() ? create : change.hasAfter() ? update : delete;
        }
    }

    /** Identifies the changes, together with the state that they start from. */
    String id() {
        try {
            byte[] changes = SetupApplyRequest.newBuilder()
                    .addAllChanges(plan.getChangesList())
                    .build()
                    .toByteArray();
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(changes), 0, ID_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    String summary() {
        String counts = Stream.of(Action.values())
                .map(action -> plan.getChangesList().stream()
                                .filter(change -> Action.of(change) == action)
                                .count() + " to " + action)
                .collect(Collectors.joining(", "));
        return (plan.getChangesCount() == 0 ? "nothing to change" : "plan " + id() + ": " + counts) + ", "
                + plan.getUnchanged() + " unchanged";
    }

    void print(Function<Action, String> word) throws IOException {
        for (SetupChange change : plan.getChangesList()) {
            SetupItem item = item(change);
            Section section = Section.of(item);
            context.println(
                    word.apply(Action.of(change)) + " " + section.noun + " " + String.join("/", section.path(item)));
            ConfigText.printDiff(context, diff(change));
        }
    }

    /** Writes the changes into the current JSON object. */
    Json fields(Json json) {
        json.array("changes");
        for (SetupChange change : plan.getChangesList()) {
            SetupItem item = item(change);
            json.object()
                    .field("action", Action.of(change).name())
                    .field("section", Section.of(item).name())
                    .field("namespace", item.getNamespace())
                    .field("name", item.getName())
                    .field("diff", diff(change))
                    .endObject();
        }
        return json.endArray().field("unchanged", plan.getUnchanged());
    }

    private static SetupItem item(SetupChange change) {
        return change.hasAfter() ? change.getAfter() : change.getBefore();
    }

    private static String diff(SetupChange change) {
        List<String> before = change.hasBefore() ? lines(change.getBefore()) : List.of();
        List<String> after = change.hasAfter() ? lines(change.getAfter()) : List.of();
        return Stream.concat(
                        before.stream().filter(line -> !after.contains(line)).map(line -> "-  " + line + "\n"),
                        after.stream().filter(line -> !before.contains(line)).map(line -> "+  " + line + "\n"))
                .collect(Collectors.joining());
    }

    private static List<String> lines(SetupItem item) {
        return YamlText.members(Section.of(item).write(item));
    }
}
