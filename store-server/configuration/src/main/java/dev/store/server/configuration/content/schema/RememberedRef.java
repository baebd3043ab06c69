package dev.store.server.configuration.content.schema;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import tools.jackson.databind.JsonNode;

/**
 * A reference whose verdicts a validation remembers. The branches of a recursive {@code oneOf} each evaluate the same child, so the
 * time would otherwise be exponential in the depth of the content.
 */
final class RememberedRef implements KeywordValidator {
    private final KeywordValidator original;

    RememberedRef(KeywordValidator original) {
        this.original = original;
    }

    @Override
    public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath path) {
        if (execution instanceof BoundedEvaluation evaluation) {
            evaluation.once(this, node, () -> original.validate(execution, node, root, path));
        } else {
            original.validate(execution, node, root, path);
        }
    }

    @Override
    public void preloadSchema() {
        original.preloadSchema();
    }

    @Override
    public String getKeyword() {
        return original.getKeyword();
    }

    @Override
    public SchemaLocation getSchemaLocation() {
        return original.getSchemaLocation();
    }
}
