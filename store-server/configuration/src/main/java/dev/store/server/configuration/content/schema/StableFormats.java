package dev.store.server.configuration.content.schema;

import com.ethlo.time.ITU;
import com.ethlo.time.LeapSecondException;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.format.Format;
import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The formats that keep the verdicts of the validator's version 2, for the same reason as the {@link StableKeywords}. */
final class StableFormats {
    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .appendOffset("+HH:MM", "Z")
            .toFormatter(Locale.ROOT);
    /** The local part and the offset, if any. Text after {@code Z} is ignored, unless the seconds have a fraction. */
    private static final Pattern DATE_TIME = Pattern.compile(
            "(?s)(.{19}(?:\\.\\d*+)?)(?:(?<=^.{19})[Zz].*|[Zz]|([+-]\\d\\d).(\\d\\d)|(?<=^.{17}60.{0,10}))");

    private static final int DAY_MINUTES = 24 * 60;
    private static final Pattern NON_ASCII_SPACE = Pattern.compile("[\\p{Zs}&&[^ ]]");
    private static final Pattern LABEL_SEPARATOR = Pattern.compile("[.\u3002\uff0e\uff61]");

    private StableFormats() {}

    static void replace(Map<String, Format> formats) {
        replace(formats, "time", (text, original) -> isTime(text));
        replace(formats, "date-time", (text, original) -> isDateTime(text));
        replace(formats, "email", StableFormats::isEmail);
        replace(formats, "idn-email", StableFormats::isEmail);
        replace(formats, "idn-hostname", StableFormats::isHostname);
        replace(formats, "uri-template", (text, original) -> original.test(text) && !text.contains("'"));
    }

    private static void replace(
            Map<String, Format> formats, String name, BiPredicate<String, Predicate<String>> accepts) {
        formats.computeIfPresent(name, (key, original) -> new Replacement(original, accepts));
    }

    private record Replacement(Format original, BiPredicate<String, Predicate<String>> accepts) implements Format {
        @Override
        public String getName() {
            return original.getName();
        }

        @Override
        public String getMessageKey() {
            return original.getMessageKey();
        }

        @Override
        public boolean matches(ExecutionContext execution, String text) {
            return accepts.test(text, part -> original.matches(execution, part));
        }
    }

    /** Ignores any text after the offset, unless there is a {@code Z} before the end. */
    private static boolean isTime(String text) {
        int zone = text.indexOf('Z');
        try {
            TemporalAccessor time = TIME.parseUnresolved(text, new ParsePosition(0));
            if (time == null || (zone >= 0 && zone < text.length() - 1)) {
                return false;
            }
            long offset = time.getLong(ChronoField.OFFSET_SECONDS) / 60;
            long hour = time.getLong(ChronoField.HOUR_OF_DAY);
            long minute = time.getLong(ChronoField.MINUTE_OF_HOUR);
            long second = time.getLong(ChronoField.SECOND_OF_MINUTE);
            long utc = hour * 60 + minute - offset;
            boolean leapSecond = second == 60 && (utc == -1 || utc == DAY_MINUTES - 1) && minute - offset % 60 < 60;
            return Math.abs(offset) < DAY_MINUTES && (leapSecond || (hour < 24 && minute < 60 && second < 60));
        } catch (DateTimeException e) {
            return false;
        }
    }

    /** A leap second needs no offset, and its local date must be the last of a half-year. */
    private static boolean isDateTime(String text) {
        Matcher parts = DATE_TIME.matcher(text);
        if (!parts.matches()) {
            return false;
        }
        try {
            ITU.parseDateTime(parts.group(1) + (parts.group(2) == null ? "Z" : parts.group(2) + ":" + parts.group(3)));
            return true;
        } catch (LeapSecondException e) {
            return e.isVerifiedValidLeapYearMonth() && (text.startsWith("06-30", 5) || text.startsWith("12-31", 5));
        } catch (RuntimeException e) {
            return false;
        }
    }

    /** In the local part, a space outside ASCII counts as a letter. */
    private static boolean isEmail(String text, Predicate<String> original) {
        int at = Math.max(0, text.lastIndexOf('@'));
        return original.test(NON_ASCII_SPACE.matcher(text.substring(0, at)).replaceAll("x") + text.substring(at));
    }

    /** Ignores empty labels. */
    private static boolean isHostname(String text, Predicate<String> original) {
        String labels = LABEL_SEPARATOR
                .splitAsStream(text)
                .filter(label -> !label.isEmpty())
                .collect(Collectors.joining("."));
        return labels.isEmpty() ? text.length() > 1 : original.test(labels);
    }
}
