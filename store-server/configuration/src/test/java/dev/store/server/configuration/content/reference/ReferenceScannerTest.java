package dev.store.server.configuration.content.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.content.format.PlaceholderResolver;
import dev.store.server.configuration.model.names.EntryName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests which references are found in content. */
class ReferenceScannerTest {
    private static final EntryName NAME = new EntryName("n", "own", "entry");

    private static List<String> scan(ConfigType type, String content) {
        ConfigEntry entry = ConfigEntry.newBuilder()
                .setType(type)
                .setContent(ByteString.copyFromUtf8(content))
                .build();
        return new Content(NAME, entry)
                .references().stream()
                        .map(reference -> reference.kind() + " " + reference.target())
                        .toList();
    }

    @Test
    void theScannerFindsExactlyTheEntriesThatTheResolverReads() {
        List<String> parts = List.of("$", "${", "${", "a/b", "c/", "d", "/", "}", "}", " ", "{");
        Random random = new Random(1);
        int withReferences = 0;
        for (int round = 0; round < 20_000; round++) {
            String text = random.ints(8, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
            Set<String> read = new LinkedHashSet<>();
            var _ = new PlaceholderResolver("n", name -> {
                        read.add("PLACEHOLDER " + name);
                        return ConfigEntry.getDefaultInstance();
                    })
                    .resolve(NAME, ConfigType.CONFIG_TYPE_TEXT, text);

            assertThat(scan(ConfigType.CONFIG_TYPE_TEXT, text)).as(text).containsExactlyElementsOf(read);
            withReferences += read.isEmpty() ? 0 : 1;
        }
        assertThat(withReferences).isGreaterThan(100);
    }

    @Test
    void aPlaceholderThatOnlyTheParsedValueHasIsFound() {
        assertThat(scan(ConfigType.CONFIG_TYPE_YAML, "a: \"\\x24{g/n:k}\"")).containsExactly("PLACEHOLDER g/n");
        assertThat(scan(ConfigType.CONFIG_TYPE_PROPERTIES, "a=${g/n\\:k}")).containsExactly("PLACEHOLDER g/n");
    }

    @Test
    void importsAreFoundInEveryFormatAndSpelling() {
        assertThat(List.of(
                        scan(ConfigType.CONFIG_TYPE_YAML, "a: 1\n---\nspring: {config: {import: ['store:g/n']}}"),
                        scan(ConfigType.CONFIG_TYPE_PROPERTIES, "Spring.Config.IM-PORT[0]=classpath:x;store:g/n"),
                        scan(
                                ConfigType.CONFIG_TYPE_JSON,
                                "{\"spring.config.\\u0069mport\": \"file:${HOME}/x, store:g/n\"}"),
                        scan(ConfigType.CONFIG_TYPE_TOML, "[spring.config]\nimport = 'store:g/n'")))
                .containsOnly(List.of("IMPORT g/n"));
        assertThat(scan(ConfigType.CONFIG_TYPE_YAML, "spring.config.import: ./extra.yml, optional:x-${region}.yml"))
                .containsExactly("IMPORT own/extra.yml", "OPTIONAL_IMPORT own/extra-*.yml", "OPTIONAL_IMPORT own/*");
        assertThat(scan(ConfigType.CONFIG_TYPE_YAML, "import: store:g/n")).isEmpty();
    }
}
