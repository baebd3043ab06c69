package dev.store.server.consul.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.CompactRequest;
import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.OneNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the cached lists of keys follow every change. A list with {@code ?pretty} is never cached. */
class CachedKeyListsTest extends OneNode {
    private static final List<String> FORMS = List.of("?recurse", "?keys", "?keys&separator=/", "?keys&separator=k");

    private ConsulClient consul;
    private String prefix;

    @BeforeEach
    void fill() {
        consul = new ConsulClient(node().server().clientPort());
        prefix = name() + "/";
        put(IntStream.range(0, 60), "1");
    }

    private void put(IntStream numbers, String value) {
        String operations = numbers.mapToObj(i -> """
                        {"KV": {"Verb": "set", "Key": "%s", "Value": "%s"}}""".formatted(
                                key(i), Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))))
                .collect(Collectors.joining(",", "[", "]"));
        assertThat(consul.put("txn", operations).status()).isEqualTo(200);
    }

    private String key(int number) {
        return prefix + "d" + number / 20 + "/k" + number;
    }

    @Test
    void aCachedListEqualsANewOneAndItsIndexRisesOnlyWithTheKeys() {
        Random random = new Random(Long.getLong("store.seed", 100));
        Response before = consul.get("kv/" + prefix + "?recurse");
        for (int step = 0; step < 40; step++) {
            String key = "kv/" + key(random.nextInt(80));
            switch (random.nextInt(5)) {
                case 0 -> consul.put(key, "v" + step);
                case 1 -> consul.put(key + "?flags=" + step, "1");
                case 2 -> consul.delete(key);
                case 3 -> consul.put("kv/other-" + prefix, "v" + step);
                default -> {
                    consul.delete(key);
                    consul.put("kv/other-" + prefix, "v" + step);
                    consul.put("kv/other-" + prefix, "w" + step);
                    node().kv()
                            .compact(CompactRequest.newBuilder()
                                    .setRevision(node().revision())
                                    .build());
                }
            }
            for (String form : FORMS) {
                assertThat(consul.get("kv/" + prefix + form).json())
                        .as("%s at step %d", form, step)
                        .isEqualTo(consul.get("kv/" + prefix + form + "&pretty").json());
            }
            Response after = consul.get("kv/" + prefix + "?recurse");
            assertThat(Long.signum(after.index() - before.index()))
                    .as("step %d", step)
                    .isEqualTo(after.body().equals(before.body()) ? 0 : 1);
            before = after;
        }
    }

    @Test
    void aNewValueRaisesTheIndexOfACachedListOfNames() {
        Response before = consul.get("kv/" + prefix + "?keys&separator=/");

        consul.put("kv/" + key(1), "2");

        Response after = consul.get("kv/" + prefix + "?keys&separator=/");
        assertThat(after.body()).isEqualTo(before.body());
        assertThat(after.index())
                .isGreaterThan(before.index())
                .isEqualTo(consul.get("kv/" + key(1)).index());
    }

    @Test
    void theCachedListsOfSessionsFollowThemAndTheirNode() {
        String scope = "?ns=n" + node().revision();
        List<String> sessions = IntStream.range(0, 40)
                .mapToObj(_ -> consul.put("session/create" + scope, "{}")
                        .json()
                        .get("ID")
                        .asString())
                .toList();
        assertThat(consul.get("session/list" + scope).json()).hasSize(40);
        assertThat(consul.get("session/node/127.0.0.1" + scope).json()).hasSize(40);
        assertThat(consul.get("session/node/other" + scope).json()).isEmpty();

        consul.put("session/destroy/" + sessions.getFirst() + scope, "");

        for (String list : List.of("session/list", "session/node/127.0.0.1")) {
            assertThat(consul.get(list + scope).body())
                    .doesNotContain(sessions.getFirst())
                    .contains(sessions.getLast());
        }
    }

    @Test
    void theEndOfASessionShowsInACachedList() {
        String session = consul.put("session/create", "{}").json().get("ID").asString();
        consul.put("kv/" + key(1) + "?acquire=" + session, "1");
        assertThat(consul.get("kv/" + prefix + "?recurse").body()).contains(session);

        consul.put("session/destroy/" + session, "");

        assertThat(consul.get("kv/" + prefix + "?recurse").body()).doesNotContain(session);
    }

    @Test
    void anotherNamespaceHasItsOwnList() {
        assertThat(consul.get("kv/" + prefix + "?recurse").json()).hasSize(60);

        assertThat(consul.get("kv/" + prefix + "?recurse&ns=other").status()).isEqualTo(404);
    }
}
