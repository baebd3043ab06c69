package dev.store.server.configuration.content.schema;

import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.annotation.Annotations;
import com.networknt.schema.path.NodePath;
import dev.store.api.internal.WorkBudget;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The annotations that tell {@code unevaluatedProperties} and {@code unevaluatedItems} what other keywords have
 * evaluated. Those two read only the annotations of their own value, so the annotations of completed values are dropped.
 */
final class BoundedAnnotations extends Annotations {

    private static final long ANNOTATION_BYTES = 256;
    private static final long ELEMENT_BYTES = 48;

    /** The annotated values that enclose the current one, innermost first. */
    private final ArrayDeque<Scope> scopes = new ArrayDeque<>();

    private long bytes;

    /**
     * An annotated value of the content.
     *
     * @param shared the distinct sets of names or indexes, because many branches evaluate the same ones
     */
    private record Scope(NodePath location, long bytesBefore, Map<Object, Object> shared) {}

    @Override
    public void put(Annotation annotation) {
        long held = bytes;
        NodePath location = annotation.getInstanceLocation();
        while (!scopes.isEmpty() && !location.startsWith(scopes.getFirst().location())) {
            Scope completed = scopes.pop();
            asMap().remove(completed.location());
            bytes = completed.bytesBefore();
        }
        if (scopes.isEmpty() || !scopes.getFirst().location().equals(location)) {
            scopes.push(new Scope(location, bytes, new HashMap<>()));
        }
        Object value = annotation.getValue();
        if (value instanceof Collection<?> elements) {
            Object known = scopes.getFirst().shared().putIfAbsent(value, value);
            if (known == null) {
                bytes += ELEMENT_BYTES * elements.size();
            } else {
                value = known;
            }
        }
        bytes += ANNOTATION_BYTES;
        WorkBudget.hold(bytes - held);
        super.put(new Annotation(
                annotation.getKeyword(),
                location,
                annotation.getSchemaLocation(),
                annotation.getEvaluationPath(),
                value));
    }
}
