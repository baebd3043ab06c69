package dev.store.server.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import dev.store.api.text.RegexText;
import dev.store.server.compat.consul.Filter.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses Consul's filter expressions. The operators are {@code ==}, {@code !=}, {@code in}, {@code contains},
 * {@code matches} and {@code is empty}, with their negations. They can be combined with {@code and}, {@code or},
 * {@code not} and parentheses.
 */
final class FilterParser {
    private static final int MAX_CHARACTERS = 4_096;
    private static final int MAX_DEPTH = 32;

    /** A quoted string, a word (which may be a selector), or punctuation. */
    private static final Pattern TOKEN =
            Pattern.compile("\\s*(?:(\"(?:[^\"\\\\]|\\\\.)*+\"|`[^`]*+`)|([A-Za-z0-9_./:-]++)|(==|!=|[()\\[\\]]))");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|x\\p{XDigit}{2}|.)");

    private final String text;
    private final FilterType type;
    private final List<Token> tokens = new ArrayList<>();
    private int at;
    private int depth;

    private record Token(String text, boolean quoted) {
        boolean is(String word) {
            return !quoted && text.equals(word);
        }
    }

    /** @param type the type of the objects that are filtered */
    FilterParser(String text, FilterType type) {
        this.type = type;
        this.text = text;
    }

    /** Fails if the text is not a valid filter. */
    Filter parse() {
        if (text.length() > MAX_CHARACTERS) {
            throw wrong("at most " + MAX_CHARACTERS + " characters");
        }
        Matcher matcher = TOKEN.matcher(text);
        int from = 0;
        while (from < text.length() && !text.substring(from).isBlank()) {
            if (!matcher.find(from) || matcher.start() != from) {
                throw wrong("quoted strings, selectors and operators");
            }
            String quoted = matcher.group(1);
            tokens.add(
                    quoted == null
                            ? new Token(matcher.group(2) == null ? matcher.group(3) : matcher.group(2), false)
                            : new Token(unquoted(quoted), true));
            from = matcher.end();
        }
        Predicate<JsonNode> whole = or();
        if (at < tokens.size()) {
            throw wrong("and, or or the end, not " + Json.shown(tokens.get(at).text));
        }
        return new Filter(whole);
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

    private ConsulException wrong(String expected) {
        return ConsulException.badRequest(
                "Failed to create boolean expression evaluator: " + Json.shown(text) + " (expected: " + expected + ")");
    }

    private boolean take(String word) {
        if (at < tokens.size() && tokens.get(at).is(word)) {
            at++;
            return true;
        }
        return false;
    }

    private void demand(String word) {
        if (!take(word)) {
            throw wrong(word);
        }
    }

    private Token next(String expected) {
        if (at >= tokens.size()) {
            throw wrong(expected + " at the end");
        }
        return tokens.get(at++);
    }

    private Predicate<JsonNode> or() {
        Predicate<JsonNode> left = and();
        while (take("or")) {
            left = left.or(and());
        }
        return left;
    }

    private Predicate<JsonNode> and() {
        Predicate<JsonNode> left = not();
        while (take("and")) {
            left = left.and(not());
        }
        return left;
    }

    private Predicate<JsonNode> not() {
        if (++depth > MAX_DEPTH) {
            throw wrong("at most " + MAX_DEPTH + " levels of parentheses and not");
        }
        Predicate<JsonNode> result;
        if (take("not")) {
            result = not().negate();
        } else if (take("(")) {
            result = or();
            demand(")");
        } else {
            result = match();
        }
        depth--;
        return result;
    }

    private Predicate<JsonNode> match() {
        Token first = next("a value or a selector");
        boolean not = take("not");
        if (take("in")) {
            return selector(next("a selector")).contains(first.text, not);
        }
        Selector selector = selector(first);
        if (take("contains")) {
            return selector.contains(next("a value").text, not);
        }
        if (take("matches")) {
            return selector.matches(pattern(next("a pattern").text), not);
        }
        if (not) {
            throw wrong("in, contains or matches after not");
        }
        if (take("is")) {
            boolean filled = take("not");
            demand("empty");
            return selector.isEmpty(filled);
        }
        boolean other = take("!=");
        if (!other) {
            demand("==");
        }
        return selector.equalTo(next("a value").text, other);
    }

    private Selector selector(Token token) {
        if (token.quoted && !token.text.startsWith("/")) {
            throw wrong("a selector, not " + Json.shown(token.text));
        }
        boolean pointer = token.text.startsWith("/");
        List<String> path = new ArrayList<>(
                List.of((pointer ? token.text.substring(1) : token.text).split(pointer ? "/" : "\\.", -1)));
        while (take("[")) {
            path.add(next("a name").text);
            demand("]");
        }
        if (path.contains("")) {
            throw wrong("names between the dots of a selector");
        }
        return new Selector(path, type);
    }

    private com.google.re2j.Pattern pattern(String regex) {
        try {
            return RegexText.compile(regex);
        } catch (com.google.re2j.PatternSyntaxException e) {
            throw wrong("a regular expression, not " + Json.shown(regex));
        }
    }
}
