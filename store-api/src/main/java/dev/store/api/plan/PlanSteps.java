package dev.store.api.plan;

import dev.store.api.Internal;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanItem.Action;
import dev.store.api.v1.ConfigSchemaChange;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Turns the items of a plan into requests for {@code Config.Apply}. */
@Internal
public final class PlanSteps {
    /** The most content of one request. It is below the limit on requests, to leave room for the other fields. */
    public static final int REQUEST_BYTES = 1_200_000;

    private PlanSteps() {}

    public static boolean isChange(ConfigPlanItem item) {
        return item.getAction() != Action.ACTION_IGNORE && item.getAction() != Action.ACTION_UNCHANGED;
    }

    /** Returns one request for each step, with only its changes set. */
    public static List<ConfigApplyRequest.Builder> requests(PlanSource source, List<ConfigPlanItem> items, int steps) {
        List<ConfigApplyRequest.Builder> requests =
                Stream.generate(ConfigApplyRequest::newBuilder).limit(steps).toList();
        items.stream().filter(PlanSteps::isChange).forEach(item -> {
            if (item.hasDetachStep()) {
                requests.get(item.getDetachStep()).addSchemas(schema(item));
            }
            add(requests.get(item.getStep()), source, item);
        });
        return requests;
    }

    private static void add(ConfigApplyRequest.Builder request, PlanSource source, ConfigPlanItem item) {
        String name = PlanSource.name(item.getKey());
        if (item.getSchema()) {
            request.addSchemas(schema(item)
                    .setSchema(source.schema(name))
                    .setExpectedRevision(item.hasDetachStep() ? 0 : item.getExpected()));
        } else if (item.getAction() == Action.ACTION_DELETE) {
            request.addDeletions(
                    ConfigDeletion.newBuilder().setKey(item.getKey()).setExpectedVersion(item.getExpected()));
        } else {
            request.addDrafts(item.getDraft().toBuilder()
                    .setContent(Objects.requireNonNull(source.draft(name)).getContent()));
        }
    }

    private static ConfigSchemaChange.Builder schema(ConfigPlanItem item) {
        return ConfigSchemaChange.newBuilder()
                .setGroup(item.getKey().getGroup())
                .setName(item.getKey().getName())
                .setExpectedRevision(item.getExpected());
    }
}
