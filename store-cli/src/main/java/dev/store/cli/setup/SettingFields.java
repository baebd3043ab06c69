package dev.store.cli.setup;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.store.api.text.SizeText;
import dev.store.api.text.TimeText;
import dev.store.api.v1.Balancing;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Reads and writes the settings of a quota, an approval rule or a service policy. Their keys are the flags of their commands. */
record SettingFields(List<Field> fields) {
    static final SettingFields QUOTA = new SettingFields(List.of(
            new Field("keys", Type.LIMIT, "keys"),
            new Field("bytes", Type.BYTES, "bytes"),
            new Field("leases", Type.LIMIT, "leases"),
            new Field("watches", Type.LIMIT, "watches"),
            new Field("changes", Type.LIMIT, "changes_per_second")));
    static final SettingFields APPROVAL =
            new SettingFields(List.of(new Field("references", Type.NEGATED, "without_references")));
    static final SettingFields POLICY = new SettingFields(List.of(
            new Field("protect", Type.NUMBER, "protect_percent"),
            new Field("protect-hold", Type.TIME, "protect_hold_ms"),
            new Field("balancing", Type.BALANCING, "balancing"),
            new Field("zone-preference", Type.NEGATED, "no_zone_preference"),
            new Field("zone-min-healthy", Type.NUMBER, "zone_min_healthy"),
            new Field("default-version", Type.TEXT, "default_version"),
            new Field("eject-after", Type.NUMBER, "outliers.consecutive_failures"),
            new Field("eject-errors", Type.NUMBER, "outliers.error_percent"),
            new Field("eject-for", Type.TIME, "outliers.ejection_ms"),
            new Field("eject-most", Type.NUMBER, "outliers.max_ejected_percent"),
            new Field("failover", Type.TEXTS, "failover"),
            new Field("failover-below", Type.NUMBER, "failover_min_healthy"),
            new Field("failover-return", Type.DELAY, "failover_return_ms"),
            new Field("standby-for", Type.TEXTS, "standby_for")));

    private static final Map<String, Boolean> SWITCH =
            new TreeMap<>(Map.of("true", true, "on", true, "false", false, "off", false));
    private static final Map<String, Balancing> BALANCINGS = words(Balancing.values(), "BALANCING_");

    static {
        BALANCINGS.put("client", Balancing.BALANCING_UNSPECIFIED);
    }

    /** How a value is written. */
    enum Type {
        NUMBER,
        LIMIT,
        BYTES,
        TIME,
        /** A time for which 0 would select the default. */
        DELAY,
        TEXT,
        TEXTS,
        /** A switch whose field says the opposite. */
        NEGATED,
        BALANCING
    }

    /** @param path the names of the fields that lead to the value in the message, separated by dots */
    record Field(String key, Type type, String path) {}

    void read(YamlValue settings, Message.Builder target) {
        Map<String, YamlValue> given =
                settings.fields(fields.stream().map(Field::key).toList());
        for (Field field : fields) {
            YamlValue value = given.get(field.key);
            if (value != null) {
                Message.Builder owner = owner(target, field);
                owner.setField(descriptor(owner, field), read(field.type, value));
            }
        }
    }

    JsonObject write(Message source) {
        JsonObject settings = new JsonObject();
        for (Field field : fields) {
            Message.Builder owner = owner(source.toBuilder(), field);
            Object value = owner.getAllFields().get(descriptor(owner, field));
            if (value != null) {
                settings.add(field.key, write(field.type, value));
            }
        }
        return settings;
    }

    private static Message.Builder owner(Message.Builder message, Field field) {
        int dot = field.path.indexOf('.');
        return dot < 0
                ? message
                : message.getFieldBuilder(message.getDescriptorForType().findFieldByName(field.path.substring(0, dot)));
    }

    private static FieldDescriptor descriptor(Message.Builder owner, Field field) {
        return owner.getDescriptorForType().findFieldByName(field.path.substring(field.path.indexOf('.') + 1));
    }

    private static Object read(Type type, YamlValue value) {
        return switch (type) {
            case NUMBER ->
                value.<Integer>as(text -> text.matches("-?\\d{1,9}") ? Integer.valueOf(text) : null, "a whole number");
            case LIMIT, BYTES ->
                value.<Long>as(
                        text -> text.equals("none") ? Long.valueOf(0) : SizeText.parse(text),
                        "a number such as 10000 or 64MiB, or none");
            case TIME ->
                value.<Duration>as(TimeText::parseSeconds, TimeText.EXPECTED).toMillis();
            case DELAY ->
                Math.max(
                        1,
                        value.<Duration>as(TimeText::parseSeconds, TimeText.EXPECTED)
                                .toMillis());
            case TEXT -> value.text();
            case TEXTS -> value.texts();
            case NEGATED -> !value.oneOf(SWITCH);
            case BALANCING -> value.oneOf(BALANCINGS).getValueDescriptor();
        };
    }

    private static JsonElement write(Type type, Object value) {
        return switch (type) {
            case NUMBER, LIMIT -> new JsonPrimitive((Number) value);
            case BYTES -> inLargestUnit((Long) value, Map.of(1L << 10, "KiB", 1L << 20, "MiB", 1L << 30, "GiB"));
            case TIME, DELAY ->
                inLargestUnit((Long) value, Map.of(1L, "ms", 1_000L, "s", 60_000L, "m", 3_600_000L, "h"));
            case TEXT -> new JsonPrimitive((String) value);
            case TEXTS -> array((List<?>) value);
            case NEGATED -> new JsonPrimitive(!(Boolean) value);
            case BALANCING -> new JsonPrimitive(word(BALANCINGS, Balancing.valueOf((EnumValueDescriptor) value)));
        };
    }

    /** Never rounds, so that an export equals its cluster. */
    private static JsonPrimitive inLargestUnit(long amount, Map<Long, String> units) {
        return units.entrySet().stream()
                .filter(unit -> amount % unit.getKey() == 0)
                .max(Map.Entry.comparingByKey())
                .map(unit -> new JsonPrimitive(amount / unit.getKey() + unit.getValue()))
                .orElseGet(() -> new JsonPrimitive(amount));
    }

    static JsonArray array(List<?> texts) {
        JsonArray array = new JsonArray();
        texts.forEach(text -> array.add(text.toString()));
        return array;
    }

    /** The constants of a proto enum by the words that commands use for them. */
    static <E extends Enum<E>> Map<String, E> words(E[] constants, String prefix) {
        Map<String, E> words = new LinkedHashMap<>();
        for (E constant : constants) {
            if (constant.name().startsWith(prefix) && !constant.name().endsWith("_UNSPECIFIED")) {
                words.put(
                        constant.name()
                                .substring(prefix.length())
                                .toLowerCase(Locale.ROOT)
                                .replace('_', '-'),
                        constant);
            }
        }
        return words;
    }

    static <E> String word(Map<String, E> words, E constant) {
        return words.entrySet().stream()
                .filter(word -> word.getValue().equals(constant))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the cluster has an unknown value (expected: a newer version of this command)"));
    }
}
