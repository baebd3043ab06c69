package dev.store.server.configuration.release.plan;

import static dev.store.server.testing.ConfigMessages.typed;

import com.google.protobuf.ByteString;
import dev.store.api.plan.PlanSource;
import dev.store.api.plan.PlanSteps;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigPlanItem;
import dev.store.api.v1.ConfigPlanRequest;
import dev.store.api.v1.ConfigPlanResponse;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigSource;
import dev.store.api.v1.ConfigType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Plans a source and applies the plan, as a client does. */
public final class PlanCalls {
    private PlanCalls() {}

    /** A plan with its last page, which has the summary. */
    public record Planned(ConfigPlanResponse summary, List<ConfigPlanItem> items, List<ConfigApplyRequest> steps) {}

    /** A source of YAML entries. A name that starts with "schema " is that of a schema. */
    public static ConfigSource.Builder source(Map<String, String> contents) {
        ConfigSource.Builder source = ConfigSource.newBuilder();
        new TreeMap<>(contents).forEach((name, content) -> {
            if (name.startsWith("schema ")) {
                String[] target = name.substring("schema ".length()).split("/", -1);
                source.addSchemas(ConfigSchema.newBuilder()
                        .setGroup(target[0])
                        .setName(target[1])
                        .setSchema(ByteString.copyFromUtf8(content)));
            } else {
                source.addDrafts(typed(name, ConfigType.CONFIG_TYPE_YAML, content));
            }
        });
        return source;
    }

    public static ConfigPlanRequest.Builder pruning(String namespace, ConfigSource.Builder source) {
        return ConfigPlanRequest.newBuilder()
                .setNamespace(namespace)
                .setUploadId(UUID.randomUUID().toString())
                .setPrune(true)
                .setSource(source);
    }

    public static Planned plan(ConfigGrpc.ConfigBlockingStub config, ConfigPlanRequest.Builder request) {
        List<ConfigPlanItem> items = new ArrayList<>();
        ConfigPlanResponse page;
        do {
            page = config.plan(request.setOffset(items.size()).build());
            items.addAll(page.getItemsList());
            if (page.getMore()) {
                request.setPlanId(page.getPlanId());
            }
        } while (page.getPending() || page.getMore());
        PlanSource source = new PlanSource(request.getSource(), request.getPrune());
        List<ConfigApplyRequest> steps = page.getStepsCount() == 0
                ? List.of()
                : PlanSteps.requests(source, items, page.getStepsCount()).stream()
                        .map(step -> step.setNamespace(request.getNamespace())
                                .setForce(request.getForce())
                                .setAllowUnresolved(request.getAllowUnresolved())
                                .build())
                        .toList();
        return new Planned(page, items, steps);
    }

    public static Planned apply(ConfigGrpc.ConfigBlockingStub config, ConfigPlanRequest.Builder request) {
        Planned plan = plan(config, request);
        plan.steps.forEach(config::apply);
        return plan;
    }
}
