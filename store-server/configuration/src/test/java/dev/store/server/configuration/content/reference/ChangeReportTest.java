package dev.store.server.configuration.content.reference;

import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGetRequest;
import dev.store.api.v1.ConfigType;
import dev.store.seeds.Cases;
import dev.store.server.configuration.model.Reference;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.testing.ReferringNode;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the verdicts of the check, which skips most work, with reading every entry resolved and parsing the result. */
@Tag("slow")
class ChangeReportTest extends ReferringNode {
    private static final List<String> TARGETS = List.of("lib/a", "lib/b", "lib/secret");
    private static final List<String> USERS = List.of("app/u", "app/v", "app/w", "app/x", "spring/s", "spring/t");

    private static final List<String> VALUES = List.of(
            "plain",
            "other",
            "8080",
            "it's",
            "a: b",
            "two\\nlines",
            "@first",
            "--",
            "spring.config.import",
            "store:lib/b",
            "store:lib/none",
            "spring.profiles",
            "${lib/b:x}",
            "${lib/secret:y}",
            "${app/u}");

    /** The contents of a user, in which each P becomes a placeholder. */
    private static final Map<ConfigType, List<String>> CONTENTS = new TreeMap<>(Map.of(
            ConfigType.CONFIG_TYPE_YAML,
            List.of(
                    "url: P",
                    "url: 'P'",
                    "url: P/P",
                    "url: >\n  P",
                    "\"P\": \"P\"",
                    "plain: 1\nP: 2",
                    "url: !!int P",
                    "spring.config.import: P",
                    "spring.config.import: store:lib/a\nurl: P"),
            ConfigType.CONFIG_TYPE_JSON,
            List.of("{\"url\": \"P\"}", "{\"P\": \"P\"}"),
            ConfigType.CONFIG_TYPE_PROPERTIES,
            List.of("url=P", "P=P"),
            ConfigType.CONFIG_TYPE_TOML,
            List.of("url = 'P'"),
            ConfigType.CONFIG_TYPE_XML,
            List.of("<a><!-- P --></a>"),
            ConfigType.CONFIG_TYPE_DOTENV,
            List.of("URL=P")));

    private enum Outcome {
        WORKS,
        UNRESOLVED,
        REJECTED_BY_SPRING
    }

    @Test
    void aChangeReportsExactlyTheUsersThatStopWorking() {
        AtomicInteger broken = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        Cases.run(15, random -> {
            // An entry keeps its type, so each run has its own entries.
            String suffix = "-" + runs.incrementAndGet();
            List<String> users = USERS.stream().map(user -> user + suffix).toList();
            List<ConfigDraft.Builder> drafts = new ArrayList<>();
            TARGETS.forEach(target -> drafts.add(target(random, target, "app/u" + suffix)));
            users.forEach(user -> drafts.add(user(random, user, users)));
            publish("root", drafts.toArray(ConfigDraft.Builder[]::new));
            Map<String, Outcome> before = outcomes(users);
            for (int step = 0; step < 12; step++) {
                String target = Cases.oneOf(random, TARGETS);
                List<String> warnings = read(target).isPresent() && random.nextInt(8) == 0
                        ? config("root").delete(deletion(target)).getWarningsList()
                        : publish("root", target(random, target, "app/u" + suffix));
                Map<String, Outcome> after = outcomes(users);

                assertThat(named(warnings, " cannot be resolved", users))
                        .as("%s", warnings)
                        .isEqualTo(newly(Outcome.UNRESOLVED, before, after));
                assertThat(named(warnings, " cannot be loaded by Spring", users))
                        .as("%s", warnings)
                        .isEqualTo(newly(Outcome.REJECTED_BY_SPRING, before, after));
                broken.addAndGet(newly(Outcome.UNRESOLVED, before, after).size());
                before = after;
            }
            ConfigDeleteRequest.Builder all = deletion(users.getFirst()).toBuilder();
            users.stream().skip(1).forEach(user -> all.addDeletionsBuilder().setKey(key(user)));
            config("root").delete(all.build());
        });
        assertThat(broken).hasValueGreaterThan(20);
    }

    private static ConfigDraft.Builder target(Random random, String name, String user) {
        String content = List.of("x", "y").stream()
                .filter(_ -> random.nextInt(10) > 0)
                .map(key -> key + ": \"" + Cases.oneOf(random, random.nextBoolean() ? VALUES.subList(0, 2) : VALUES)
                        + "\"\n")
                .collect(Collectors.joining("", "z: 1\n", ""));
        return yaml(name, content.replace("app/u", user)).setSecret(name.equals("lib/secret"));
    }

    private static ConfigDraft.Builder user(Random random, String name, List<String> users) {
        ConfigType type = random.nextBoolean()
                ? ConfigType.CONFIG_TYPE_YAML
                : Cases.oneOf(random, List.copyOf(CONTENTS.keySet()));
        String content = Pattern.compile("P")
                .matcher(Cases.oneOf(random, CONTENTS.getOrDefault(type, List.of())))
                .replaceAll(_ -> "\\${"
                        + (random.nextInt(6) == 0
                                ? Cases.oneOf(random, users) + ":url"
                                : Cases.oneOf(random, TARGETS) + Cases.oneOf(random, List.of(":x", ":y", ":y", "")))
                        + "}");
        return typed(name, type, content);
    }

    private static Set<String> named(List<String> warnings, String problem, List<String> users) {
        return users.stream()
                .filter(user -> warnings.stream().anyMatch(warning -> warning.startsWith(user + problem)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> newly(Outcome outcome, Map<String, Outcome> before, Map<String, Outcome> after) {
        return after.keySet().stream()
                .filter(user -> after.get(user) == outcome && before.get(user) != outcome)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Map<String, Outcome> outcomes(List<String> users) {
        Map<String, Outcome> outcomes = new TreeMap<>();
        for (String user : users) {
            Optional<Content> content = read(user).filter(found -> importsWork(found, new HashSet<>()));
            boolean rejected = user.startsWith("spring/")
                    && content.filter(SpringImports::isRejected).isPresent();
            outcomes.put(
                    user,
                    content.isEmpty() ? Outcome.UNRESOLVED : rejected ? Outcome.REJECTED_BY_SPRING : Outcome.WORKS);
        }
        return outcomes;
    }

    private boolean importsWork(Content content, Set<EntryName> seen) {
        seen.add(content.name());
        return SpringImports.resolved(content).stream()
                .filter(reference -> reference.kind() == Reference.Kind.IMPORT
                        && !reference.isPattern()
                        && !seen.contains(reference.target()))
                .allMatch(reference -> read(reference.target().toString())
                        .filter(target -> !SpringImports.isRejected(target) && importsWork(target, seen))
                        .isPresent());
    }

    /** An entry as a client gets it; empty if it is missing or cannot be resolved. */
    private Optional<Content> read(String name) {
        try {
            ConfigEntry entry = config("root")
                    .get(ConfigGetRequest.newBuilder()
                            .setNamespace(namespace)
                            .setKey(key(name))
                            .setResolve(true)
                            .build())
                    .getEntry();
            return Optional.of(new Content(EntryName.of(namespace, key(name)), entry));
        } catch (StatusRuntimeException e) {
            assertThat(GrpcErrors.fromGrpc(e).code())
                    .isIn(ErrorCode.PLACEHOLDER_UNRESOLVED, ErrorCode.CONFIG_NOT_FOUND);
            return Optional.empty();
        }
    }
}
