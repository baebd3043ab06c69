package dev.store.server.configuration.content.format;

import dev.store.api.format.Assignments;
import dev.store.api.text.FileText;
import dev.store.api.v1.ConfigType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the placeholders of INI and dotenv content.
 *
 * <p>These formats cannot quote a part of a value, so {@link Quoting} is not enough. A value with placeholders is written
 * anew as a whole. It keeps its kind of quotes if that is safe, because the author knows which program reads the file.
 * Each candidate is parsed in its line, and is used only if it yields the value and nothing else.
 */
final class AssignmentsRewriter {
    /** Characters that have no special meaning in any dialect. */
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_@%+=:,./-]*+");

    private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}\\p{N}_.-]++");

    private final ConfigType type;
    private final String text;
    private final BiFunction<String, Quoting, String> replace;
    private final IntFunction<RuntimeException> unwritable;

    /**
     * @param replace replaces the placeholders in a part of the text
     * @param unwritable creates the error for the value in a line
     */
    AssignmentsRewriter(
            ConfigType type,
            String text,
            BiFunction<String, Quoting, String> replace,
            IntFunction<RuntimeException> unwritable) {
        this.type = type;
        this.text = text;
        this.replace = replace;
        this.unwritable = unwritable;
    }

    String rewrite() {
        Assignments parsed = AssignmentsContent.ifAny(type, text);
        StringBuilder result = new StringBuilder(text.length() + 64);
        int done = 0;
        for (Assignments.Assignment assignment : parsed == null ? List.<Assignments.Assignment>of() : parsed.values()) {
            if (assignment.value().contains("${")) {
                result.append(outside(done, assignment.start())).append(value(assignment));
                done = assignment.end();
                PlaceholderResolver.limit(result.length());
            }
        }
        return result.append(outside(done, text.length())).toString();
    }

    /** Replaces the placeholders in comments and names, and those that stand alone on a line. */
    private String outside(int from, int to) {
        return replace.apply(text.substring(from, to), (start, end, value) -> {
            String before = FileText.withoutMark(text.substring(lineStart(from + start), from + start));
            if (before.isBlank()
                    && value.wholeOf() != null
                    && restOfLine(from + end).isBlank()) {
                return FileText.withoutMark(value.text());
            }
            String comments = type == ConfigType.CONFIG_TYPE_INI ? "#;" : "#";
            boolean comment = before.chars().anyMatch(c -> comments.indexOf(c) >= 0);
            return comment
                    ? Quoting.oneLine(value.text())
                    : PLAIN_NAME.matcher(value.text()).matches() ? value.text() : null;
        });
    }

    private String value(Assignments.Assignment assignment) {
        StringBuilder inserted = new StringBuilder();
        String value = replace.apply(assignment.value(), (start, end, part) -> {
            inserted.append(part.text());
            return part.text();
        });
        String written = text.substring(assignment.start(), assignment.end());
        if (value.equals(assignment.value())) {
            return written;
        }
        char quote = written.equals(assignment.value()) ? ' ' : written.charAt(0);
        String before = text.substring(lineStart(assignment.start()), assignment.start());
        List<String> candidates = type == ConfigType.CONFIG_TYPE_INI
                ? ini(value, quote, assignment.column())
                : dotenv(value, quote, inserted.toString());
        String after = restOfLine(assignment.end());
        return candidates.stream()
                .filter(candidate -> value.equals(onlyValue(before + candidate + after)) && value.indexOf('\0') < 0)
                .findFirst()
                .orElseThrow(() -> unwritable.apply(assignment.line()));
    }

    private @Nullable String onlyValue(String line) {
        Assignments parsed = AssignmentsContent.ifAny(type, line);
        return parsed != null
                        && parsed.values().size() == 1
                        && parsed.sections().isEmpty()
                ? parsed.values().get(0).value()
                : null;
    }

    /** Avoids quotes unless the author wrote them, because configparser does not remove them. */
    private static List<String> ini(String value, char quote, int keyColumn) {
        String bare = value.replace("\n", "\n" + " ".repeat(Math.min(keyColumn, 200) + 3));
        String doubleQuoted = '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        String singleQuoted = "'" + value + "'";
        return switch (quote) {
            case '"' -> List.of(doubleQuoted, singleQuoted, bare);
            case '\'' -> List.of(singleQuoted, doubleQuoted, bare);
            default -> List.of(bare, doubleQuoted, singleQuoted);
        };
    }

    /** Docker Compose and shells expand a dollar sign unless it is in single quotes, and have no common escape for it. */
    private static List<String> dotenv(String value, char quote, String inserted) {
        boolean expands = inserted.contains("$") || inserted.contains("`");
        List<String> candidates = new ArrayList<>();
        if (quote != '"' && quote != '\'' && PLAIN.matcher(inserted).matches()) {
            candidates.add(value);
        }
        if (expands || (quote == '\'' && !value.contains("'"))) {
            if (!value.contains("'")) {
                candidates.add("'" + value + "'");
            }
            candidates.add("'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'");
        }
        candidates.add('"'
                + value.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"');
        return candidates;
    }

    private int lineStart(int offset) {
        int at = offset;
        while (at > 0 && !isLineBreak(at - 1)) {
            at--;
        }
        return at;
    }

    private String restOfLine(int offset) {
        int at = offset;
        while (at < text.length() && !isLineBreak(at)) {
            at++;
        }
        return text.substring(offset, at);
    }

    private boolean isLineBreak(int offset) {
        return text.charAt(offset) == '\n' || text.charAt(offset) == '\r';
    }
}
