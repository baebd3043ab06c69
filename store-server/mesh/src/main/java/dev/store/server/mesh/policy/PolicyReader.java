package dev.store.server.mesh.policy;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.store.api.text.PrintableText;
import dev.store.api.text.SizeText;
import dev.store.api.text.TimeText;
import dev.store.api.v1.GatewayIssuer;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficSubset;
import dev.store.api.v1.TrafficValueMatch;
import dev.store.server.configuration.content.rules.WrittenScalar;
import dev.store.server.kernel.json.LenientJson;
import dev.store.server.kernel.settings.parsing.Suggestion;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Parses a traffic policy from a YAML or JSON tree. An unknown field is an error, because ignoring it would silently
 * leave traffic unrouted.
 */
final class PolicyReader {
    private static final int LONGEST = 1_024;
    private static final Pattern SHARE = Pattern.compile("([0-9]{1,9})\\s*%");
    private static final Pattern WHOLE = Pattern.compile("-?[0-9]{1,18}");
    private static final Map<String, String> OTHER_NAMES = Map.of("leastresponsetime", "peakewma", "strict", "mutual");

    /** The positions that may have characters outside the Basic Multilingual Plane. Released clients cannot match on those. */
    private static final Pattern FREE_TEXT =
            Pattern.compile("(hosts\\[\\d+]\\.)?routes\\[\\d+]\\.(name|(request|response)Headers\\..*)");

    private final PolicyProblems problems;
    private final boolean asWritten;
    private final Set<String> zeros = new LinkedHashSet<>();
    private final Map<String, JsonNode> emptyConditions = new LinkedHashMap<>();
    private final Set<String> ignoredNames = new LinkedHashSet<>();

    /** @param asWritten whether a text field keeps an unquoted number or boolean as it was written */
    PolicyReader(PolicyProblems problems, boolean asWritten) {
        this.asWritten = asWritten;
        this.problems = problems;
    }

    /** The positions of the fields that were written as 0, which the message cannot tell from absent ones. */
    Set<String> zeros() {
        return zeros;
    }

    /** The conditions that were written without a value, by position. The message cannot tell them from absent ones. */
    Map<String, JsonNode> emptyConditions() {
        return emptyConditions;
    }

    /** The positions of the items of a mapping whose field {@code name} contradicts their key. */
    Set<String> ignoredNames() {
        return ignoredNames;
    }

    TrafficPolicy read(JsonNode tree) {
        TrafficPolicy.Builder policy = TrafficPolicy.newBuilder();
        if (tree.isObject()) {
            message("", tree, policy);
        } else {
            problems.add("", describe(tree) + " (expected: fields such as routes, timeout, balancing)");
        }
        return policy.build();
    }

    void message(String path, JsonNode tree, Message.Builder target) {
        PolicyFields fields = PolicyFields.of(target.getDescriptorForType());
        Set<PolicyFields.Field> seen = new HashSet<>();
        for (Map.Entry<String, JsonNode> entry : tree.properties()) {
            PolicyFields.Field field = fields.find(entry.getKey());
            String place = path.isEmpty() ? "" : path + ".";
            if (field == null) {
                problems.add(
                        place + safe(entry.getKey()),
                        "no such field (expected: " + String.join(", ", fields.names())
                                + Suggestion.forName(entry.getKey(), fields.names()) + ")");
            } else if (!seen.add(field)) {
                problems.add(place + field.name(), "appears twice (expected: once)");
            } else {
                Message.Builder owner = field.within() == null ? target : target.getFieldBuilder(field.within());
                field(place + field.name(), entry.getValue(), field, owner);
            }
        }
    }

    private void field(String path, JsonNode value, PolicyFields.Field field, Message.Builder target) {
        FieldDescriptor descriptor = field.descriptor();
        boolean part = descriptor.isRepeated() || descriptor.getJavaType() == FieldDescriptor.JavaType.MESSAGE;

        if (field.isRestriction() && (value.isNull() || (value.isArray() && value.isEmpty()))) {
            problems.add(path, "is empty (expected: a value; to lift this restriction, remove the field)");
            return;
        }
        if (field.isCondition() && isEmpty(value)) {
            emptyConditions.put(path, value);
        }
        if (part && value.isNull()) {
            // A section whose lines are all commented out.
            return;
        }
        if (descriptor.isMapField()) {
            stringMap(path, value, descriptor, target);
        } else if (descriptor.isRepeated()) {
            list(path, value, field, target);
        } else if (part) {
            Message.Builder inner = target.newBuilderForField(descriptor);
            if (isMapping(path, value)) {
                message(path, value, inner);
                target.setField(descriptor, inner.build());
            }
        } else {
            Object scalar = scalar(path, value, field);
            if (scalar instanceof Number number && number.longValue() == 0) {
                zeros.add(path);
            }
            if (scalar != null) {
                target.setField(descriptor, scalar);
            }
        }
    }

    private static boolean isEmpty(JsonNode value) {
        if (value.isValueNode()) {
            return value.isNull() || value.asString().isEmpty();
        }
        return value.isEmpty()
                || (value.isArray()
                        && StreamSupport.stream(value.spliterator(), false)
                                .anyMatch(item -> item.isObject() && item.isEmpty()));
    }

    private boolean isMapping(String path, JsonNode value) {
        if (!value.isObject()) {
            problems.add(path, describe(value) + " (expected: a mapping)");
        }
        return value.isObject();
    }

    /** Reads a map of strings. */
    private void stringMap(String path, JsonNode value, FieldDescriptor descriptor, Message.Builder target) {
        if (!isMapping(path, value)) {
            return;
        }
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            String text = text(path + "." + safe(entry.getKey()), entry.getValue());
            if (text != null) {
                Message.Builder pair = target.newBuilderForField(descriptor);
                pair.setField(descriptor.getMessageType().findFieldByName("key"), entry.getKey());
                pair.setField(descriptor.getMessageType().findFieldByName("value"), text);
                target.addRepeatedField(descriptor, pair.build());
            }
        }
    }

    private void list(String path, JsonNode value, PolicyFields.Field field, Message.Builder target) {
        FieldDescriptor descriptor = field.descriptor();
        boolean messages = descriptor.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        if (messages && value.isObject() && isNamed(descriptor)) {
            named(path, value, descriptor, target);
            return;
        }
        Iterator<JsonNode> items =
                value.isArray() ? value.iterator() : Set.of(value).iterator();
        for (int i = 0; items.hasNext(); i++) {
            JsonNode item = items.next();
            String place = path + "[" + i + "]";
            if (!messages) {
                Object scalar = scalar(place, item, field);
                if (scalar != null) {
                    target.addRepeatedField(descriptor, scalar);
                }
            } else if (isMapping(place, item)) {
                Message.Builder inner = target.newBuilderForField(descriptor);
                message(place, item, inner);
                target.addRepeatedField(descriptor, inner.build());
            }
        }
    }

    /** Whether a list may also be written as a mapping from each item's name to its other fields. */
    private static boolean isNamed(FieldDescriptor descriptor) {
        return descriptor.getMessageType().equals(TrafficSubset.getDescriptor())
                || descriptor.getMessageType().equals(GatewayIssuer.getDescriptor())
                || descriptor.getMessageType().equals(TrafficValueMatch.getDescriptor());
    }

    private void named(String path, JsonNode value, FieldDescriptor descriptor, Message.Builder target) {
        JsonNode name = value.get("name");
        if (name != null && name.isValueNode()) {
            // Ambiguous: either a list item that lacks its dash, or an item that is called "name".
            problems.add(
                    path,
                    "the key name is ambiguous here (expected: a list, each item with a dash: - name: "
                            + LenientJson.text(name) + ")");
            return;
        }
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            String place = path + "." + safe(entry.getKey());
            Message.Builder item = target.newBuilderForField(descriptor);
            JsonNode rest = entry.getValue();
            if (item instanceof TrafficValueMatch.Builder match && rest.isValueNode()) {
                String text = text(place, rest);
                if (text != null) {
                    match.setExact(text);
                }
            } else if (isMapping(place, rest)) {
                message(place, rest, item);
                if (rest.has("name") && !LenientJson.text(rest.path("name")).equals(entry.getKey())) {
                    ignoredNames.add(place);
                }
            }
            item.setField(item.getDescriptorForType().findFieldByName("name"), entry.getKey());
            target.addRepeatedField(descriptor, item.build());
        }
    }

    private @Nullable Object scalar(String path, JsonNode written, PolicyFields.Field field) {
        JsonNode value = WrittenScalar.typed(written);
        if (!value.isValueNode() || value.isNull()) {
            problems.add(path, describe(value) + " (expected: a single value)");
            return null;
        }
        return switch (field.descriptor().getJavaType()) {
            case STRING -> field.isVerbatim() ? written.asString() : text(path, written);
            case BOOLEAN -> {
                if (!value.isBoolean()) {
                    problems.add(path, describe(value) + " (expected: true or false)");
                }
                yield LenientJson.toBoolean(value, false);
            }
            case ENUM -> choice(path, value, field.descriptor());
            case LONG ->
                field.isTime()
                        ? time(path, value)
                        : field.isSize() ? size(path, value) : number(path, value, Long.MAX_VALUE, field);
            case INT -> {
                Long number = number(path, value, Integer.MAX_VALUE, field);
                yield number == null ? null : number.intValue();
            }
            default ->
                throw new IllegalStateException("type of " + field.descriptor().getFullName());
        };
    }

    private @Nullable String text(String path, JsonNode value) {
        if (!value.isValueNode() || value.isNull()) {
            problems.add(path, describe(value) + " (expected: a string)");
            return null;
        }
        String text = (asWritten ? value : WrittenScalar.typed(value)).asString();
        if (text.length() > LONGEST || text.codePoints().anyMatch(PolicyReader::isUnprintable)) {
            problems.add(path, describe(value) + " (expected: at most " + LONGEST + " printable characters)");
            return null;
        }
        if (text.codePoints().anyMatch(Character::isSupplementaryCodePoint)
                && !FREE_TEXT.matcher(path).matches()) {
            problems.add(
                    path,
                    describe(value)
                            + " (expected: no emoji or other character above U+FFFF; percent-encode it in a path or query)");
            return null;
        }
        return text;
    }

    /** Protobuf cannot encode a surrogate that is not part of a pair. */
    private static boolean isUnprintable(int codePoint) {
        return Character.isISOControl(codePoint) || Character.getType(codePoint) == Character.SURROGATE;
    }

    private @Nullable Long time(String path, JsonNode value) {
        Duration time = TimeText.parse(value.asString());
        if (time == null) {
            String unit = value.isNumber() ? " has no unit" : "";
            problems.add(path, describe(value) + unit + " (expected: a duration such as 500ms, 2s or 1m)");
            return null;
        }
        return time.toMillis();
    }

    private @Nullable Long size(String path, JsonNode value) {
        Long bytes = SizeText.parse(value.asString());
        if (bytes == null) {
            problems.add(path, describe(value) + " (expected: " + SizeText.EXPECTED + ")");
        }
        return bytes;
    }

    private @Nullable Long number(String path, JsonNode value, long most, PolicyFields.Field field) {
        String text = value.asString().strip();
        var share = SHARE.matcher(text);
        if (field.isShare() && share.matches()) {
            text = share.group(1);
        }
        if (!WHOLE.matcher(text).matches() || Math.abs(Long.parseLong(text)) > most) {
            problems.add(path, describe(value) + " (expected: a whole number)");
            return null;
        }
        return Long.parseLong(text);
    }

    private @Nullable EnumValueDescriptor choice(String path, JsonNode value, FieldDescriptor descriptor) {
        String prefix = descriptor.getEnumType().getName();
        String wanted = PolicyFields.plain(value.asString().replace(" ", ""));
        wanted = OTHER_NAMES.getOrDefault(wanted, wanted);
        Set<String> names = new java.util.LinkedHashSet<>();
        for (EnumValueDescriptor one : descriptor.getEnumType().getValues()) {
            String name = one.getName().substring(prefix.length() + 1);
            if (one.getNumber() == 0) {
                continue;
            }
            if (PolicyFields.plain(name).equals(wanted)
                    || PolicyFields.plain(one.getName()).equals(wanted)) {
                return one;
            }
            names.add(name.toLowerCase(java.util.Locale.ROOT).replace('_', '-'));
        }
        problems.add(
                path,
                describe(value) + " (expected: " + String.join(", ", names)
                        + Suggestion.forName(value.asString(), names) + ")");
        return null;
    }

    private static String describe(JsonNode value) {
        return value.isValueNode()
                ? value.isNull() ? "nothing" : PrintableText.of(value.asString())
                : value.isArray() ? "a list" : "a mapping";
    }

    /** Escapes a name for use in the position of an error. */
    private static String safe(String name) {
        String describe = PrintableText.of(name);
        return describe.substring(1, describe.length() - 1);
    }
}
