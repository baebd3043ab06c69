package dev.store.server.mesh.xds;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import dev.store.server.mesh.xds.v3.HttpConnectionManager;
import io.envoyproxy.pgv.validate.Validate;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks a message against the validation rules that Envoy's API declares for each field. Envoy rejects a resource that
 * violates one. Unknown fields count as violations too.
 */
public final class EnvoyRules {
    /** The API library is older than these fields. The proxy tests check them with the real Envoy. */
    private static final Map<String, Set<Integer>> NEWER_FIELDS =
            Map.of("HttpConnectionManager", Set.of(HttpConnectionManager.STREAM_FLUSH_TIMEOUT_FIELD_NUMBER));

    private final List<String> violations = new ArrayList<>();

    private EnvoyRules() {}

    /** The violations in a message of Envoy's API, each with its field path. */
    static List<String> violations(Message message) {
        EnvoyRules rules = new EnvoyRules();
        rules.check(message.getDescriptorForType().getName(), message);
        return rules.violations;
    }

    /** The violations in a resource that Store has built. */
    public static List<String> violations(Any resource) {
        return violations(theirs(resource));
    }

    private static Message theirs(Any any) {
        String type = any.getTypeUrl().substring(any.getTypeUrl().indexOf('/') + 1);
        String name = type.startsWith("google.protobuf.")
                ? type.replace("google.protobuf.", "com.google.protobuf.")
                : "io.envoyproxy." + type;
        try {
            return (Message)
                    Class.forName(name).getMethod("parseFrom", ByteString.class).invoke(null, any.getValue());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Envoy has no " + type, e instanceof InvocationTargetException ? e.getCause() : e);
        }
    }

    private void check(String path, Message message) {
        if (!NEWER_FIELDS
                .getOrDefault(message.getDescriptorForType().getName(), Set.of())
                .containsAll(message.getUnknownFields().asMap().keySet())) {
            violations.add(path + ": unknown fields "
                    + message.getUnknownFields().asMap().keySet());
        }
        if (message instanceof Any any) {
            if (!any.getTypeUrl().isEmpty()) {
                check(path + "[" + any.getTypeUrl().replaceAll(".*\\.", "") + "]", theirs(any));
            }
            return;
        }
        Descriptor type = message.getDescriptorForType();
        for (OneofDescriptor choice : type.getRealOneofs()) {
            if (choice.getOptions().getExtension(Validate.required) && !message.hasOneof(choice)) {
                violations.add(path + "." + choice.getName() + ": one of its fields is required");
            }
        }
        for (FieldDescriptor field : type.getFields()) {
            check(path + "." + field.getName(), message, field);
        }
    }

    private void check(String path, Message message, FieldDescriptor field) {
        Validate.FieldRules rules = field.getOptions().getExtension(Validate.rules);
        Object value = message.getField(field);
        if (field.isRepeated()) {
            List<?> items = (List<?>) value;
            if (field.isMapField()) {
                check(path, items.size(), rules.getMap());
            } else {
                check(path, items, rules.getRepeated());
            }
            for (Object item : items) {
                if (!field.isMapField()) {
                    value(path + "[]", item, rules.getRepeated().getItems());
                }
                if (item instanceof Message nested) {
                    check(path + "[]", nested);
                }
            }
            return;
        }
        boolean there = !field.hasPresence() || message.hasField(field);
        if (!there) {
            boolean required = rules.getMessage().getRequired()
                    || rules.getAny().getRequired()
                    || rules.getDuration().getRequired();
            // In a oneof, "required" applies only to the field that is set.
            if (required && field.getRealContainingOneof() == null) {
                violations.add(path + ": required");
            }
            return;
        }
        value(path, value, rules);
        if (value instanceof Message nested) {
            check(path, nested);
        }
    }

    private void check(String path, int pairs, Validate.MapRules rules) {
        if (pairs < rules.getMinPairs()) {
            violations.add(path + ": at least " + rules.getMinPairs() + " entries");
        }
    }

    private void check(String path, List<?> items, Validate.RepeatedRules rules) {
        if (items.size() < rules.getMinItems() || (rules.hasMaxItems() && items.size() > rules.getMaxItems())) {
            violations.add(path + ": " + items.size() + " items, and the rule is " + rules);
        }
        if (rules.getUnique() && new HashSet<>(items).size() < items.size()) {
            violations.add(path + ": duplicate items");
        }
    }

    private void value(String path, Object value, Validate.FieldRules rules) {
        for (Map.Entry<FieldDescriptor, Object> of : rules.getAllFields().entrySet()) {
            String kind = of.getKey().getName();
            if (kind.equals("message") || kind.equals("repeated") || kind.equals("map")) {
                continue;
            }
            Object plain = plain(value);
            for (Map.Entry<FieldDescriptor, Object> rule :
                    ((Message) of.getValue()).getAllFields().entrySet()) {
                if (!holds(plain, rule.getKey().getName(), rule.getValue(), (Message) of.getValue())) {
                    violations.add(path + ": " + plain + ", and the rule is "
                            + rule.getKey().getName() + " " + rule.getValue());
                }
            }
        }
    }

    /** Unwraps a wrapper message, and converts numbers to a comparable type. */
    private static Object plain(Object value) {
        if (value instanceof Duration duration) {
            return (double) Durations.toNanos(duration);
        }
        if (value instanceof Message wrapper
                && wrapper.getDescriptorForType().getFile().getName().equals("google/protobuf/wrappers.proto")) {
            return plain(wrapper.getField(wrapper.getDescriptorForType().findFieldByNumber(1)));
        }
        if (value instanceof Integer number) {
            // Envoy's 32-bit numbers are all unsigned or small.
            return (double) Integer.toUnsignedLong(number);
        }
        return value instanceof Number number ? (Object) number.doubleValue() : value;
    }

    private static boolean holds(Object value, String rule, Object bound, Message rules) {
        Object limit = plain(bound);
        return switch (rule) {
            case "lt" -> (double) value < (double) limit;
            case "lte" -> (double) value <= (double) limit;
            case "gt" -> (double) value > (double) limit;
            case "gte" -> (double) value >= (double) limit;
            case "const" -> value.equals(limit);
            case "in" -> ((List<?>) bound).stream().anyMatch(one -> plain(one).equals(number(value)));
            case "not_in" ->
                ((List<?>) bound).stream().noneMatch(one -> plain(one).equals(number(value)));
            case "min_len" -> length(value) >= (double) limit;
            case "max_len" -> length(value) <= (double) limit;
            case "min_bytes" -> value.toString().length() >= (double) limit;
            case "max_bytes" -> value.toString().length() <= (double) limit;
            case "prefix" -> value.toString().startsWith(bound.toString());
            case "suffix" -> value.toString().endsWith(bound.toString());
            case "pattern" ->
                Pattern.compile(bound.toString()).matcher(value.toString()).find();
            case "well_known_regex" -> isHeader(value.toString(), String.valueOf(bound));
            case "defined_only" -> !(value instanceof EnumValueDescriptor known) || known.getIndex() >= 0;
            // These are modifiers of other rules.
            case "required", "strict", "ignore_empty" -> true;
            default -> throw new IllegalStateException("unsupported validation rule: " + rule + " in " + rules);
        };
    }

    private static Object number(Object value) {
        return value instanceof EnumValueDescriptor known ? (Object) (double) known.getNumber() : value;
    }

    private static double length(Object value) {
        return value instanceof ByteString bytes
                ? bytes.size()
                : value.toString().length();
    }

    private static boolean isHeader(String text, String regex) {
        return regex.toLowerCase(Locale.ROOT).contains("name")
                ? text.matches(":?[0-9a-zA-Z!#$%&'*+.^_|~`-]*")
                : text.chars().noneMatch(c -> c < ' ' && c != '\t');
    }
}
