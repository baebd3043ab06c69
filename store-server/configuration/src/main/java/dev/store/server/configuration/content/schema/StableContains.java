package dev.store.server.configuration.content.schema;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.path.NodePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The keyword {@code contains}, as one of the {@link StableKeywords}. It applies {@code minContains} and
 * {@code maxContains} in drafts 6 and 7 too, which do not define them.
 */
final class StableContains extends StableKeywords.Validator {
    private final @Nullable Schema wanted;
    private final int least;
    private final int most;
    private final boolean definesBounds;

    StableContains(StableKeywords.Use use) {
        super(use);
        wanted = schemaNode.isObject() || schemaNode.isBoolean()
                ? schemaContext.newSchema(schemaLocation, schemaNode, parentSchema)
                : null;
        least = StableKeywords.count(use.sibling("minContains"), 1);
        most = StableKeywords.count(use.sibling("maxContains"), Integer.MAX_VALUE);
        definesBounds = schemaContext.getDialect().getSpecificationVersion().getOrder()
                >= SpecificationVersion.DRAFT_2019_09.getOrder();
    }

    @Override
    public void preloadSchema() {
        if (wanted != null) {
            wanted.initializeValidators();
        }
    }

    @Override
    public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath path) {
        if (wanted == null || !node.isArray()) {
            return;
        }
        List<Integer> matches = matches(wanted, execution, node, root, path);
        if (matches.size() < least) {
            report(
                    execution,
                    path,
                    definesBounds ? "contains.min" : "contains",
                    String.valueOf(least),
                    schemaNode.toString());
        }
        if (matches.size() > most) {
            report(
                    execution,
                    path,
                    definesBounds ? "contains.max" : "contains",
                    String.valueOf(most),
                    schemaNode.toString());
        }
        if (hasUnevaluatedItemsInEvaluationPath(execution)) {
            execution
                    .getAnnotations()
                    .put(new Annotation(
                            getKeyword(),
                            path,
                            schemaLocation,
                            execution.getEvaluationPath(),
                            matches.size() == node.size() ? true : matches));
        }
    }

    private static List<Integer> matches(
            Schema wanted, ExecutionContext execution, JsonNode array, JsonNode root, NodePath path) {
        List<Integer> matches = new ArrayList<>();
        List<Error> enclosing = execution.getErrors();
        List<Error> errors = new ArrayList<>();
        execution.setErrors(errors);
        try {
            for (int i = 0; i < array.size(); i++) {
                wanted.validate(execution, array.get(i), root, path.append(i));
                if (errors.isEmpty()) {
                    matches.add(i);
                }
                errors.clear();
            }
        } finally {
            execution.setErrors(enclosing);
        }
        return matches;
    }
}
