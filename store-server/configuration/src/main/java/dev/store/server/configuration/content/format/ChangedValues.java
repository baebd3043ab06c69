package dev.store.server.configuration.content.format;

import dev.store.api.format.ConfigTypes;
import dev.store.api.text.FileText;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.configuration.model.names.EntryName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import tools.jackson.databind.JsonNode;

/**
 * Finds the values of well-formed content that will not reach a program as they are written. There is one finding for each cause,
 * and none quotes a secret. A secret that a parser would change is refused, because a password with other characters is a wrong one.
 */
public final class ChangedValues {
    private static final int NAMED_LINES = 5;

    /** Lets most content skip a second parse: a sign, a leading zero or a long exponent at the start of a word. */
    private static final Pattern SUSPECT =
            Pattern.compile("(?<![\\w.])(?:\\+[0-9.]|0[0-9xo]|[0-9]++[eE][0-9]{4}|-0(?![\\w.]))");

    private static final Pattern FILE_MODE = Pattern.compile("0o?[0-7]{2,4}");
    private static final Pattern FILE_MODE_KEY = Pattern.compile("(?i)mode|mask|perm|chmod");

    /** A line of TOML whose value is a number with a base, a plus sign or separators. */
    private static final Pattern TOML_NUMBER =
            Pattern.compile("[^#=]*+=[ \\t]*+(?:0[xob]|\\+[0-9]|[0-9]++_)[\\w.]*+[ \\t]*+(?:#.*+)?");

    /** A line of properties with a backslash that starts no escape, and is therefore dropped. */
    private static final Pattern DROPPED_BACKSLASH =
            Pattern.compile("(?![ \\t]*+[#!]).*?(?<!\\\\)(?:\\\\\\\\)*+\\\\[^\\\\tnrfu=: #!].*+");

    /** A line of dotenv whose value, outside single quotes and comments, has a variable that other tools expand. */
    private static final Pattern DOTENV_VARIABLE = Pattern.compile(
            "[^#=]*+=[ \\t]*+(?:\"[^\"]*?|(?!['\"])[^#]*?)(?<![$\\\\])\\$(?:\\{[A-Za-z_]\\w*+[:}]|[A-Z_][A-Z0-9_]*+(?!\\w)).*+");

    /** An unquoted value, and then a comment that does not start with a space, as one would that a person has written. */
    private static final String CUT_BY_COMMENT = "[^#;:=]*+[:=][ \\t]*+[^\\s\"'#][^\"']*?[ \\t]%s[^\\s#].*+";

    private static final Map<ConfigType, Pattern> CUT_VALUES = Map.of(
            ConfigType.CONFIG_TYPE_DOTENV, Pattern.compile(CUT_BY_COMMENT.replace("%s", "#")),
            ConfigType.CONFIG_TYPE_INI, Pattern.compile(CUT_BY_COMMENT.replace("%s", "[#;]")));

    /** A line, other than a comment, with an expression of Spring's. */
    private static final Pattern EXPRESSION = Pattern.compile("(?![ \\t]*+#)(?>.*?#\\{)[^}]*+}.*+");

    private static final String CUT =
            "the rest of an unquoted value is read as a comment, so it will not arrive; put the value in quotes";

    /** What follows a value, or the colon of a key, where YAML has taken characters of a password for a comment. */
    private static final Pattern COMMENT_AS_VALUE = Pattern.compile("[ \\t]++#\\S");

    /**
     * A warning.
     *
     * @param line the first line that it applies to
     * @param refused whether the content cannot be published
     */
    public record Warning(int line, String message, boolean refused) {}

    private final EntryName name;
    private final boolean secret;
    private final String text;

    /** The first lines for each cause, and one more if there are others. */
    private final Map<String, List<Integer>> causes = new LinkedHashMap<>();

    private String firstNumber = "";
    private int markedCodePoint;
    private int markedChar;

    private ChangedValues(EntryName name, ConfigEntry version) {
        this.name = name;
        this.secret = version.getSecret();
        this.text = FileText.withoutMark(version.getContent().toStringUtf8());
    }

    public static List<Warning> in(EntryName name, ConfigEntry version) {
        ChangedValues found = new ChangedValues(name, version);
        if (ConfigTypes.of(version) == ConfigType.CONFIG_TYPE_YAML
                && (found.secret || SUSPECT.matcher(found.text).find())) {
            found.scalars();
        }
        if (found.secret && ConfigTypes.of(version) == ConfigType.CONFIG_TYPE_TOML) {
            found.addLines(
                    TOML_NUMBER,
                    "TOML reads an unquoted value as a number, so it will not arrive as written; put it in quotes");
        }
        if (found.secret && ConfigTypes.of(version) == ConfigType.CONFIG_TYPE_PROPERTIES) {
            found.addLines(DROPPED_BACKSLASH, "a single backslash will not arrive; write two");
        }
        if (!found.secret && ConfigTypes.of(version) == ConfigType.CONFIG_TYPE_DOTENV) {
            found.addLines(
                    DOTENV_VARIABLE,
                    "Store does not expand a variable such as ${NAME}, so it arrives as written; write its value, use ${GROUP/NAME:KEY}, or put it in single quotes");
        }
        if (found.secret && CUT_VALUES.containsKey(ConfigTypes.of(version))) {
            found.addLines(Objects.requireNonNull(CUT_VALUES.get(ConfigTypes.of(version))), CUT);
        }
        // The causes up to here are those of the parsers. For the following ones, no spelling suits every reader.
        Set<String> refused = found.secret ? Set.copyOf(found.causes.keySet()) : Set.of();
        if (found.secret && !found.isForSpring()) {
            found.addLines(
                    EXPRESSION,
                    "a value contains #{...}. Store delivers it as written, but Spring's @Value would evaluate it as an expression");
        }
        found.dollars();
        return found.causes.entrySet().stream()
                .map(cause -> new Warning(
                        cause.getValue().get(0),
                        lines(cause.getValue()) + ": " + cause.getKey(),
                        refused.contains(cause.getKey())))
                .toList();
    }

    private static String lines(List<Integer> lines) {
        List<String> named =
                lines.stream().limit(NAMED_LINES).map(String::valueOf).toList();
        return (lines.size() == 1 ? "line " : "lines ")
                + String.join(", ", named)
                + (lines.size() > NAMED_LINES ? " and more" : "");
    }

    private void add(int line, String cause) {
        List<Integer> lines = causes.computeIfAbsent(cause, key -> new ArrayList<>());
        if (lines.size() <= NAMED_LINES && !lines.contains(line)) {
            lines.add(line);
        }
    }

    private void addLines(Pattern pattern, String cause) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (pattern.matcher(lines.get(i)).matches()) {
                add(i + 1, cause);
            }
        }
    }

    /** An open collection. Keys keep their spelling, so only its values matter. */
    private static final class Open {
        final boolean mapping;
        final boolean inBraces;
        int nodes;

        Open(boolean mapping, boolean inBraces) {
            this.inBraces = inBraces;
            this.mapping = mapping;
        }

        /** Counts a node, and returns whether it is a key. */
        boolean advance() {
            return mapping && nodes++ % 2 == 0;
        }
    }

    private void scalars() {
        Deque<Open> open = new ArrayDeque<>(List.of(new Open(false, false)));
        String key = "";
        for (Event event : new Parse(YamlContent.SETTINGS).parseString(text)) {
            switch (event.getEventId()) {
                case Scalar -> {
                    ScalarEvent scalar = (ScalarEvent) event;
                    int line =
                            event.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
                    if (open.element().advance()) {
                        key = scalar.getValue();
                    } else if (secret && scalar.isPlain() && !isExplicit(scalar) && beginsWithIndicator(scalar)) {
                        add(
                                line,
                                "YAML reads a value that begins with !, & or # as a tag, an anchor or a comment, so it will not arrive as written; put it in quotes");
                    } else if (secret && scalar.isPlain() && scalar.getValue().isEmpty() && open.element().inBraces) {
                        add(
                                line,
                                "YAML reads a value in braces as a mapping, so it will not arrive as written; put it in quotes");
                    } else if (scalar.isPlain() && !isExplicit(scalar) && changes(key, scalar.getValue())) {
                        add(line, advice(scalar.getValue()));
                    } else if (secret && scalar.isPlain() && isBeforeComment(scalar)) {
                        add(line, CUT);
                    }
                }
                case Alias -> open.element().advance();
                case MappingStart, SequenceStart -> {
                    open.element().advance();
                    open.push(new Open(
                            event instanceof MappingStartEvent,
                            event instanceof MappingStartEvent start && start.isFlow()));
                }
                case MappingEnd, SequenceEnd -> open.pop();
                default -> {
                    // The boundaries of the stream and its documents.
                }
            }
        }
    }

    private boolean beginsWithIndicator(ScalarEvent scalar) {
        if (scalar.getTag().isPresent() || !scalar.getValue().isEmpty()) {
            return scalar.getTag().isPresent();
        }
        return scalar.getAnchor().isPresent() || isBeforeComment(scalar);
    }

    private boolean isBeforeComment(ScalarEvent scalar) {
        // Marks count code points, and only move forward.
        int codePoint = scalar.getEndMark().map(Mark::getIndex).orElse(markedCodePoint);
        markedChar = text.offsetByCodePoints(markedChar, codePoint - markedCodePoint);
        markedCodePoint = codePoint;
        return COMMENT_AS_VALUE.matcher(text).region(markedChar, text.length()).lookingAt();
    }

    /** Whether a standard tag, such as {@code !!int}, states the type. */
    private static boolean isExplicit(ScalarEvent scalar) {
        return scalar.getTag().filter(tag -> tag.startsWith("tag:yaml.org,")).isPresent();
    }

    /** Outside secrets, the usual spellings of values are no mistake: {@code True}, {@code .5}, {@code .inf} and file modes. */
    private boolean changes(String key, String written) {
        JsonNode value = YamlScalars.plain(written);
        if (value.isNull()) {
            return false;
        }
        if (secret) {
            // A Spring application can import an entry of any group, and reads it as YAML 1.1.
            return !YamlScalars.keepsText(written) || !SpringCompatibilityCheck.keepsText(written);
        }
        return value.isNumber()
                && !YamlScalars.keepsText(written)
                && SUSPECT.matcher(written).lookingAt()
                && !(FILE_MODE.matcher(written).matches()
                        && FILE_MODE_KEY.matcher(key).find());
    }

    private boolean isForSpring() {
        return name.group().equals(SpringCompatibilityCheck.GROUP);
    }

    private String advice(String written) {
        if (secret) {
            return "YAML reads an unquoted value as a number or a boolean, so it will not arrive as written; put it in quotes";
        }
        if (firstNumber.isEmpty()) {
            firstNumber = ConfigRequests.abbreviate(written);
        }
        return "YAML reads a value such as " + firstNumber
                + " as a number, so in a client library it will not arrive as written; put it in quotes, or write a plain decimal number";
    }

    private void dollars() {
        int line = 1;
        int counted = 0;
        int lastBrace = text.lastIndexOf('}');
        for (int at = text.indexOf("${"); at >= 0 && at < lastBrace; at = text.indexOf("${", at + 2)) {
            for (; counted < at; counted++) {
                line += text.charAt(counted) == '\n' ? 1 : 0;
            }
            int dollars = 1;
            while (at >= dollars && text.charAt(at - dollars) == '$') {
                dollars++;
            }
            if (secret || dollars == 2) {
                dollars(line, dollars, PlaceholderResolver.namesEntry(text, at));
            }
        }
    }

    private void dollars(int line, int dollars, boolean reference) {
        if (secret && reference && dollars > 1) {
            add(
                    line,
                    "two dollar signs before {GROUP/NAME} are an escape, so a program that reads this entry itself gets"
                            + " only one; read the value through a placeholder to get it as written");
        } else if (secret && !reference && !isForSpring()) {
            add(
                    line,
                    "a value contains ${...}. Store delivers it as written, but a Spring application would replace it as"
                            + " its own placeholder");
        } else if (!reference && !PlaceholderResolver.keepsDollars(name.toString(), secret, dollars)) {
            add(
                    line,
                    "$${ will not arrive as written, but as ${, where placeholders are resolved; write $$$${ to get $${, or"
                            + " ${, which needs no escape unless GROUP/NAME follows");
        }
    }
}
