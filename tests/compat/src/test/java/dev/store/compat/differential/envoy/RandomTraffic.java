package dev.store.compat.differential.envoy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates policies and requests from a small vocabulary, so that routes overlap and requests match them often. */
final class RandomTraffic {
    /** Names that differ only in case, or in what Envoy takes for a port, are included on purpose. */
    static final List<String> SERVICES = List.of("shop", "Shop", "shop:v2", "card", "a@b_c.d");

    /** A name with a colon cannot be that of a configuration entry. */
    static final List<String> WITH_POLICY =
            SERVICES.stream().filter(service -> !service.contains(":")).toList();

    private static final List<String> CLAIMED =
            List.of("api.test", "API.test", "pay.api.test", "*.api.test", "*.test", "*");
    private static final List<String> HOSTS = List.of(
            "api.test",
            "Api.Test:8080",
            "api.test.",
            "pay.api.test",
            "x.y.api.test",
            "other.test",
            "unknown",
            "SHOP",
            "shop:80",
            "shop:v2:80");
    private static final List<String> PATHS =
            List.of("/", "/a", "/a/", "/a/b", "/ab", "/b", "/b/a", "/café", "/a%2Fb", "/.", "/%61", "/a//b");
    private static final List<String> SEGMENTS = List.of(
            "a",
            "a",
            "a",
            "b",
            "b",
            "ab",
            "",
            ".",
            "..",
            "%61",
            "%2e%2E",
            "caf%C3%A9",
            "caf%c3%a9",
            "a%2fb",
            "7",
            "x.png",
            ".a",
            "a;b",
            "a\\b",
            "{a}",
            "a|b^",
            "%7e%7B",
            "%",
            "[a]");
    private static final List<String> PATH_REGEXES =
            List.of("/a/[0-9]+", "/a.*", ".*\\.png", "^/b/(a|b)$", "/a|/b", "/[ab]/.*", "(?i)/A/b", "/ab?", "/a/b.*");
    private static final List<String> ATOMS = List.of(
            "a",
            ".",
            "[a-z0-9]",
            "[^/]",
            "\\pL",
            "\\p{Greek}",
            "\\PN",
            "[\\pL\\pN]",
            "\\d",
            "\\W",
            "\\x{41}",
            "\\Qa{9}\\E",
            "[]{]",
            "é",
            "(?i)",
            "\\b",
            "[[:alpha:]]",
            "\\C",
            "(?P<n>a)",
            "\\p{Any}",
            "\\p{Cn}",
            "\\p{LC}",
            "\\z",
            "{");
    private static final List<String> COUNTS =
            List.of("", "", "*", "+?", "{2}", "{0}", "{1,20}", "{1,64}", "{31}", "{33,}", "{250}", "{1000}", "{0,501}");
    private static final List<String> VALUES = List.of("1", "01", "True", "a@b.test", "a b", "é", "");
    private static final List<String> SENT_VALUES =
            List.of("1", "01", "True", "true", "a@b.test", "a%40b.test", "a+b", "a%20b", "%C3%A9", "");

    /** @param host empty to call the service by its name */
    record Request(String service, String method, String host, String path, Map<String, String> headers) {}

    private final Random random;

    RandomTraffic(long seed) {
        random = new Random(seed);
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String sometimes(int percent, Supplier<String> field) {
        return random.nextInt(100) < percent ? field.get() : "";
    }

    private String several(int most, String separator, Supplier<String> item) {
        return Stream.generate(item).limit(1L + random.nextInt(most)).collect(Collectors.joining(separator));
    }

    private static String mapping(String... fields) {
        return Stream.of(fields).filter(field -> !field.isEmpty()).collect(Collectors.joining(", ", "{", "}"));
    }

    private String quoted(List<String> choices) {
        return "'" + oneOf(choices) + "'";
    }

    /** A policy in YAML, which Store may refuse. It starts with the given route. */
    String policy(String firstRoute) {
        return mapping(
                "subsets: {one: {version: 1}, two: {version: 2}}",
                "routes: [" + firstRoute + ", " + several(4, ", ", this::route)
                        + sometimes(40, () -> ", " + mapping(targets())) + "]",
                sometimes(30, this::rules),
                sometimes(
                        30,
                        () -> "balancing: "
                                + oneOf(List.of(
                                        "random",
                                        "weighted",
                                        "peak-ewma",
                                        "least-requests",
                                        "consistent-hash, hashHeader: X-A"))),
                sometimes(20, () -> "slowStart: " + oneOf(List.of("1ms", "1h"))),
                sometimes(
                        20,
                        () -> "ejection: {maxPercent: " + oneOf(List.of(0, 100)) + ", time: "
                                + oneOf(List.of("1ms", "1h")) + "}"),
                sometimes(20, () -> "breaker: {maxRetries: 1, maxRequests: 2147483647}, failoverZones: [a, é]"));
    }

    private String rules() {
        return oneOf(List.of(
                "timeout: 24h",
                "retry: {attempts: 10, backoff: 24h}",
                "retry: {attempts: 2, on: [4xx, 5xx, not_found, reset], perTryTimeout: 1h}",
                "rateLimit: {requests: 2147483647, per: 7ms}",
                "rateLimit: {requests: 1, per: 24h, burst: 100000}",
                "fault: {delay: 1ms, delayPercent: 1}"));
    }

    private String route() {
        String matches = "matches: [" + several(2, ", ", this::match) + "]";
        if (random.nextInt(10) == 0) {
            return mapping(matches, "redirect: {path: " + quoted(PATHS) + "}", sometimes(30, this::rules));
        }
        return mapping(
                matches,
                targets(),
                sometimes(
                        30,
                        () -> "rewrite: " + mapping("path: " + quoted(PATHS), sometimes(20, () -> "host: api.test"))),
                sometimes(
                        10, () -> "mirror: {service: " + quoted(SERVICES) + ", percent: " + oneOf(List.of(0, 1)) + "}"),
                sometimes(
                        20,
                        () -> "requestHeaders: "
                                + oneOf(List.of("{set: {X-A: 1, x-b: '%é%'}}", "{remove: [x-a]}", "{add: {x-b: ''}}"))),
                sometimes(20, this::rules));
    }

    private String targets() {
        List<String> targets = new ArrayList<>(List.of("subset: one", "subset: two", "service: card, subset: two"));
        SERVICES.forEach(service -> targets.add("service: '" + service + "'"));
        Collections.shuffle(targets, random);
        int weight = oneOf(List.of(0, 50, 100));
        return random.nextInt(4) > 0
                ? "target: {" + targets.get(0) + "}"
                : "targets: [{" + targets.get(0) + ", weight: " + weight + "}, {" + targets.get(1) + ", weight: "
                        + (100 - weight) + "}]";
    }

    private String match() {
        return mapping(
                switch (random.nextInt(5)) {
                    case 0 -> "path: " + quoted(PATHS);
                    case 1 -> "pathRegex: " + quoted(PATH_REGEXES);
                    default -> "pathPrefix: " + quoted(PATHS);
                },
                sometimes(30, () -> "hosts: [" + several(2, ", ", () -> quoted(CLAIMED)) + "]"),
                sometimes(20, () -> "methods: [" + oneOf(List.of("get", "POST", "GET, POST")) + "]"),
                sometimes(25, () -> "headers: [" + mapping(header(), sometimes(25, () -> "invert: true")) + "]"),
                sometimes(20, () -> "query: [{name: q, " + test() + "}]"));
    }

    private String header() {
        return switch (random.nextInt(6)) {
            case 0 -> "name: host, " + oneOf(List.of("exact: api.test", "prefix: shop", "suffix: ':80'"));
            case 1 -> "name: x-forwarded-proto, exact: " + oneOf(List.of("http", "https"));
            default -> "name: X-A, " + test();
        };
    }

    private String test() {
        return switch (random.nextInt(5)) {
            case 0 -> "present: " + random.nextBoolean();
            case 1 -> "regex: " + quoted(List.of("[0-9]+", "a.*", "(?i)true"));
            default -> oneOf(List.of("exact: ", "exact: ", "prefix: ", "suffix: ")) + quoted(VALUES);
        };
    }

    /** A regular expression near the limits of RE2, which Store may refuse. */
    String regex() {
        return regex(2);
    }

    private String regex(int depth) {
        return several(
                2,
                oneOf(List.of("", "", "|")),
                () -> (depth > 0 && random.nextBoolean() ? "(" + regex(depth - 1) + ")" : oneOf(ATOMS))
                        + oneOf(COUNTS));
    }

    Request request() {
        String path = "/" + several(3, "/", () -> oneOf(SEGMENTS))
                + sometimes(40, () -> "?" + several(2, "&", () -> "q=" + oneOf(SENT_VALUES)));
        Map<String, String> headers = new TreeMap<>();
        if (random.nextBoolean()) {
            headers.put("x-a", oneOf(SENT_VALUES));
        }
        if (random.nextInt(10) == 0) {
            headers.put("x-forwarded-proto", "https");
        }
        return new Request(
                oneOf(SERVICES), oneOf(List.of("GET", "POST")), sometimes(50, () -> oneOf(HOSTS)), path, headers);
    }
}
