package dev.store.server.configuration.delivery.spring;

import static dev.store.server.configuration.delivery.spring.FakeEntries.unlimited;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.Fuzz;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Fuzzes Spring's files and paths. Any input must be served or rejected quickly, and never cause an internal error. */
class SpringFilesFuzzTest {
    @Test
    void yamlIsServedOrRefused() {
        fuzz("app.yml", """
                base: &b {x: 0644, on: 1:30.5, l: [[1], {k: ~}]}
                e: {<<: *b, z: !!int '7', '[a.b]': '${base.x:${y}}'}
                spring: {profiles: {include: [a], group: {prod: 'b, c'}}, config.import: 'optional:x.yml[.yml]'}
                ---
                spring.config.activate: {on-profile: 'prod & !(eu | us)', on-cloud-platform: none}
                """);
    }

    @Test
    void propertiesAreServedOrRefused() {
        fuzz("app.properties", "# c\na.b = 1\na.b.c:${a.b}\nl[0].x y\\\n  z\nm[]=\\u00e9, 2\n#---\nl[0]=\\${a}\n");
    }

    @Test
    void aMergedTreeHasExactlyTheMergedProperties() {
        List<String> steps = List.of(".a", ".b", "[0]", "[0]", "[1]", "[7]", "[01]", "[a]", "[a.b]");
        Random random = new Random(Long.getLong("store.seed", 1));
        for (int round = 0; round < 20_000; round++) {
            StringBuilder file = new StringBuilder();
            for (int line = 0; line < 4; line++) {
                file.append('a');
                random.ints(random.nextInt(4), 0, steps.size()).forEach(step -> file.append(steps.get(step)));
                file.append('=').append(line).append('\n');
            }
            List<SpringDocument> documents =
                    new FakeEntries(Map.of("app.properties", file.toString())).load("p", CloudPlatform.NONE);
            Map<String, Object> flat = new HashMap<>();
            try {
                flatten("", MergedFiles.tree(documents, false, unlimited()), flat);
            } catch (SpringErrors.RequestException e) {
                assertThat(e).hasMessageContaining("conflicts with another item");
                continue;
            }
            assertThat(flat).as("%s", file).isEqualTo(MergedProperties.of(documents, unlimited()));
        }
    }

    /** Names the values of a tree as Spring Boot does. */
    private static void flatten(String name, Object node, Map<String, Object> flat) {
        if (node instanceof Map<?, ?> map) {
            map.forEach((key, value) ->
                    flatten(name + (name.isEmpty() || key.toString().startsWith("[") ? "" : ".") + key, value, flat));
        } else if (node instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                flatten(name + "[" + i + "]", list.get(i), flat);
            }
        } else {
            flat.put(name, node);
        }
    }

    @Test
    void jsonIsServedOrRefused() {
        fuzz("app.json", "{\"a\": {\"b\": [1, 2.5e3, null, {},], /* c */ \"c\": \"${a.b[0]}\"}}");
    }

    @Test
    void pathsAreParsedOrRefused() {
        Fuzz.damage(List.of("a,b/dev,eu/x(_)y,z", "l/my-app-prod.yml", "a/p/l/nginx.conf"), path -> {
            try {
                assertThat(ConfigRequest.parse(path, path.length() % 2 == 0).profiles())
                        .isNotEmpty();
            } catch (SpringErrors.RequestException e) {
                assertThat(e).hasMessageNotContaining("Exception");
            }
        });
    }

    private static void fuzz(String name, String sample) {
        Fuzz.damage(List.of(sample), text -> {
            try {
                List<SpringDocument> documents = new FakeEntries(Map.of(name, text)).load("prod", CloudPlatform.NONE);
                assertThat(MergedFiles.properties(documents, false, unlimited()).lines())
                        .hasSize(MergedProperties.of(documents, unlimited()).size());
                assertThat(MergedFiles.yaml(documents, true, unlimited())).isNotEmpty();
            } catch (SpringErrors.RequestException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        });
    }
}
