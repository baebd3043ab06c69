package dev.store.cli.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.nacos.NacosNames;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigType;
import dev.store.cli.layouts.FileTree;
import dev.store.cli.layouts.SpringRepository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code config apply} reads directories and archives. */
class DirectoryReaderTest {
    private static final String MANIFEST = """
            {"entries": [{"file": "pay/.env", "group": "pay", "name": "app.env", "secret": true},
                         {"file": "pay/a.xml", "type": "text", "labels": {"team": "core"}}, {"file": "pay/gone"}]}
            """;
    private static final String NACOS = """
            metadata:
            - {appName: shop, dataId: orders, desc: 订单, group: DEFAULT_GROUP, type: yaml}
            - appName: ''
              dataId: page.json
              desc: null
              group: DEFAULT_GROUP
              type: html
            """;
    private static final String OLD_NACOS = "DEFAULT_GROUP.a.b~yaml.app=shop\r\n";

    @TempDir
    Path root;

    private final Map<String, String> skipped = new TreeMap<>();

    @Test
    void everyFileIsAnEntryOrASchemaOrIsNamedAsSkipped() throws IOException {
        write("pay/a.yaml", "\uFEFFa: 1\r\n", "pay/eu/b.json", "{}", "store.traffic/api.v1.yaml", "service: api.v1");
        write(".schemas/pay.json", "{}", ".schemas/pay/eu/b.json.json", "{}", ".schemas/notes", "");
        write(
                "sub/.git/config",
                "",
                ".github/ci.yml",
                "",
                "README.md",
                "",
                "pay/.env",
                "",
                "pay/a b",
                "",
                "pay/x.png",
                "\0");

        ConfigSet set = read(root);

        assertThat(contents(set))
                .containsOnlyKeys("pay/a.yaml", "pay/eu.b.json", "store.traffic/api.v1")
                .containsEntry("pay/a.yaml", "\uFEFFa: 1\r\n");
        assertThat(set.schemas).containsOnlyKeys("pay/", "pay/eu.b.json");
        assertThat(skipped)
                .containsOnlyKeys(".github/", ".schemas/notes", "README.md", "pay/.env", "pay/a b", "pay/x.png");
    }

    @Test
    void theManifestStatesMetadataAndMayListADeletedFile() throws IOException {
        write("manifest.json", "\uFEFF" + MANIFEST, "pay/.env", "A=1", "pay/a.xml", "<");

        ConfigSet set = read(root);

        assertThat(draft(set, "pay/app.env").getSecret()).isTrue();
        assertThat(draft(set, "pay/a.xml").getType()).isEqualTo(ConfigType.CONFIG_TYPE_TEXT);
        assertThat(draft(set, "pay/a.xml").getLabelsMap()).isEqualTo(Map.of("team", "core"));
        assertThat(skipped).containsOnlyKeys("pay/gone");
    }

    @Test
    void aMistakeInTheManifestNeverMakesASecretPlain() throws IOException {
        write("pay/key", "x", "manifest.json", "{\"entries\": [{\"file\": \"pay/key\", \"secrets\": true}]}");
        assertThatThrownBy(() -> read(root)).hasMessageContaining("unknown field \"secrets\"");

        write("manifest.json", "{\"entries\": [{\"file\": \"pay/kye\", \"secret\": true}]}");
        assertThatThrownBy(() -> read(root)).hasMessageContaining("pay/kye is missing");
    }

    @Test
    void utf16IsConvertedAndOtherEncodingsAreNamed() throws IOException {
        write("pay/a.yaml", "");
        Files.writeString(root.resolve("pay/a.yaml"), "\uFEFFa: ü", StandardCharsets.UTF_16LE);
        assertThat(contents(read(root))).containsEntry("pay/a.yaml", "a: ü");

        Files.writeString(root.resolve("pay/a.yaml"), "a: ü", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> read(root)).hasMessageContaining("pay/a.yaml: line 1 is not valid UTF-8");
        Files.writeString(root.resolve("pay/a.yaml"), "a: 1", StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> read(root)).hasMessageContaining("pay/a.yaml: has a NUL");
    }

    @Test
    void twoFilesForOneEntryAreAnError() throws IOException {
        write("pay/eu/a", "1", "pay/eu.a", "2");

        assertThatThrownBy(() -> read(root)).hasMessageContainingAll("pay/eu/a", "pay/eu.a", "one file for each entry");
    }

    @Test
    void linksAreFollowedOnlyWithinTheDirectory() throws IOException {
        write("private", "x", "dir/sub/.git/config", "x", "dir/..data/pay/a", "1");
        Files.createSymbolicLink(root.resolve("dir/pay"), Path.of("..data/pay"));
        Files.createSymbolicLink(root.resolve("dir/pay/out"), root.resolve("private"));
        Files.createSymbolicLink(root.resolve("dir/pay/git"), root.resolve("dir/sub/.git/config"));
        Files.createSymbolicLink(root.resolve("dir/pay/loop"), root.resolve("dir"));
        Files.createSymbolicLink(root.resolve("dir/pay/broken"), Path.of("nothing"));

        assertThat(contents(read(root.resolve("dir")))).containsOnlyKeys("pay/a");
        assertThat(skipped).containsOnlyKeys("pay/out", "pay/git", "pay/loop", "pay/broken");
    }

    @Test
    void bothFormsOfANacosExportGiveTheirMetadata() throws IOException {
        ConfigSet set = read(
                zip("x/.metadata.yml", NACOS, "x/DEFAULT_GROUP/orders", "a: 1", "x\\DEFAULT_GROUP\\page.json", "<p>"));
        assertThat(draft(set, "DEFAULT_GROUP/orders"))
                .extracting(ConfigDraft::getType, ConfigDraft::getDescription, ConfigDraft::getLabelsMap)
                .containsExactly(ConfigType.CONFIG_TYPE_YAML, "订单", Map.of("app", "shop"));
        assertThat(draft(set, "DEFAULT_GROUP/page.json"))
                .extracting(ConfigDraft::getType, ConfigDraft::getDescription)
                .containsExactly(ConfigType.CONFIG_TYPE_TEXT, "");

        set = read(zip(".meta.yml", OLD_NACOS, "DEFAULT_GROUP/a.b.yaml", "a: 1"));
        assertThat(draft(set, "DEFAULT_GROUP/a.b.yaml").getLabelsMap()).isEqualTo(Map.of("app", "shop"));
    }

    @Test
    void aNacosExportGetsTheNamesOfTheAdapter() throws IOException {
        String dubbo = "a.OrderService:1.0.0::provider:app";
        String chinese = "订单.yaml";
        ConfigSet set = read(zip(".meta.yml", OLD_NACOS, "dubbo/" + dubbo, "{}", "DEFAULT_GROUP/" + chinese, "a: 1"));

        assertThat(draft(set, "dubbo/a.OrderService@1.0.0@@provider@app").getLabelsMap())
                .isEmpty();
        ConfigDraft hashed = draft(set, "DEFAULT_GROUP/" + NacosNames.configName(chinese));
        assertThat(NacosNames.dataId(hashed.getKey(), hashed.getLabelsMap())).isEqualTo(chinese);
        assertThat(hashed.getType()).isEqualTo(ConfigType.CONFIG_TYPE_YAML);
        assertThat(skipped).isEmpty();

        assertThat(read(zip("dubbo/" + dubbo, "{}", "dubbo/plain", "")).entries).containsOnlyKeys("dubbo/plain");
    }

    @Test
    void archivesHaveLimits() throws IOException {
        assertThatThrownBy(() -> read(zip("../a/b", ""))).hasMessageContaining("leaves the archive");
        assertThatThrownBy(() -> read(zip("a/b", "", "a\\b", ""))).hasMessageContaining("twice");
        assertThatThrownBy(() -> read(zip("a/b", "x".repeat(2 << 20)))).hasMessageContaining("a/b: too large");
        write("plain", "text");
        assertThatThrownBy(() -> read(root.resolve("plain"))).hasMessageContaining("expected: a directory, or a zip");
    }

    @Test
    void springFilesOfOneApplicationBecomeDocumentsInTheOrderOfPrecedence() throws IOException {
        write("application.yml", "a: 0", "shop.yml", "a: 1", "shop/application.yml", "a: 2", "shop/shop.yml", "a: 3");
        write("shop/application-prod.properties", "a=4", "shop/billing.yml", "", "README.md", "");

        assertThat(contents(read(root)))
                .isEqualTo(Map.of(
                        "spring/application.yml", "a: 0",
                        "spring/shop.yml", "a: 1\n---\na: 2\n---\na: 3\n",
                        "spring/shop-prod.properties", "a=4"));
        assertThat(skipped).containsOnlyKeys("shop/billing.yml", "README.md");

        write("shop/shop-prod.yml", "a: 5");
        assertThatThrownBy(() -> read(root)).hasMessageContaining("shop/shop-prod.yml: cannot take precedence");
    }

    @Test
    void damagedMetadataIsReadOrGivesAnError() throws IOException {
        Random random = new Random(Long.getLong("store.seed", 7));
        String characters = "{}[]\",:-&*!?\n\\ a0.=~";
        for (int i = 0; i < 600; i++) {
            StringBuilder text =
                    new StringBuilder(List.of(MANIFEST, NACOS, OLD_NACOS).get(i % 3));
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                int at = random.nextInt(text.length());
                text.replace(
                        at,
                        at + random.nextInt(4),
                        String.valueOf(characters.charAt(random.nextInt(characters.length()))));
            }
            String file = List.of("manifest.json", ".metadata.yml", ".meta.yml").get(i % 3);
            try {
                read(zip(file, text.toString(), "pay/.env", "", "DEFAULT_GROUP/orders", ""));
            } catch (IllegalArgumentException e) {
                assertThat(e).as("%s", text).hasMessageContainingAll(file, "(expected: ");
            }
        }
    }

    private ConfigSet read(Path source) throws IOException {
        try (FileTree tree = FileTree.open(source)) {
            ConfigSet set = new DirectoryReader(tree, List.of(), new EncodingOption().ofDirectory())
                    .read(SpringRepository.isRecognized(tree.paths()) ? new SpringRepository(List.of()) : null);
            skipped.clear();
            skipped.putAll(tree.skipped());
            return set;
        }
    }

    private static ConfigDraft draft(ConfigSet set, String name) {
        return Objects.requireNonNull(set.entries.get(name), name).draft();
    }

    private static Map<String, String> contents(ConfigSet set) {
        return set.entries.entrySet().stream()
                .filter(entry -> entry.getValue().isKnown())
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        entry -> entry.getValue().draft().getContent().toStringUtf8()));
    }

    private void write(String... pathsAndContents) throws IOException {
        for (int i = 0; i < pathsAndContents.length; i += 2) {
            Path file = root.resolve(pathsAndContents[i]);
            Files.createDirectories(file.getParent());
            Files.writeString(file, pathsAndContents[i + 1]);
        }
    }

    private Path zip(String... pathsAndContents) throws IOException {
        Path file = Files.createTempFile(root, "export", ".zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (int i = 0; i < pathsAndContents.length; i += 2) {
                zip.putNextEntry(new ZipEntry(pathsAndContents[i]));
                zip.write(pathsAndContents[i + 1].getBytes(StandardCharsets.UTF_8));
            }
        }
        return file;
    }
}
