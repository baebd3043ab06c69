package dev.store.cli.configuration;

import com.google.common.collect.Iterables;
import dev.store.api.plan.StageText;
import dev.store.api.v1.ConfigRegionRelease;
import dev.store.api.v1.ConfigRelease;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.util.List;
import java.util.Locale;

/** Describes staged releases. */
final class ReleaseText {
    static final Columns<ConfigRelease> COLUMNS = new Columns<ConfigRelease>()
            .field(ReleaseText::fields)
            .cell("ID", release -> String.valueOf(release.getId()))
            .cell("STATE", ReleaseText::state)
            .cell("WHEN", release -> Text.time(release.getStartedAtMs()))
            .cell("WHY", ConfigRelease::getComment)
            .cell(
                    "STATUS",
                    release -> String.join("; ", Iterables.concat(List.of(progress(release)), regions(release))))
            .flexible();

    private ReleaseText() {}

    private static String state(ConfigRelease release) {
        return release.getRolledBack() ? "rolled back" : state(release.getState());
    }

    static String state(ConfigRelease.State state) {
        return state == ConfigRelease.State.STATE_UNSPECIFIED
                ? "not received yet"
                : state.name().replace("STATE_", "").toLowerCase(Locale.ROOT);
    }

    /** What the release is doing in its own region. */
    static String progress(ConfigRelease release) {
        int stage = release.getStage();
        String at = stage == 0
                ? ""
                : "stage " + stage + " of " + release.getStages().getStagesCount() + " ("
                        + StageText.of(release.getStages().getStages(stage - 1)) + ")";
        String doing = switch (release.getState()) {
            case STATE_RUNNING -> at.isEmpty() ? "starting" : at;
            case STATE_ABORTING, STATE_ABORTED -> "aborted" + (at.isEmpty() ? "" : " in " + at);
            case STATE_PROMOTING -> "promoting";
            case STATE_RELEASED -> state(release);
            case STATE_PREPARING, STATE_UNSPECIFIED, UNRECOGNIZED ->
                "has " + release.getAppliedSteps() + " of " + release.getSteps() + " steps";
        };
        return Text.escapeControls(doing + (release.getStatus().isEmpty() ? "" : ": " + release.getStatus()));
    }

    /** One line for each region that copies the release. */
    static List<String> regions(ConfigRelease release) {
        return release.getRegionsList().stream().map(ReleaseText::region).toList();
    }

    static String region(ConfigRegionRelease region) {
        String state = switch (region.getState()) {
            case STATE_ABORTED -> "failed, and keeps the old versions";
            case STATE_PREPARING -> "cannot take it";
            case STATE_UNSPECIFIED, STATE_RUNNING, STATE_PROMOTING, STATE_RELEASED, STATE_ABORTING, UNRECOGNIZED ->
                state(region.getState());
        };
        return Text.escapeControls("region " + region.getRegion() + ": " + state
                + (region.getStatus().isEmpty() ? "" : ": " + region.getStatus()));
    }

    /** Writes a release into the current JSON object. */
    static Json fields(Json json, ConfigRelease release) {
        json.field("id", release.getId())
                .field("state", state(release))
                .field("stages", StageText.of(release.getStages()))
                .field("stage", release.getStage())
                .field("status", release.getStatus())
                .field("principal", release.getPrincipal())
                .field("author", release.getAuthor())
                .field("comment", release.getComment())
                .field("home", release.getHome())
                .field("started_at_ms", release.getStartedAtMs())
                .array("regions");
        release.getRegionsList()
                .forEach(region -> json.object()
                        .field("region", region.getRegion())
                        .field("state", state(region.getState()))
                        .field("status", region.getStatus())
                        .endObject());
        return json.endArray();
    }
}
