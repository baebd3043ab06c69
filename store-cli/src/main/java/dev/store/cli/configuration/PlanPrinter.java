package dev.store.cli.configuration;

import dev.store.api.plan.PlanSource;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanItem.Action;
import dev.store.cli.command.Context;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints a plan as text or JSON. It never prints the content of an entry that is a secret on either side. */
record PlanPrinter(Context context, ConfigSet source, ChangePlan plan) {
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");
    private static final Pattern DIFF_HEADER = Pattern.compile("^--- .*\n\\+\\+\\+ .*\n");

    /** Prints the changes, each after the word that the command uses for its action. */
    void print(Function<Action, String> word) throws IOException {
        for (ConfigPlanItem item : plan.changes().toList()) {
            boolean moved = !file(item).isEmpty() && !file(item).equals(name(item));
            line(word.apply(item.getAction()) + " " + name(item) + (moved ? " from " + file(item) : ""));
            for (String detail : item.getDetailsList()) {
                line("  " + detail);
            }
            ConfigText.printDiff(context, diff(item));
        }
        for (ConfigPlanItem item : plan.ignored()) {
            line("ignored " + name(item) + ": " + item.getReason());
        }
    }

    /** Names every skipped file on standard error. */
    static void printSkipped(Context context, Map<String, String> skipped) {
        skipped.forEach((path, reason) ->
                context.err().println(("store: skipped " + path + ": " + reason).replaceAll("\\p{Cc}", "?")));
    }

    void line(String text) throws IOException {
        context.println(CONTROL.matcher(text).replaceAll("?"));
    }

    /** Writes the changes into the current JSON object. */
    Json fields(Json json) {
        json.array("entries");
        plan.changes().filter(item -> !item.getSchema()).forEach(item -> {
            ConfigText.key(json.object(), item.getKey())
                    .field("action", verb(item.getAction()))
                    .field("previous_version", item.getExpected())
                    .field("secret", item.getDraft().getSecret())
                    .field("file", file(item))
                    .field("diff", diff(item))
                    .array("details");
            item.getDetailsList().forEach(json::element);
            json.endArray().endObject();
        });
        json.endArray().array("schemas");
        plan.changes()
                .filter(ConfigPlanItem::getSchema)
                .forEach(item -> ConfigText.key(json.object(), item.getKey())
                        .field("action", verb(item.getAction()))
                        .field("diff", item.getDiff())
                        .endObject());
        json.endArray().object("ignored");
        plan.ignored().forEach(item -> json.field(name(item), item.getReason()));
        return json.endObject().field("unchanged", plan.unchanged());
    }

    static String verb(Action action) {
        return action.name().substring("ACTION_".length()).toLowerCase(Locale.ROOT);
    }

    static String name(ConfigPlanItem item) {
        return (item.getSchema() ? "schema " : "") + PlanSource.name(item.getKey());
    }

    private String file(ConfigPlanItem item) {
        ConfigSet.Entry entry = source.entries.get(name(item));
        return entry == null ? "" : entry.file();
    }

    /** The cluster does not send the content of a new entry back. */
    private String diff(ConfigPlanItem item) {
        ConfigSet.Entry entry = source.entries.get(name(item));
        if (entry == null
                || item.getAction() != Action.ACTION_CREATE
                || item.getDraft().getSecret()) {
            return item.getSchema()
                    ? item.getDiff()
                    : DIFF_HEADER.matcher(item.getDiff()).replaceFirst("");
        }
        return entry.draft()
                .getContent()
                .toStringUtf8()
                .lines()
                .map(line -> "+" + line + "\n")
                .collect(Collectors.joining());
    }
}
