package dev.store.server.events;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes how a message of settings has changed, such as "balancing: weighted; failover: unset". */
final class FieldChanges {
    private FieldChanges() {}

    static String of(Message before, Message after) {
        Map<FieldDescriptor, Object> old = before.getAllFields();
        Map<FieldDescriptor, Object> now = after.getAllFields();
        return after.getDescriptorForType().getFields().stream()
                .filter(field -> !Objects.equals(old.get(field), now.get(field)))
                .map(field -> field.getName() + ": " + text(now.get(field)))
                .collect(Collectors.joining("; "));
    }

    private static String text(@Nullable Object value) {
        return switch (value) {
            case null -> "unset";
            case List<?> items -> items.stream().map(FieldChanges::text).collect(Collectors.joining(", "));
            case Message nested -> "{" + of(nested.getDefaultInstanceForType(), nested) + "}";
            case EnumValueDescriptor constant -> EventSummary.words(constant);
            default -> value.toString();
        };
    }
}
