package dev.store.compat.differential.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/** Generates sets of configuration files with few names, so that documents, profiles, imports and keys often collide. */
final class RandomRepositories {
    private static final List<String> PROFILES = List.of("dev", "prod", "eu", "db");
    private static final List<String> BASES = List.of("application", "application", "shop", "shop", "extra", "more");
    private static final List<String> KEYS =
            List.of("a", "b", "c", "a.b", "a.b.c", "db.url", "db.user", "list", "list[0]", "list[0].x");

    /** These are rare, because the merged files of an application that has one are not compared. */
    private static final List<String> KEYS_IN_BRACKETS = List.of("list[1]", "m[k.v]");

    private static final List<String> SCALARS = List.of(
            "yes",
            "No",
            "OFF",
            "y",
            "~",
            "null",
            "007",
            "08",
            "0o17",
            "0x1F",
            "0b11",
            "1_000",
            "+12",
            "-0",
            "12:30",
            "1:2:3.5",
            "1.10",
            "1e3",
            ".5",
            "5.",
            "-.inf",
            "2026-01-02",
            "12345678901234567890",
            "1.0.0",
            "plain text",
            "'yes'",
            "\"0644\"",
            "''",
            "${a}",
            "${b:none}",
            "x-${c}",
            "${db.url:${a:1}}",
            "${HOST}",
            "http://h:80/?a=b");
    private static final List<String> YAML_VALUES =
            List.of("[]", "{}", "[1, two]", "[{x: 1}, {x: on}]", "{b: 1, d: {c: 2}}", "{1: one, off: 2}", "[[1], [2]]");
    private static final List<String> CONDITIONS = List.of(
            "dev", "prod", "default", "!prod", "dev,eu", "prod & eu", "prod & !(eu | db)", "!dev & !prod", "db | eu");
    private static final List<String> SPELLINGS = List.of("on-profile", "on-profile", "onProfile", "ON_PROFILE");

    private final Random random;

    RandomRepositories(long seed) {
        random = new Random(seed);
    }

    Repository next(String label) {
        Map<String, String> files = new LinkedHashMap<>();
        for (int i = 3 + random.nextInt(8); i > 0; i--) {
            boolean specific = random.nextInt(3) == 0;
            String base = pick(BASES);
            String extension =
                    base.startsWith("ap") || base.equals("shop") ? pick(List.of("yml", "yaml", "properties")) : "yml";
            files.put(
                    base + (specific ? "-" + pick(PROFILES) : "") + "." + extension,
                    file(extension.startsWith("y"), specific));
        }
        List<String> requests = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String profiles = random.nextInt(5) == 0 ? "default" : profiles();
            requests.add(pick(List.of("shop", "shop", "shop,extra", "other")) + "/" + profiles);
        }
        return new Repository(label, files, requests);
    }

    private String profiles() {
        return pick(PROFILES) + (random.nextBoolean() ? "," + pick(PROFILES) : "");
    }

    private String file(boolean yaml, boolean specific) {
        // Documents can run together, and two spellings in one document are the listed difference spring-two-spellings.
        String spelling = pick(SPELLINGS);
        List<String> documents = new ArrayList<>();
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            documents.add(document(yaml, specific, spelling).entrySet().stream()
                    .map(property -> (yaml
                                    ? "'" + property.getKey() + "': "
                                    : property.getKey() + pick(List.of("=", " = ", ": ", " ")))
                            + property.getValue() + "\n")
                    .collect(Collectors.joining()));
        }
        String separator = yaml
                ? "---\n"
                : pick(List.of("#---\n", "#---\n", "!---\n", "\n#--- \n\n", "# c\n#---\n", "#---\n# c\n"));
        String text = String.join(separator, documents);
        return random.nextInt(5) == 0 ? text.replace("\n", "\r\n") : text;
    }

    private Map<String, String> document(boolean yaml, boolean specific, String spelling) {
        Map<String, String> properties = new LinkedHashMap<>();
        List<String> keys = new ArrayList<>(KEYS);
        if (random.nextInt(4) == 0) {
            keys.addAll(KEYS_IN_BRACKETS);
        }
        Collections.shuffle(keys, random);
        for (String key : keys.subList(0, random.nextInt(4))) {
            properties.put(key, yaml && random.nextInt(5) == 0 ? pick(YAML_VALUES) : pick(SCALARS));
        }
        String quote = yaml ? "'" : "";
        boolean conditional = random.nextInt(3) == 0;
        if (conditional) {
            properties.put("spring.config.activate." + spelling, quote + pick(CONDITIONS) + quote);
        }
        if (random.nextInt(15) == 0) {
            properties.put(
                    "spring.config.activate.on-cloud-platform", pick(List.of("kubernetes", "none", "Cloud-Foundry")));
        }
        if (random.nextInt(4) == 0) {
            properties.put(
                    "spring.config.import",
                    pick(List.of("optional:extra.yml", "optional:more.yml", "optional:more.yml,optional:extra.yml")));
        }
        if (random.nextInt(8) == 0) {
            properties.put("spring.profiles.group." + pick(PROFILES), profiles());
        }
        if (random.nextInt(conditional || specific ? 60 : 8) == 0) {
            properties.put("spring.profiles." + pick(List.of("include", "include", "active", "default")), profiles());
        }
        return properties;
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
