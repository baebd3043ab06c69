package dev.store.server.mesh.policy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.store.api.v1.TrafficAuthorization;
import dev.store.api.v1.TrafficCallerRule;
import dev.store.api.v1.TrafficConsent;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficTargetTls;
import dev.store.api.v1.TrafficValueMatch;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps the field names that users write to protobuf fields. {@code pathPrefix}, {@code path-prefix} and
 * {@code path_prefix} are equivalent, and a list also accepts its singular name. The names come from the descriptors,
 * so new fields work automatically.
 */
final class PolicyFields {
    private static final Map<Descriptor, PolicyFields> KNOWN = new ConcurrentHashMap<>();

    /**
     * A field of a policy.
     *
     * @param name the documented name
     * @param descriptor the protobuf field that receives the value
     * @param within the nested message that contains the field, because users write the rules inline; null if the field
     *     belongs to the message itself
     */
    record Field(
            String name,
            FieldDescriptor descriptor,
            @Nullable FieldDescriptor within) {
        boolean isTime() {
            return descriptor.getName().endsWith("_ms");
        }

        boolean isSize() {
            return descriptor.getName().endsWith("_size");
        }

        /** Whether the value is a text of any length, with line breaks. The validator of its message limits it. */
        boolean isVerbatim() {
            return Set.of("body", "jwks", "jwks_ca").contains(descriptor.getName());
        }

        /** Whether the policy is less secure without the field, so that an empty value is most likely a mistake. */
        boolean isRestriction() {
            return descriptor.getContainingType().equals(TrafficCallerRule.getDescriptor())
                    || descriptor.getName().equals("jwt")
                    || (descriptor.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                            && Set.of(
                                            TrafficAuthorization.getDescriptor(),
                                            TrafficConsent.getDescriptor(),
                                            TrafficTargetTls.getDescriptor())
                                    .contains(descriptor.getMessageType()));
        }

        /** Whether the field narrows a route, and does not if it is empty. An empty {@code exact} is a real condition. */
        boolean isCondition() {
            return descriptor.getName().equals("matches")
                    || descriptor.getContainingType().equals(TrafficMatch.getDescriptor())
                    || (descriptor.getContainingType().equals(TrafficValueMatch.getDescriptor())
                            && !descriptor.hasPresence());
        }

        boolean isShare() {
            return descriptor.getName().endsWith("percent")
                    || descriptor.getName().equals("weight");
        }
    }

    private final Map<String, Field> names = new LinkedHashMap<>();
    private final Map<String, Field> byPlainName = new LinkedHashMap<>();

    private PolicyFields(Descriptor message) {
        for (FieldDescriptor field : message.getFields()) {
            boolean rules = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && field.getMessageType().equals(TrafficRules.getDescriptor());
            if (rules) {
                field.getMessageType().getFields().forEach(rule -> add(rule, field));
            } else {
                add(field, null);
            }
        }
        names.values().forEach(field -> {
            byPlainName.put(plain(field.name), field);
            if (field.isTime()) {
                byPlainName.put(plain(field.descriptor.getName()), field);
            }
        });
        names.values().stream().filter(field -> field.descriptor.isRepeated()).forEach(field -> {
            String plain = plain(field.name);
            byPlainName.putIfAbsent(plain.replaceFirst("(?<=match)es$|s$", ""), field);
        });
    }

    private void add(FieldDescriptor field, @Nullable FieldDescriptor within) {
        String name = field.getJsonName().replaceFirst("Ms$", "");
        names.put(name, new Field(name, field, within));
    }

    static PolicyFields of(Descriptor message) {
        return KNOWN.computeIfAbsent(message, PolicyFields::new);
    }

    /** The field for a name as a user wrote it; null if there is none. */
    @Nullable
    Field find(String written) {
        return byPlainName.get(plain(written));
    }

    /** The documented names of all fields. */
    Collection<String> names() {
        return names.keySet();
    }

    static String plain(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }
}
