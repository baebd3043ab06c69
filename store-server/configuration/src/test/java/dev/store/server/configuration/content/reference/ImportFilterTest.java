package dev.store.server.configuration.content.reference;

import static dev.store.api.v1.ConfigType.CONFIG_TYPE_JSON;
import static dev.store.api.v1.ConfigType.CONFIG_TYPE_PROPERTIES;
import static dev.store.api.v1.ConfigType.CONFIG_TYPE_TOML;
import static dev.store.api.v1.ConfigType.CONFIG_TYPE_YAML;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.seeds.Cases;
import dev.store.server.configuration.content.format.ContentParser;
import dev.store.server.configuration.content.format.PlaceholderResolver;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that the filter never rules out an import that Spring's parsers find. */
class ImportFilterTest {
    private static final EntryName NAME = new EntryName("n", "own", "entry");

    /** Each placeholder of the keys and values below gets a part of an import. */
    private static final ConfigEntry PARTS = entry(CONFIG_TYPE_JSON, """
            {"key": "spring.config.import", "tail": "config.import", "last": "import", "t": "t", "to": "store:a/b",
             "all": {"spring.config.import": "store:a/b"}, "rest": {"config": {"import": "store:a/b"}}}""");

    private static final List<String> KEYS = List.of(
            "spring",
            "spring.config",
            "Spring.Config.IM-PORT",
            "spring.config.İmport",
            "config",
            "url",
            "port",
            "_",
            "${g/p:key}",
            "spring.${g/p:tail}",
            "spring.config.im,por${g/p:t}",
            "${g/p:last}",
            "a,url",
            "spring.config.\\u0069mport");
    private static final List<String> VALUES =
            List.of("store:a/b", "${g/p:to}", "${g/p:key}", "${g/p:all}", "${g/p:rest}", "x,url ${g/p:to}", "1");

    private static final List<String> YAML = List.of(
            "K: V\n",
            "\"K\": \"V\"\n",
            "K:\n  K: V\n",
            "K: {\"K\": \"V\", \"K\": \"V\"}\n",
            "V\n",
            "K: &a V\n",
            "*a : V\n",
            "K: *a\n",
            "K:\n  - V\n",
            "? K\n: V\n",
            "K: |\n  K: V\n",
            "# K: V\r",
            "---\n",
            "K: &url V\n",
            "K: !<tag:yaml.org,2002:map> V\n",
            "{\n \"K\": \"V\", \"K\": \"V\"}\n");

    private record Source(ConfigType type, String text) {}

    private static ConfigEntry entry(ConfigType type, String content) {
        return ConfigEntry.newBuilder()
                .setType(type)
                .setContent(ByteString.copyFromUtf8(content))
                .build();
    }

    private static Source source(Random random) {
        ConfigType type = Cases.oneOf(
                random,
                List.of(
                        CONFIG_TYPE_YAML,
                        CONFIG_TYPE_YAML,
                        CONFIG_TYPE_JSON,
                        CONFIG_TYPE_PROPERTIES,
                        CONFIG_TYPE_TOML));
        List<String> lines = switch (type) {
            case CONFIG_TYPE_YAML -> YAML;
            case CONFIG_TYPE_JSON -> List.of("{\"K\":\"V\",\"K\":\"V\"}", "{\"K\":\n{\"K\":[\"V\"]}}");
            case CONFIG_TYPE_TOML -> List.of("\"K\" = \"V\"\n", "[\"K\"]\n", "\"K\" = {\"K\" = 'V'}\n");
            default -> List.of("K=V\n", "K V\n", "V\n", "#K=V\n");
        };
        String shape = Cases.oneOf(random, lines)
                + (type != CONFIG_TYPE_JSON && random.nextBoolean() ? Cases.oneOf(random, lines) : "");
        StringBuilder text = new StringBuilder();
        shape.chars()
                .forEach(c -> text.append(
                        c == 'K' ? Cases.oneOf(random, KEYS) : c == 'V' ? Cases.oneOf(random, VALUES) : (char) c));
        return new Source(type, text.toString());
    }

    @Test
    void contentWithAnImportPassesTheFilter() {
        AtomicInteger imports = new AtomicInteger();
        AtomicInteger ruledOut = new AtomicInteger();
        List<Source> edges = List.of(
                new Source(CONFIG_TYPE_YAML, "url: &a ${g/p:key}\n*a : store:a/b"),
                new Source(CONFIG_TYPE_YAML, "{url: 1, \"${g/p:key}\": \"store:a/b\"}"),
                new Source(CONFIG_TYPE_YAML, "url: 1\rspring: ${g/p:rest}"));
        Cases.check(8_000, edges, ImportFilterTest::source, source -> {
            ConfigEntry entry = entry(source.type, source.text);
            String resolved;
            try {
                ContentParser.check(NAME, source.type, entry.getContent());
                resolved = new PlaceholderResolver("n", _ -> PARTS).resolve(NAME, entry);
            } catch (StoreException _) {
                return;
            }
            if (!SpringImports.written(new Content(NAME, entry)).isEmpty()) {
                assertThat(ImportFilter.mayNameImport(source.text)).isTrue();
            }
            boolean passes = ImportFilter.mayGainImports(source.type, source.text);
            if (!SpringImports.resolved(new Content(NAME, entry(source.type, resolved)))
                    .isEmpty()) {
                imports.incrementAndGet();
                assertThat(passes).isTrue();
            }
            ruledOut.addAndGet(passes ? 0 : 1);
        });
        assertThat(List.of(imports.get(), ruledOut.get())).allMatch(count -> count > 200);
    }

    @Test
    void usualContentNeedsNoParsing() {
        assertThat(List.of(
                        new Source(
                                CONFIG_TYPE_YAML, "spring:\n  datasource:\n    url: ${a/b:u}/${c/d}\nport: ${a/b:p}"),
                        new Source(CONFIG_TYPE_JSON, "{\"a\":1,\"url\":\"${a/b:url}\"}"),
                        new Source(CONFIG_TYPE_PROPERTIES, "spring.datasource.url=${a/b:url}")))
                .noneMatch(source -> ImportFilter.mayGainImports(source.type, source.text));
    }
}
