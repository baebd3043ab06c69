package dev.store.api.plan;

import dev.store.api.Internal;
import dev.store.api.v1.ConfigStage;
import dev.store.api.v1.ConfigStages;
import java.util.stream.Collectors;

/** Describes the stages of a release, for the command line and for an approver. */
@Internal
public final class StageText {
    private StageText() {}

    /** For example "1 instance, 10 %, all; 60 s each". */
    public static String of(ConfigStages stages) {
        long soak = stages.getSoakMs();
        return stages.getStagesCount() == 0
                ? "all at once"
                : stages.getStagesList().stream().map(StageText::of).collect(Collectors.joining(", ")) + "; "
                        + (soak % 1_000 == 0 ? soak / 1_000 + " s" : soak + " ms") + " each"
                        + (stages.getGated() ? ", and a gate command" : "");
    }

    public static String of(ConfigStage stage) {
        if (stage.hasPercent()) {
            return stage.getPercent() == 100 ? "all" : stage.getPercent() + " %";
        }
        return stage.getInstances() + (stage.getInstances() == 1 ? " instance" : " instances");
    }
}
