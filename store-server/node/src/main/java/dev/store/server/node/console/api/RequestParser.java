package dev.store.server.node.console.api;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.FileText;
import dev.store.server.kernel.http.JsonErrors;
import dev.store.server.kernel.json.JsonMappers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses a request in the proto3 JSON format. Protobuf's own {@code JsonFormat} is not used, because it accepts invalid
 * JSON and values of the wrong type, builds a tree of unlimited size first, and does not say where an error is.
 */
final class RequestParser {
    /** A transaction needs three levels for each nested transaction. Binary protobuf allows 100 nested messages. */
    static final int MAX_DEPTH = 64;

    /** Bounds the memory of a request that consists of empty objects. */
    static final int MAX_VALUES = 200_000;

    private static final int MAX_QUOTED_CHARACTERS = 64;
    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,20}");
    private static final Pattern DECIMAL =
            Pattern.compile("NaN|-?Infinity|-?[0-9]{1,400}(\\.[0-9]{1,400})?([eE][+-]?[0-9]{1,3})?");
    private static final JsonFactory JSON = JsonMappers.factory(JsonMappers.limits())
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final JsonParser json;
    private int values;

    private RequestParser(JsonParser json) {
        this.json = json;
    }

    /**
     * Parses UTF-8 JSON. An empty input is the empty request, and a byte order mark is ignored (RFC 8259, 8.1).
     *
     * @throws StoreException if the input is invalid
     */
    static Message parse(Message prototype, byte[] utf8) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(utf8))
                    .toString();
            try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), FileText.withoutMark(text))) {
                if (json.nextToken() == null) {
                    return prototype;
                }
                Message request = new RequestParser(json).message(prototype.newBuilderForType(), "", 1);
                if (json.nextToken() != null) {
                    throw invalid("", "more than one JSON value", "one object");
                }
                return request;
            }
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            String place = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
            throw invalid("", Ascii.truncate(JsonErrors.reason(e), 200, "…") + place, "JSON");
        } catch (CharacterCodingException e) {
            throw invalid("", "invalid UTF-8", "JSON in UTF-8");
        }
    }

    private Message message(Message.Builder builder, String path, int depth) {
        require(json.currentToken() == JsonToken.START_OBJECT, path, "an object");
        if (depth > MAX_DEPTH) {
            throw invalid("", "nested too deeply", "at most " + MAX_DEPTH + " levels of messages");
        }
        Set<FieldDescriptor> seen = new HashSet<>();
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            String at = (path.isEmpty() ? "" : path + ".") + shortened(name);
            FieldDescriptor field = field(builder.getDescriptorForType(), name, at);
            if (!seen.add(field)) {
                throw invalid(at, "set twice", "either " + field.getName() + " or " + field.getJsonName());
            }
            if (json.nextToken() != JsonToken.VALUE_NULL) {
                set(builder, field, at, depth);
            }
        }
        return builder.build();
    }

    private static FieldDescriptor field(Descriptor type, String name, String path) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        throw invalid(path, "unknown field", type.getFields().isEmpty() ? "no fields" : oneOf(type.getFields()));
    }

    private void set(Message.Builder builder, FieldDescriptor field, String path, int depth) {
        OneofDescriptor group = field.getRealContainingOneof();
        if (group != null && builder.hasOneof(group)) {
            String other = builder.getOneofFieldDescriptor(group).getName();
            throw invalid(path, "set together with " + other, "only " + oneOf(group.getFields()));
        }
        if (field.isMapField()) {
            addEntries(builder, field, path, depth);
        } else if (field.isRepeated()) {
            require(json.currentToken() == JsonToken.START_ARRAY, path, "an array");
            for (int i = 0; json.nextToken() != JsonToken.END_ARRAY; i++) {
                builder.addRepeatedField(field, value(builder, field, path + "[" + i + "]", depth));
            }
        } else {
            builder.setField(field, value(builder, field, path, depth));
        }
    }

    private void addEntries(Message.Builder builder, FieldDescriptor map, String path, int depth) {
        require(json.currentToken() == JsonToken.START_OBJECT, path, "an object");
        FieldDescriptor key = map.getMessageType().findFieldByName("key");
        FieldDescriptor value = map.getMessageType().findFieldByName("value");
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String at = path + "." + shortened(json.currentName());
            Message.Builder entry = builder.newBuilderForField(map);
            entry.setField(key, value(entry, key, at, depth));
            json.nextToken();
            entry.setField(value, value(entry, value, at, depth));
            builder.addRepeatedField(map, entry.build());
        }
    }

    private Object value(Message.Builder parent, FieldDescriptor field, String path, int depth) {
        if (++values > MAX_VALUES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE, "request: too many JSON values (expected: at most " + MAX_VALUES + ")");
        }
        return switch (field.getType()) {
            case MESSAGE, GROUP -> message(parent.newBuilderForField(field), path, depth + 1);
            case STRING -> string(path);
            case BYTES -> bytes(path);
            case BOOL -> {
                require(json.currentToken().isBoolean(), path, "true or false");
                yield json.getBooleanValue();
            }
            case ENUM -> constant(field.getEnumType(), path);
            case INT32, SINT32, SFIXED32 -> integer(path, Integer.SIZE, true).intValue();
            case UINT32, FIXED32 -> integer(path, Integer.SIZE, false).intValue();
            case INT64, SINT64, SFIXED64 -> integer(path, Long.SIZE, true).longValue();
            case UINT64, FIXED64 -> integer(path, Long.SIZE, false).longValue();
            case DOUBLE -> decimal(path);
            case FLOAT -> (float) decimal(path);
        };
    }

    private boolean isString() {
        return json.currentToken() == JsonToken.VALUE_STRING || json.currentToken() == JsonToken.PROPERTY_NAME;
    }

    private String string(String path) {
        require(isString(), path, "a string");
        String text = json.getString();
        // Protobuf would store a question mark in its place.
        if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
            throw invalid(path, "an unpaired surrogate", "Unicode text");
        }
        return text;
    }

    private ByteString bytes(String path) {
        require(isString(), path, "a base64 string");
        try {
            return ByteString.copyFrom(Base64.getDecoder()
                    .decode(json.getString().replace('-', '+').replace('_', '/')));
        } catch (IllegalArgumentException e) {
            throw invalid(path, "invalid base64", "a base64 string, because the field holds bytes");
        }
    }

    private EnumValueDescriptor constant(EnumDescriptor type, String path) {
        String text = json.getString();
        for (EnumValueDescriptor value : type.getValues()) {
            if (text.equals(isString() ? value.getName() : Integer.toString(value.getNumber()))) {
                return value;
            }
        }
        throw invalid(path, found(), oneOf(type.getValues()));
    }

    private BigInteger integer(String path, int bits, boolean signed) {
        BigInteger least = signed ? BigInteger.ONE.shiftLeft(bits - 1).negate() : BigInteger.ZERO;
        BigInteger most = BigInteger.ONE.shiftLeft(signed ? bits - 1 : bits).subtract(BigInteger.ONE);
        BigInteger number = wholeNumber(json.getString());
        if (number == null || number.compareTo(least) < 0 || number.compareTo(most) > 0) {
            throw invalid(path, found(), "an integer from " + least + " to " + most);
        }
        return number;
    }

    /** Also accepts forms such as {@code 5.0} and {@code 1e3}, which some JSON encoders write for integers. */
    private static @Nullable BigInteger wholeNumber(String text) {
        if (INTEGER.matcher(text).matches()) {
            return new BigInteger(text);
        }
        try {
            return text.length() <= MAX_QUOTED_CHARACTERS
                            && DECIMAL.matcher(text).matches()
                    ? new BigDecimal(text).toBigIntegerExact()
                    : null;
        } catch (ArithmeticException | NumberFormatException e) {
            return null;
        }
    }

    private double decimal(String path) {
        require(DECIMAL.matcher(json.getString()).matches(), path, "a number");
        return Double.parseDouble(json.getString());
    }

    private void require(boolean condition, String path, String expected) {
        if (!condition) {
            throw invalid(path, found(), expected);
        }
    }

    /** Describes the current token. */
    private String found() {
        return switch (json.currentToken()) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case VALUE_STRING -> '"' + shortened(json.getString()) + '"';
            default -> shortened(json.getString());
        };
    }

    private static String shortened(String text) {
        return Ascii.truncate(text, MAX_QUOTED_CHARACTERS, "…");
    }

    private static String oneOf(List<? extends GenericDescriptor> choices) {
        return choices.stream().map(GenericDescriptor::getName).collect(Collectors.joining(", ", "one of ", ""));
    }

    private static StoreException invalid(String path, String found, String expected) {
        return new StoreException(
                ErrorCode.INVALID_ARGUMENT,
                (path.isEmpty() ? "request" : path) + ": " + found + " (expected: " + expected + ")");
    }
}
