package dev.store.server.configuration.delivery.spring;

import static dev.store.server.configuration.delivery.spring.FakeEntries.unlimited;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.Fuzz;
import java.util.List;
import java.util.Map;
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
    void jsonIsServedOrRefused() {
        fuzz("app.json", "{\"a\": {\"b\": [1, 2.5e3, null, {}], \"c\": \"${a.b[0]}\"}}");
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
