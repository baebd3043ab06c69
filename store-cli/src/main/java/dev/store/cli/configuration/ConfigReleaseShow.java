package dev.store.cli.configuration;

import dev.store.api.plan.StageText;
import dev.store.api.v1.ConfigHealth;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigReleaseChange;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Origin;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code store config release show} command: show the progress, the instances and the changes of a staged release. */
@Command(name = "show", header = "Show the progress, the instances and the changes of a staged release.")
final class ConfigReleaseShow extends ConfigReleaseCommand {
    ConfigReleaseShow(Context context) {
        super(context);
    }

    @Override
    int run(ReleaseClient releases, ConfigRelease release) throws IOException {
        List<ConfigReleaseChange> changes = releases.changes(release);
        if (json()) {
            Json json = ReleaseText.fields(new Json().object(), release).array("instances");
            release.getInstancesList().forEach(instance -> json.element(instance.getId()));
            json.endArray().array("changes");
            changes.forEach(change -> ConfigText.key(json.object(), change.getKey())
                    .field("schema", change.hasSchema())
                    .field("deletion", deletes(change))
                    .field("version", change.getVersion())
                    .field("previous_version", change.getPreviousVersion())
                    .endObject());
            context.println(json.endArray().endObject().take());
            return ExitCode.OK;
        }
        List<String> lines =
                new ArrayList<>(List.of("release " + release.getId() + ": " + ReleaseText.progress(release)));
        lines.addAll(ReleaseText.regions(release));
        lines.add("started " + Text.time(release.getStartedAtMs())
                + (release.getHome().isEmpty()
                        ? " by " + Origin.of(release.getPrincipal(), "", "").principal()
                        : " as a copy from region " + release.getHome())
                + (release.getComment().isEmpty() ? "" : ": " + release.getComment()));
        lines.add("stages: " + StageText.of(release.getStages()));
        release.getInstancesList()
                .forEach(instance -> lines.add("instance " + instance.getId()
                        + (instance.getHealth() == ConfigHealth.CONFIG_HEALTH_UNSPECIFIED
                                ? " (not registered, so its health is unknown)"
                                : "")));
        changes.forEach(change -> lines.add((deletes(change) ? "deletes " : "changes ")
                + (change.hasSchema() ? "the schema of " : "")
                + ConfigText.name(change.getKey())
                + (change.hasSchema()
                        ? ""
                        : ", version " + change.getPreviousVersion() + " to " + change.getVersion())));
        for (String line : lines) {
            context.println(Text.escapeControls(line));
        }
        return ExitCode.OK;
    }

    private static boolean deletes(ConfigReleaseChange change) {
        return change.hasSchema() ? change.getSchema().isEmpty() : change.getDeletion();
    }
}
