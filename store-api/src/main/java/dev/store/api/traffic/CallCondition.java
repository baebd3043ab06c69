package dev.store.api.traffic;

import com.google.re2j.Pattern;
import dev.store.api.text.PrintableText;
import dev.store.api.text.RegexText;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficValueMatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The compiled conditions of one match of a route. A call must satisfy all of them. */
final class CallCondition {
    /**
     * One condition.
     *
     * @param of the attribute that is tested, such as {@code path}
     * @param expected a description of the test, such as {@code begins with "/v2"}
     * @param value extracts the attribute from a call; returns null if it is absent
     */
    private record Part(
            String of,
            String expected,
            Function<NormalizedCall, @Nullable String> value,
            Predicate<@Nullable String> test) {}

    private final List<Part> parts = new ArrayList<>();

    private CallCondition() {}

    static CallCondition of(TrafficMatch match) {
        CallCondition condition = new CallCondition();
        condition.path(match);
        if (match.getMethodsCount() > 0) {
            List<String> methods = List.copyOf(match.getMethodsList());
            condition.add(
                    "method",
                    "is " + String.join(" or ", methods),
                    NormalizedCall::method,
                    seen -> methods.stream().anyMatch(method -> method.equalsIgnoreCase(seen)));
        }
        if (match.getHostsCount() > 0) {
            List<String> hosts = match.getHostsList().stream()
                    .map(host -> host.toLowerCase(Locale.ROOT))
                    .toList();
            condition.add(
                    "host",
                    "is " + String.join(" or ", hosts),
                    NormalizedCall::host,
                    seen -> hosts.stream().anyMatch(host -> seen != null && isHost(host, seen)));
        }
        for (TrafficValueMatch header : match.getHeadersList()) {
            String name = header.getName().toLowerCase(Locale.ROOT);
            condition.value("header " + name, header, call -> call.header(name));
        }
        for (TrafficValueMatch parameter : match.getQueryList()) {
            condition.parameter(parameter);
        }
        return condition;
    }

    private void parameter(TrafficValueMatch match) {
        String of = "parameter " + match.getName();
        Function<NormalizedCall, @Nullable String> value = call -> call.parameter(match.getName());
        TrafficValueMatch raw = QueryValues.inAnyEncoding(match);
        if (raw.equals(match)) {
            value(of, match, value);
            return;
        }
        String test = match.hasExact() ? "is " : match.getPrefix().isEmpty() ? "ends with " : "begins with ";
        String expected = test + shown(match.getExact() + match.getPrefix() + match.getSuffix());
        addValueTest(of, match, expected, value, matcher(raw.getRegex()));
    }

    private void path(TrafficMatch match) {
        if (!match.getPath().isEmpty()) {
            List<String> paths = RequestPaths.spellings(match.getPath(), false);
            add(
                    "path",
                    "is " + shown(match.getPath()),
                    NormalizedCall::path,
                    seen -> seen != null && paths.contains(seen));
        }
        if (!match.getPathPrefix().isEmpty()) {
            List<String> prefixes = RequestPaths.spellings(match.getPathPrefix(), true);
            add(
                    "path",
                    "begins with " + shown(match.getPathPrefix()),
                    NormalizedCall::path,
                    seen -> seen != null && prefixes.stream().anyMatch(seen::startsWith));
        }
        if (!match.getPathRegex().isEmpty()) {
            Predicate<String> pattern = matcher(match.getPathRegex());
            add(
                    "path",
                    "matches " + shown(match.getPathRegex()),
                    NormalizedCall::path,
                    seen -> seen != null && pattern.test(seen));
        }
    }

    private static Predicate<String> matcher(String regex) {
        Pattern pattern = RegexText.compileStored(regex);
        return text -> RegexText.matches(pattern, text);
    }

    private static boolean isHost(String wanted, String host) {
        return wanted.equals("*")
                || (wanted.startsWith("*.")
                        ? host.length() >= wanted.length() && host.endsWith(wanted.substring(1))
                        : host.equals(wanted));
    }

    private void value(String of, TrafficValueMatch match, Function<NormalizedCall, @Nullable String> value) {
        if (match.hasExact()) {
            addValueTest(of, match, "is " + shown(match.getExact()), value, match.getExact()::equals);
        } else if (!match.getPrefix().isEmpty()) {
            addValueTest(
                    of,
                    match,
                    "begins with " + shown(match.getPrefix()),
                    value,
                    seen -> seen.startsWith(match.getPrefix()));
        } else if (!match.getSuffix().isEmpty()) {
            addValueTest(
                    of,
                    match,
                    "ends with " + shown(match.getSuffix()),
                    value,
                    seen -> seen.endsWith(match.getSuffix()));
        } else if (!match.getRegex().isEmpty()) {
            addValueTest(of, match, "matches " + shown(match.getRegex()), value, matcher(match.getRegex()));
        } else {
            boolean present = (!match.hasPresent() || match.getPresent()) != match.getInvert();
            add(of, present ? "is present" : "is absent", value, seen -> (seen != null) == present);
        }
    }

    /** Adds a condition on a value. As in Envoy, an absent value fails the test even if the test is inverted. */
    private void addValueTest(
            String of,
            TrafficValueMatch match,
            String expected,
            Function<NormalizedCall, @Nullable String> value,
            Predicate<String> test) {
        boolean wanted = !match.getInvert();
        add(
                of,
                wanted ? expected : "is present, and not: " + expected,
                value,
                seen -> seen != null && test.test(seen) == wanted);
    }

    private void add(
            String of,
            String expected,
            Function<NormalizedCall, @Nullable String> value,
            Predicate<@Nullable String> test) {
        parts.add(new Part(of, expected, value, test));
    }

    boolean matches(NormalizedCall call) {
        for (Part part : parts) {
            if (!part.test.test(part.value.apply(call))) {
                return false;
            }
        }
        return true;
    }

    /** Describes why the call matches, or the first condition that it fails. */
    String reason(NormalizedCall call) {
        List<String> held = new ArrayList<>();
        for (Part part : parts) {
            String value = part.value.apply(call);
            if (!part.test.test(value)) {
                return part.of + " is " + (value == null ? "absent" : shown(value)) + " (expected: " + part.expected
                        + ")";
            }
            held.add(part.of + " " + part.expected);
        }
        return held.isEmpty() ? "matches every call" : String.join(", ", held);
    }

    private static String shown(String text) {
        return PrintableText.of(text);
    }
}
