package dev.store.server.configuration.content.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.ConfigType;
import dev.store.seeds.Cases;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that a value which is inserted without parsing the content would be inserted in the same way after parsing. */
class YamlQuotingTest {
    private static final String PLACEHOLDER = "${g/n}";
    private static final List<String> POSITIONS = List.of(
            "@", "a: @", "a: x@", "a: @x", "a: x@x", "a: '@'", "a: \"@\"", "a: |\n  @", "a: >\n  @", "@: 1", "# @");
    private static final List<String> PARTS = List.of(
            "a", "db", "0", "17", "no", "null", "/", "_", "-", ".", ":", " ", ",", "?", "&", "*", "!", "%", "@", "`",
            "|", ">", "<<", "=", "~", "]", "}", "[", "{", "#", "'", "\"", "\\", "\t", "\n", "é", "---", "0x", "e");

    @Test
    void aValueThatFitsAnywhereIsUnchangedAtEveryPosition() {
        AtomicInteger fitting = new AtomicInteger();
        Cases.check(
                6_000,
                List.of(new Quoting.Value("jdbc:postgresql://db:5432/shop?a=1&b=2", null, true)),
                random -> new Quoting.Value(
                        String.join("", Cases.listOf(random, 4, () -> Cases.oneOf(random, PARTS))),
                        random.nextInt(3) > 0
                                ? null
                                : Cases.oneOf(
                                        random,
                                        List.of(ConfigType.CONFIG_TYPE_TEXT, ConfigType.CONFIG_TYPE_PROPERTIES)),
                        random.nextBoolean()),
                value -> {
                    if (YamlQuoting.fitsAnywhere(value)) {
                        fitting.incrementAndGet();
                        POSITIONS.forEach(position -> assertThat(written(position, value))
                                .as(position)
                                .isEqualTo(value.text()));
                    }
                });
        assertThat(fitting).hasValueGreaterThan(200);
    }

    private static String written(String position, Quoting.Value value) {
        int start = position.indexOf('@');
        return String.valueOf(new YamlQuoting(position.replace("@", PLACEHOLDER))
                .atPosition(start, start + PLACEHOLDER.length(), value));
    }
}
