package dev.store.server.kernel.settings.parsing;

import dev.store.api.Limits;
import dev.store.api.text.ListText;
import dev.store.api.text.SizeText;
import dev.store.api.text.TimeText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The type of a setting: how its string is parsed, and which values are allowed.
 *
 * @param label the name of the type in help and documentation
 * @param parser throws {@link IllegalArgumentException} whose message says what was expected
 * @param allowed tests whether a parsed value is within bounds
 * @param range describes those bounds; empty if there are none
 * @param list whether a YAML sequence is allowed; its items are joined with commas
 */
public record SettingType<T>(
        String label, Function<String, T> parser, Predicate<T> allowed, String range, boolean list) {
    /** The name of a node or a cluster. */
    public static final SettingType<String> NAME = text(
            "[a-z0-9][a-z0-9-]{0," + (Limits.NAME_CHARACTERS - 1) + "}",
            "1 to " + Limits.NAME_CHARACTERS + " characters of a-z, 0-9 and '-', starting with a letter or digit");

    public static final SettingType<Path> DIRECTORY = any("text", text -> path(text, "a directory"));
    public static final SettingType<Path> FILE = any("text", text -> path(text, "a file"));
    public static final SettingType<Boolean> SWITCH =
            any("true or false", text -> read(text, SettingType::parseBoolean, "true or false"));
    public static final SettingType<UUID> ID = any(
            "text",
            text -> read(text, SettingType::id, "a UUID such as 6ba7b810-9dad-41d1-80b4-00c04fd430c8, or nothing"));

    private static final Pattern AROUND_SIGN = Pattern.compile("(?<!\\s)\\s*+([=/])\\s*+");

    /** A string that matches a regular expression. */
    public static SettingType<String> text(String pattern, String range) {
        return new SettingType<>(
                "text", Function.identity(), Pattern.compile(pattern).asMatchPredicate(), range, false);
    }

    /** One of a few words, in any letter case. */
    public static SettingType<String> oneOf(String... words) {
        List<String> known = List.of(words);
        return new SettingType<>(
                "text", text -> text.toLowerCase(Locale.ROOT), known::contains, String.join(", ", known), false);
    }

    public static SettingType<Integer> number(int least, int most) {
        String range = least + " to " + most;
        return new SettingType<>(
                "number",
                text -> read(text, Integer::valueOf, "a whole number, " + range),
                value -> value >= least && value <= most,
                range,
                false);
    }

    /** A number without an upper bound. */
    public static SettingType<Long> atLeast(long least) {
        return new SettingType<>(
                "number",
                text -> read(text, Long::valueOf, "a whole number"),
                value -> value >= least,
                "at least " + least,
                false);
    }

    /** A fraction from 0 to 1. */
    public static SettingType<Double> fraction() {
        return new SettingType<>(
                "number",
                text -> read(text, Double::valueOf, "a number, 0 to 1"),
                value -> value >= 0 && value <= 1,
                "0 to 1",
                false);
    }

    public static SettingType<Long> size(String least, String most) {
        return between("size", text -> read(text, SizeText::parse, SizeText.EXPECTED), least, most);
    }

    public static SettingType<Duration> duration(String least, String most) {
        return between("duration", text -> read(text, TimeText::parse, TimeText.EXPECTED), least, most);
    }

    /** A comma-separated list, or a YAML sequence. */
    public static <T> SettingType<List<T>> listOf(String items, Function<String, T> parser) {
        return new SettingType<>(
                "list of " + items, text -> items(text).stream().map(parser).toList(), value -> true, "", true);
    }

    /** Splits a list into items. Blanks around {@code =} and {@code /} do not separate items. */
    public static List<String> items(String list) {
        return ListText.words(AROUND_SIGN.matcher(list).replaceAll("$1"));
    }

    /** A value that may be empty, for example because the default is derived from other settings. */
    public static <T> SettingType<Optional<T>> optional(SettingType<T> type) {
        return new SettingType<>(
                "text",
                text -> text.isEmpty()
                        ? Optional.empty()
                        : Optional.of(type.parser().apply(text)),
                value -> value.filter(type.allowed().negate()).isEmpty(),
                type.range(),
                false);
    }

    /** Returns this type with one more allowed value, which is outside its bounds and has a special meaning. */
    public SettingType<T> or(String text, String meaning) {
        T value = parser.apply(text);
        return new SettingType<>(
                label, parser, allowed.or(value::equals), range + ", or " + text + " for " + meaning, list);
    }

    /** Returns this type with advice after its bounds. */
    public SettingType<T> noting(String advice) {
        return new SettingType<>(label, parser, allowed, range + "; " + advice, list);
    }

    /** A type that allows every value that its parser accepts. */
    public static <T> SettingType<T> any(String label, Function<String, T> parser) {
        return new SettingType<>(label, parser, value -> true, "", false);
    }

    private static <T extends Comparable<T>> SettingType<T> between(
            String label, Function<String, T> parser, String least, String most) {
        T low = parser.apply(least);
        T high = parser.apply(most);
        return new SettingType<>(
                label,
                parser,
                value -> value.compareTo(low) >= 0 && value.compareTo(high) <= 0,
                least + " to " + most,
                false);
    }

    /** Runs a parser, which rejects a string by returning null or by throwing. */
    private static <T> T read(String text, Function<String, @Nullable T> reader, String expected) {
        try {
            T value = reader.apply(text);
            if (value != null) {
                return value;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(expected, e);
        }
        throw new IllegalArgumentException(expected);
    }

    private static @Nullable Boolean parseBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> null;
        };
    }

    private static Path path(String text, String expected) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException(expected);
        }
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(expected + "; " + e.getReason(), e);
        }
    }

    /** Accepts only the canonical form. The JDK also parses shorter forms, which are probably typos. */
    private static @Nullable UUID id(String text) {
        UUID id = UUID.fromString(text);
        return id.toString().equals(text.toLowerCase(Locale.ROOT)) ? id : null;
    }
}
