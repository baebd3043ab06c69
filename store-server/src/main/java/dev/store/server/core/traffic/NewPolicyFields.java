package dev.store.server.core.traffic;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficTarget;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds the fields of a traffic policy that members below {@code FeatureLevel.PROXY_POLICIES} do not know. Such a member ignores the
 * whole policy, even if the field is empty, so the document is searched as it was written.
 */
final class NewPolicyFields {
    /** The highest field number that those members know, for each message that has grown since. */
    private static final Map<Descriptor, Integer> KNOWN = Map.of(
            TrafficPolicy.getDescriptor(), TrafficPolicy.TLS_FIELD_NUMBER,
            TrafficRoute.getDescriptor(), TrafficRoute.RULES_FIELD_NUMBER,
            TrafficRules.getDescriptor(), TrafficRules.FAULT_FIELD_NUMBER,
            TrafficTarget.getDescriptor(), TrafficTarget.WEIGHT_FIELD_NUMBER);

    private NewPolicyFields() {}

    /** The name of the first such field in a valid policy. */
    static Optional<String> firstIn(@Nullable JsonNode policy) {
        return policy == null
                ? Optional.empty()
                : in(policy, TrafficPolicy.getDescriptor()).findFirst();
    }

    private static Stream<String> in(JsonNode tree, Descriptor message) {
        if (tree.isArray()) {
            return StreamSupport.stream(tree.spliterator(), false).flatMap(item -> in(item, message));
        }
        return tree.properties().stream().flatMap(entry -> {
            PolicyFields.Field field = PolicyFields.of(message).find(entry.getKey());
            if (field == null) {
                return Stream.empty();
            }
            FieldDescriptor descriptor = field.descriptor();
            if (descriptor.getNumber() > KNOWN.getOrDefault(descriptor.getContainingType(), Integer.MAX_VALUE)) {
                return Stream.of(field.name());
            }
            boolean hasGrown = descriptor.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && KNOWN.containsKey(descriptor.getMessageType());
            return hasGrown ? in(entry.getValue(), descriptor.getMessageType()) : Stream.empty();
        });
    }
}
