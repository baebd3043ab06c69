package dev.store.server.configuration.delivery.spring;

import static dev.store.server.configuration.delivery.spring.FakeEntries.unlimited;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which configuration documents a Spring application gets, and with which values. The differential tests confirm
 * these results against the real Spring Cloud Config Server.
 */
class ConfigLoaderTest {
    private static List<SpringDocument> load(String name, String content, String profiles) {
        return new FakeEntries(Map.of(name, content)).load(profiles, CloudPlatform.NONE);
    }

    @Test
    void aPropertiesFileHasSeveralDocuments() {
        String file = "a=base\r\n#---\r\nspring.config.activate.on-profile=prod\r\na=prod\r\n!---\r\nlist[]=é, 2\r\n";

        assertThat(MergedFiles.properties(load("app.properties", file, "default"), true, unlimited()))
                .isEqualTo("a: base\nlist[0]: é\nlist[1]: 2\n");
        assertThat(MergedProperties.of(load("app.properties", file, "prod"), unlimited()))
                .containsEntry("a", "prod");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            onProfile: prod;                    1; 0
            ON_PROFILE: [test, prod];           1; 0
            on-profile: '!prod';                0; 1
            on-profile: prod && !(eu | us);     1; 0
            on-profile: '';                     1; 1
            on-cloud-platform: kubernetes;      0; 0
            onCloudPlatform: none;              1; 1
            """)
    void aConditionCountsInEverySpelling(String condition, int forProd, int forDev) {
        String file = "spring.config.activate:\n  " + condition;

        assertThat(load("app.yml", file, "prod")).hasSize(forProd);
        assertThat(load("app.yml", file, "dev")).hasSize(forDev);
    }

    @Test
    void theCloudPlatformIsThatOfTheServer() {
        CloudPlatform platform =
                CloudPlatform.detect(Map.of("KUBERNETES_SERVICE_HOST", "h", "KUBERNETES_SERVICE_PORT", "443"));
        FakeEntries entries =
                new FakeEntries(Map.of("app.yml", "spring.config.activate.on-cloud-platform: Kubernetes"));

        assertThat(entries.load("prod", platform)).hasSize(1);
        assertThat(entries.load("prod", CloudPlatform.detect(Map.of()))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            app.yml;      spring.profiles: test;                             spring.profiles in store:g/app.yml
            app.yml;      spring.config.import: none.yml;                    g/none.yml does not exist
            app.yml;      spring.config.import: classpath:a.yml;             cannot import classpath:a.yml
            app.yml;      spring.config.activate.on-profile: a & b | c;      malformed profile expression
            app.yml;      spring.config.activate.on-cloud-platform: k8s;     unknown platform "k8s"
            app-prod.yml; spring.profiles.include: db;                       not allowed in a profile-specific entry
            app.yml;      a: !Ref b;                                         at 1:4, the tag !Ref
            """)
    void invalidConfigurationIsRefusedWithItsCause(String name, String content, String message) {
        assertThatThrownBy(() -> load(name, content, "prod"))
                .isInstanceOf(SpringErrors.RequestException.class)
                .hasMessageContaining(message);
    }

    @Test
    void scalarsHaveTheTypesOfYaml11() {
        List<SpringDocument> documents =
                load("app.yml", "a: [0644, yes, off, 1_000, 12:30, 0.75, '0644', 'no', 08, ~]", "x");

        assertThat(MergedFiles.yaml(documents, true, unlimited()).replace("\n- ", " "))
                .isEqualTo("a: 420 true false 1000 750 0.75 '0644' 'no' '08' ''\n");
    }

    @Test
    void keysInBracketsStayWholeAndTheirMapsAreMerged() {
        List<SpringDocument> documents = load("app.yml", """
                limits: {'[a.example]': {rate: 1, hosts: [x, y]}}
                errors: {404: missing}
                codes: {0: zero, 1: one}
                ---
                limits: {'[b.example]': 2, '[a.example]': {hosts: [z]}}
                errors: {999999999: broken}
                codes: {1: first}
                routes: [{'[/v1.0]': 3}]
                """, "x");

        assertThat(MergedFiles.tree(documents, true, unlimited()))
                .isEqualTo(Map.of(
                        "limits[a.example]",
                        Map.of("rate", BigInteger.ONE, "hosts", List.of("z")),
                        "limits[b.example]",
                        BigInteger.TWO,
                        "errors[404]",
                        "missing",
                        "errors[999999999]",
                        "broken",
                        "codes",
                        List.of("zero", "first"),
                        "routes",
                        List.of(Map.of("[/v1.0]", BigInteger.valueOf(3)))));
    }

    @Test
    void expansionIsLimited() {
        String profiles = IntStream.range(0, 65).mapToObj(i -> "p" + i).collect(Collectors.joining(","));
        String imports = "optional:a.yml,".repeat(101);
        String doubling = IntStream.range(0, 30)
                .mapToObj(i -> "p" + i + "=${p" + (i + 1) + "}${p" + (i + 1) + "}" + "x".repeat(5_000) + "\n")
                .collect(Collectors.joining());

        assertThatThrownBy(() -> load("app.yml", "spring.profiles.include: " + profiles, "x"))
                .hasMessageContaining("more than 64 profiles");
        assertThatThrownBy(() -> load("app.yml", "spring.config.import: " + imports, "x"))
                .hasMessageContaining("more than 100 imports");
        assertThatThrownBy(() -> load("app.properties", "a=1\n#---\n".repeat(2_001), "x"))
                .hasMessageContaining("more than 2000 documents");
        assertThatThrownBy(() -> MergedFiles.properties(load("app.properties", doubling, "x"), true, unlimited()))
                .hasMessageContaining("placeholders expand to more than");
    }
}
