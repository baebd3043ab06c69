package dev.store.cli.configuration;

import static dev.store.cli.ScriptedMember.unary;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigApplyRequest;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigListResponse;
import dev.store.api.v1.ConfigListSchemasResponse;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigPublishResponse;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.ResponseHeader;
import dev.store.cli.CommandRun;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import dev.store.cli.layouts.FileEncoding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code store config export} and {@code store config import}. */
@Timeout(60)
class ExportDirectoryTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(42).build();

    @TempDir
    Path directory;

    private static ConfigEntry entry(String name, String content) {
        return ConfigEntry.newBuilder()
                .setKey(ConfigText.key(name))
                .setVersion(1)
                .setContent(ByteString.copyFromUtf8(content))
                .setSizeBytes(content.length())
                .putLabels("team", "core")
                .build();
    }

    /** Starts a member that accepts this many releases, and rejects the next one. */
    private static ScriptedMember publishing(int releases) throws IOException {
        AtomicInteger left = new AtomicInteger(releases);
        return ScriptedMember.publishing(request -> {
            if (left.getAndDecrement() == 0) {
                throw new StoreException(ErrorCode.GRAY_ACTIVE, "entry: g/e9 has a gray release");
            }
            ConfigPublishResponse.Builder response =
                    ConfigPublishResponse.newBuilder().setHeader(HEADER);
            request.getDraftsList()
                    .forEach(draft -> response.addOutcomes(ConfigOutcome.newBuilder()
                            .setKey(draft.getKey())
                            .setVersion(3)
                            .setChanged(true)));
            return response.build();
        });
    }

    private CommandRun export(String into, String group, ConfigEntry... entries) throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                noSchemas(),
                unary(
                        ConfigGrpc.getListMethod(),
                        request -> ConfigListResponse.newBuilder()
                                .setHeader(HEADER)
                                .addAllEntries(List.of(entries))
                                .build()))) {
            CommandRun command = CommandRun.against(member.endpoint());
            String target = directory.resolve(into).toString();
            return group.isEmpty()
                    ? command.run("config", "export", target, "--overwrite")
                    : command.run("config", "export", target, "--overwrite", "--group", group);
        }
    }

    private static ScriptedMember.Stub<?, ?> noSchemas() {
        return unary(ConfigGrpc.getListSchemasMethod(), request -> ConfigListSchemasResponse.getDefaultInstance());
    }

    private List<String> names(String from) throws IOException {
        return new ExportDirectory(directory.resolve(from))
                .read(FileEncoding.UNICODE).stream()
                        .map(draft -> ConfigText.name(draft.getKey()))
                        .toList();
    }

    @Test
    void entriesThatWereDeletedDoNotComeBackFromALaterExport() throws IOException {
        export("ex", "", entry("pay/a", "1"), entry("pay/b", "1"), entry("web/c", "1"));
        Files.writeString(directory.resolve("ex/pay/mine"), "not of an export");

        assertThat(export("ex", "pay", entry("pay/b", "2")).exitCode()).isEqualTo(ExitCode.OK);
        assertThat(names("ex")).containsExactly("pay/b", "pay/mine", "web/c");

        export("ex", "", entry("pay/b", "2"));
        assertThat(names("ex")).containsExactly("pay/b", "pay/mine");
    }

    private List<String> files(String of) throws IOException {
        try (Stream<Path> all = Files.walk(directory.resolve(of))) {
            return all.filter(Files::isRegularFile)
                    .map(file -> directory.resolve(of).relativize(file).toString())
                    .toList();
        }
    }

    @Test
    void aGroupMayHaveTheNameOfTheManifest() throws IOException {
        CommandRun run = export("ex", "", entry("manifest.json/a", "1"), entry("manifest.json.part/b", "1"));

        assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(names("ex")).containsExactlyInAnyOrder("manifest.json/a", "manifest.json.part/b");
    }

    @Test
    void namesThatDifferOnlyInCaseGetDistinctFiles() throws IOException {
        export("ex", "pay", entry("pay/a", "1"));
        export("ex", "Pay", entry("Pay/a", "2"));
        export("ex", "pay", entry("pay/A", "3"), entry("pay/a", "4"));

        assertThat(names("ex")).containsExactlyInAnyOrder("Pay/a", "pay/A", "pay/a");
        assertThat(files("ex")).containsExactlyInAnyOrder("manifest.json", "Pay~2/a.txt", "pay/A.txt", "pay/a.entry-2");
    }

    @Test
    void anOldManifestRemovesNothingOutsideOfTheDirectory() throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "x");
        Files.createDirectories(directory.resolve("ex"));
        Files.writeString(
                directory.resolve("ex/manifest.json"), "{\"entries\":[{\"group\":\"g\",\"file\":\"../other\"}]}");

        assertThat(export("ex", "", entry("g/a", "1")).err()).contains("is outside the directory");
        assertThat(other).exists();
    }

    @Test
    void allPagesOfAnExportAreOfOneRevision() throws IOException {
        try (ScriptedMember member = ScriptedMember.start(
                noSchemas(),
                unary(
                        ConfigGrpc.getListMethod(),
                        request -> ConfigListResponse.newBuilder()
                                .setHeader(HEADER)
                                .addEntries(request.hasAfter() ? entry("g/b", "1") : entry("g/a", "1"))
                                .setMore(!request.hasAfter())
                                .build()))) {
            CommandRun.against(member.endpoint())
                    .run("config", "export", directory.resolve("ex").toString());

            assertThat(member.requests())
                    .filteredOn(ConfigListRequest.class::isInstance)
                    .extracting(request -> ((ConfigListRequest) request).getRevision())
                    .containsExactly(0L, 42L);
            assertThat(names("ex")).containsExactly("g/a", "g/b");
        }
    }

    @Test
    void aPartialImportReportsItsProgress() throws IOException {
        Path group = Files.createDirectories(directory.resolve("in/g"));
        for (int i = 0; i < 130; i++) {
            Files.writeString(group.resolve("e" + i), "x");
        }
        try (ScriptedMember member = publishing(1)) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("config", "import", directory.resolve("in").toString());

            assertThat(run.out().lines()).hasSize(64);
            assertThat(run.err()).contains("64 of 130 changes were made", "gray release", "Run the command again");
            assertThat(run.exitCode()).isEqualTo(ExitCode.UNKNOWN);
        }
    }

    @Test
    void anImportReportsSkippedAndUnlistedFiles() throws IOException {
        export("in", "", entry("pay/a", "1"));
        Files.createDirectories(directory.resolve("in/pay/eu"));
        for (String file : new String[] {"top.yaml", "pay/.env", "pay/new", ".gitignore"}) {
            Files.writeString(directory.resolve("in").resolve(file), "x");
        }
        Files.createSymbolicLink(directory.resolve("in/linked"), directory.resolve("in/pay"));
        try (ScriptedMember member = publishing(1)) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("config", "import", directory.resolve("in").toString());

            assertThat(run.err().lines()).hasSize(5);
            assertThat(run.err()).contains("in/top.yaml", "in/pay/.env", "in/pay/eu", "in/linked", "pay/new");
            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void iniAndDotenvAreExportedSoThatReleasedVersionsImportThemAsText() throws IOException {
        ConfigType dotenv = ConfigType.CONFIG_TYPE_DOTENV;
        ExportDirectory written = new ExportDirectory(directory);
        written.prepare(false);
        written.write(entry("g/a", "A=1").toBuilder().setTextType(dotenv).build());
        written.write(entry("g/b.env", "A=1").toBuilder()
                .setTextType(dotenv)
                .setGuessedType(dotenv)
                .build());
        written.write(entry("g/c.env", "A=1"));
        written.finish("");
        Files.writeString(directory.resolve("g/d.ini"), "a=1");

        assertThat(directory.resolve("g/a.env")).exists();
        assertThat(directory.resolve("manifest.json")).content().doesNotContain("\"type\":\"dotenv\"");
        assertThat(new ExportDirectory(directory).read(FileEncoding.UNICODE))
                .extracting(draft -> draft.getKey().getName() + " " + ConfigText.type(draft.getType()) + " "
                        + ConfigText.type(draft.getGuessedType()))
                .containsExactlyInAnyOrder("a dotenv text", "b.env text dotenv", "c.env text text", "d.ini text ini");
    }

    @Test
    void anExportIsReadBackUnchanged() throws IOException {
        ExportDirectory written = new ExportDirectory(directory.resolve("out"));
        written.prepare(false);
        written.write(entry("pay/limits.yaml", "max: 1\n").toBuilder()
                .setType(ConfigType.CONFIG_TYPE_YAML)
                .build());
        ConfigEntry text = ConfigEntry.newBuilder()
                .setKey(ConfigKey.newBuilder().setGroup("pay").setName("motd"))
                .setContent(ByteString.copyFromUtf8("hi"))
                .setDescription("words\n\"quoted\"")
                .build();
        written.write(text);
        // This entry would get the same file name as the previous one.
        written.write(text.toBuilder()
                .setKey(ConfigKey.newBuilder().setGroup("pay").setName("motd.txt"))
                .build());
        written.finish("");
        Files.writeString(directory.resolve("out/pay/new.json"), "{}");

        var drafts = new ExportDirectory(directory.resolve("out")).read(FileEncoding.UNICODE);

        assertThat(drafts)
                .extracting(draft -> draft.getKey().getName())
                .containsExactlyInAnyOrder("limits.yaml", "motd", "motd.txt", "new.json");
        assertThat(drafts)
                .filteredOn(draft -> draft.getKey().getName().equals("limits.yaml"))
                .singleElement()
                .satisfies(draft -> {
                    assertThat(draft.getType()).isEqualTo(ConfigType.CONFIG_TYPE_YAML);
                    assertThat(draft.getContent().toStringUtf8()).isEqualTo("max: 1\n");
                    assertThat(draft.getLabelsMap()).containsEntry("team", "core");
                });
        assertThat(drafts)
                .filteredOn(draft -> draft.getKey().getName().equals("motd"))
                .singleElement()
                .satisfies(draft -> assertThat(draft.getDescription()).isEqualTo("words\n\"quoted\""));
        assertThat(drafts)
                .filteredOn(draft -> draft.getKey().getName().equals("new.json"))
                .singleElement()
                .satisfies(draft -> assertThat(draft.getType()).isEqualTo(ConfigType.CONFIG_TYPE_JSON));
    }

    @Test
    void anImportChecksAllBeforeItPublishesAndSaysWhenItNeedsSeveralReleases() throws IOException {
        Path group = Files.createDirectories(directory.resolve("in/g"));
        for (int i = 0; i < 65; i++) {
            Files.writeString(group.resolve("e" + i), "x");
        }
        try (ScriptedMember member = publishing(2)) {
            CommandRun run = CommandRun.against(member.endpoint())
                    .run("config", "import", directory.resolve("in").toString());

            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.err()).contains("2 releases");
            assertThat(member.requests())
                    .extracting(request -> switch (request) {
                        case ConfigApplyRequest write -> "write " + write.getDraftsCount();
                        default -> "plan";
                    })
                    .containsExactly("plan", "write 64", "write 1");
        }
    }

    @Test
    void invalidDirectoriesAreRejected() throws IOException {
        Files.createDirectories(directory.resolve("full"));
        Files.writeString(directory.resolve("full/file"), "x");
        CommandRun exported = new CommandRun()
                .run("config", "export", directory.resolve("full").toString());
        assertThat(exported.exitCode()).isEqualTo(ExitCode.CONFLICT);
        assertThat(exported.err()).contains("not empty");
        assertThat(new CommandRun()
                        .run("config", "import", directory.resolve("none").toString())
                        .exitCode())
                .isEqualTo(ExitCode.FAILED);
        Files.writeString(directory.resolve("full/manifest.json"), "{\"entries\":[{\"group\":\"g\"}]}");
        CommandRun broken = new CommandRun()
                .run("config", "import", directory.resolve("full").toString());
        assertThat(broken.err()).contains("manifest.json").contains("expected: a manifest written by");
    }

    @Test
    void onlyTheOwnerCanReadAnExport() throws IOException {
        export("ex", "", entry("pay/a", "1"));
        Files.setPosixFilePermissions(
                directory.resolve("ex").resolve(files("ex").get(0)), PosixFilePermissions.fromString("rw-r--r--"));
        export("ex", "", entry("pay/a", "2"));

        try (Stream<Path> all = Files.walk(directory.resolve("ex"))) {
            assertThat(all)
                    .hasSize(4)
                    .allSatisfy(path -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                            .endsWith("------"));
        }
    }

    @Test
    void aFileWithoutAManifestKeepsTheMetadataOfItsEntry() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("pay")).resolve("flags"), "{}");
        assertThat(new ExportDirectory(directory).read(FileEncoding.UNICODE))
                .singleElement()
                .matches(ConfigDraft::getKeepMetadata);
    }

    @Test
    void aTextEntryKeepsAnExtensionThatImpliesNoOtherType() {
        assertThat(Stream.of("nginx.conf", "a.json", "b")
                        .map(name ->
                                new ExportedNames().reserve(ConfigText.key("g/" + name), ConfigType.CONFIG_TYPE_TEXT)))
                .containsExactly("g/nginx.conf", "g/a.json.txt", "g/b.txt");
    }
}
