package dev.store.server.consul.filter;

import dev.store.api.internal.WorkBudget;
import dev.store.api.text.RegexText;
import dev.store.server.consul.filter.ConsulFilter.Selector;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Parses Consul's filter expressions. The operators are {@code ==}, {@code !=}, {@code in}, {@code contains},
 * {@code matches} and {@code is empty}, with their negations. They can be combined with {@code and}, {@code or},
 * {@code not} and parentheses.
 */
public final class FilterParser {
    private static final int MAX_CHARACTERS = 4_096;
    private static final int MAX_DEPTH = 32;

    /** A quoted string, a word (which may be a selector), or punctuation. */
    private static final Pattern TOKEN =
            Pattern.compile("\\s*(?:(\"(?:[^\"\\\\]|\\\\.)*+\"|`[^`]*+`)|([A-Za-z0-9_./:-]++)|(==|!=|[()\\[\\]]))");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|x\\p{XDigit}{2}|.)");

    private final String text;
    private final FilterType type;
    private final List<Token> tokens = new ArrayList<>();
    private int position;
    private int depth;

    private record Token(String text, boolean quoted) {
        boolean is(String word) {
            return !quoted && text.equals(word);
        }
    }

    /** @param type the type of the objects that are filtered */
    public FilterParser(String text, FilterType type) {
        this.type = type;
        this.text = text;
    }

    /** Fails if the text is not a valid filter. */
    public ConsulFilter parse() {
        if (text.length() > MAX_CHARACTERS) {
            throw syntaxError("at most " + MAX_CHARACTERS + " characters");
        }
        Matcher matcher = TOKEN.matcher(text);
        int from = 0;
        while (from < text.length() && !text.substring(from).isBlank()) {
            if (!matcher.find(from) || matcher.start() != from) {
                throw syntaxError("quoted strings, selectors and operators");
            }
            String quoted = matcher.group(1);
            tokens.add(
                    quoted == null
                            ? new Token(matcher.group(2) == null ? matcher.group(3) : matcher.group(2), false)
                            : new Token(unquoted(quoted), true));
            from = matcher.end();
        }
        Predicate<JsonNode> whole = WorkBudget.attempt(WorkBudget.INLINE_STEPS, this::or)
                .orElseThrow(() -> syntaxError("fewer or smaller regular expressions"));
        if (position < tokens.size()) {
            throw syntaxError("and, or or the end, not " + ConsulJson.quoteForError(tokens.get(position).text));
        }
        return new ConsulFilter(whole);
    }

    private static String unquoted(String quoted) {
        String inner = quoted.substring(1, quoted.length() - 1);
        return quoted.charAt(0) == '`'
                ? inner
                : ESCAPE.matcher(inner).replaceAll(found -> Matcher.quoteReplacement(unescaped(found.group(1))));
    }

    /** Decodes the part of a Go escape sequence after the backslash. */
    private static String unescaped(String escape) {
        if (escape.length() > 2) {
            return Character.toString(Integer.parseInt(escape.substring(1), 16));
        }
        int control = "nrt".indexOf(escape);
        return control < 0 ? escape : "\n\r\t".substring(control, control + 1);
    }

    private ConsulException syntaxError(String expected) {
        return ConsulException.badRequest("Failed to create boolean expression evaluator: "
                + ConsulJson.quoteForError(text) + " (expected: " + expected + ")");
    }

    private boolean accept(String word) {
        if (position < tokens.size() && tokens.get(position).is(word)) {
            position++;
            return true;
        }
        return false;
    }

    private void expect(String word) {
        if (!accept(word)) {
            throw syntaxError(word);
        }
    }

    private Token next(String expected) {
        if (position >= tokens.size()) {
            throw syntaxError(expected + " at the end");
        }
        return tokens.get(position++);
    }

    private Predicate<JsonNode> or() {
        Predicate<JsonNode> left = and();
        while (accept("or")) {
            left = left.or(and());
        }
        return left;
    }

    private Predicate<JsonNode> and() {
        Predicate<JsonNode> left = not();
        while (accept("and")) {
            left = left.and(not());
        }
        return left;
    }

    private Predicate<JsonNode> not() {
        if (++depth > MAX_DEPTH) {
            throw syntaxError("at most " + MAX_DEPTH + " levels of parentheses and not");
        }
        Predicate<JsonNode> result;
        if (accept("not")) {
            result = not().negate();
        } else if (accept("(")) {
            result = or();
            expect(")");
        } else {
            result = match();
        }
        depth--;
        return result;
    }

    private Predicate<JsonNode> match() {
        Token first = next("a value or a selector");
        boolean not = accept("not");
        if (accept("in")) {
            return selector(next("a selector")).contains(first.text, not);
        }
        Selector selector = selector(first);
        if (accept("contains")) {
            return selector.contains(next("a value").text, not);
        }
        if (accept("matches")) {
            return selector.matches(pattern(next("a pattern").text), not);
        }
        if (not) {
            throw syntaxError("in, contains or matches after not");
        }
        if (accept("is")) {
            boolean filled = accept("not");
            expect("empty");
            return selector.isEmpty(filled);
        }
        boolean other = accept("!=");
        if (!other) {
            expect("==");
        }
        return selector.equalTo(next("a value").text, other);
    }

    private Selector selector(Token token) {
        if (token.quoted && !token.text.startsWith("/")) {
            throw syntaxError("a selector, not " + ConsulJson.quoteForError(token.text));
        }
        boolean pointer = token.text.startsWith("/");
        List<String> path = new ArrayList<>(
                List.of((pointer ? token.text.substring(1) : token.text).split(pointer ? "/" : "\\.", -1)));
        while (accept("[")) {
            path.add(next("a name").text);
            expect("]");
        }
        if (path.contains("")) {
            throw syntaxError("names between the dots of a selector");
        }
        return new Selector(path, type);
    }

    private com.google.re2j.Pattern pattern(String regex) {
        try {
            return RegexText.compile(regex);
        } catch (com.google.re2j.PatternSyntaxException e) {
            throw syntaxError("a regular expression, not " + ConsulJson.quoteForError(regex));
        }
    }
}
