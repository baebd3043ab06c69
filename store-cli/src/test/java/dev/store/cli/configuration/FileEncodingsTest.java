package dev.store.cli.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.v1.ConfigDraft;
import dev.store.cli.layouts.FileTree;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how {@code apply} and {@code import} read files that are not UTF-8. */
class FileEncodingsTest {
    enum Reader {
        APPLY,
        IMPORT
    }

    @TempDir
    Path root;

    private final EncodingOption option = new EncodingOption();

    @ParameterizedTest
    @EnumSource
    void oneErrorNamesEveryRefusedFileAndTheRemedy(Reader reader) throws IOException {
        write("pay/a.properties", "a=1\nb=Grüße", "ISO-8859-1");
        write("pay/b.properties", "a=Grüße", "UTF-8");
        write("web/c.properties", "# 订单", "GBK");
        write("web/d.txt", "x".repeat(2 << 20), "UTF-8");

        assertThatThrownBy(() -> read(reader))
                .hasMessageStartingWith("3 files are refused:\n")
                .hasMessageContainingAll(
                        "a.properties: line 2 is not valid UTF-8",
                        "c.properties: line 1",
                        "d.txt: too large",
                        "--encoding");
    }

    @ParameterizedTest
    @EnumSource
    void aStatedEncodingIsConvertedWithoutAFallback(Reader reader) throws IOException {
        for (String encoding : List.of("GBK", "UTF-16LE", "UTF-32BE", "UTF-8")) {
            option.name = encoding;
            write("pay/a.properties", "a=订单\r\n", encoding);
            assertThat(read(reader)).as(encoding).containsExactly("a=订单\r\n");
        }
        option.name = "US-ASCII";
        assertThatThrownBy(() -> read(reader)).hasMessageContaining("line 1 is not valid US-ASCII");
        option.name = "no such";
        assertThatThrownBy(() -> read(reader)).hasMessageStartingWith("--encoding: \"no such\" (expected: ");
    }

    @ParameterizedTest
    @EnumSource
    void theManifestTakesPrecedenceOverTheOption(Reader reader) throws IOException {
        write("pay/a", "Grüße", "ISO-8859-1");
        write("pay/b", "订单", "GBK");
        write("manifest.json", """
                {"entries": [{"file": "pay/a", "group": "pay", "name": "a", "type": "text", "description": "ü",
                              "encoding": "latin1"}]}""", "UTF-8");
        option.name = "GBK";

        assertThat(read(reader)).containsExactly("Grüße", "订单");
    }

    private List<String> read(Reader reader) throws IOException {
        try (FileTree tree = FileTree.open(root)) {
            List<ConfigDraft> drafts = reader == Reader.IMPORT
                    ? new ExportDirectory(root).read(option.ofDirectory())
                    : new DirectoryReader(tree, List.of(), option.ofDirectory())
                            .read(null).entries.values().stream()
                                    .map(ConfigSet.Entry::draft)
                                    .toList();
            return drafts.stream()
                    .map(draft -> draft.getContent().toStringUtf8())
                    .toList();
        }
    }

    private void write(String path, String content, String encoding) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), content, Charset.forName(encoding));
    }
}
