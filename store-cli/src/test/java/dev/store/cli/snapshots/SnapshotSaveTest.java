package dev.store.cli.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotHead;
import dev.store.cli.CommandRun;
import dev.store.cli.NamedPipe;
import dev.store.cli.ScriptedMember;
import dev.store.cli.error.ExitCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code store snapshot save} against a scripted member. */
class SnapshotSaveTest {
    @TempDir
    Path directory;

    private static List<SnapshotChunk> chunks(byte[] sha256) {
        return List.of(
                SnapshotChunk.newBuilder()
                        .setHead(SnapshotHead.newBuilder()
                                .setHeader(ResponseHeader.newBuilder().setRevision(42)))
                        .setData(ByteString.copyFromUtf8("all of "))
                        .build(),
                SnapshotChunk.newBuilder()
                        .setData(ByteString.copyFromUtf8("it"))
                        .setSha256(ByteString.copyFrom(sha256))
                        .build());
    }

    private CommandRun save(List<SnapshotChunk> chunks, String... more) throws Exception {
        try (ScriptedMember member =
                ScriptedMember.start(ScriptedMember.stream(MaintenanceGrpc.getSnapshotMethod(), chunks))) {
            String[] line = new String[3 + more.length];
            line[0] = "snapshot";
            line[1] = "save";
            line[2] = directory.resolve("backup").toString();
            System.arraycopy(more, 0, line, 3, more.length);
            return CommandRun.against(member.endpoint()).run(line);
        }
    }

    private static byte[] correctSha256() throws Exception {
        return MessageDigest.getInstance("SHA-256").digest("all of it".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aCompleteSnapshotIsRenamedToTheTargetFile() throws Exception {
        CommandRun run = save(chunks(correctSha256()));

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).contains("revision 42, 9 B, sha256 ");
        assertThat(directory).isDirectoryContaining("glob:**/backup").isDirectoryNotContaining("glob:**.part");
        assertThat(directory.resolve("backup")).hasContent("all of it");
    }

    @Test
    void aDamagedOrUnfinishedSnapshotLeavesNothing() throws Exception {
        assertThat(save(chunks(new byte[32])).err()).contains("corrupt or truncated");
        assertThat(save(chunks(correctSha256()).subList(0, 1)).exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void savingWithoutAQuorumRequiresStale() throws Exception {
        byte[] sum = correctSha256();
        try (ScriptedMember survivor = ScriptedMember.start(new ScriptedMember.Stub<>(
                MaintenanceGrpc.getSnapshotMethod(), (request, observer) -> {
                    if (request.getOnlyCurrent()) {
                        throw new StoreException(ErrorCode.NO_LEADER, "no leader is known");
                    }
                    observer.onNext(SnapshotChunk.getDefaultInstance());
                    SnapshotChunk first = chunks(sum).get(0);
                    observer.onNext(first.toBuilder()
                            .setHead(first.getHead().toBuilder().setMaybeBehind(true))
                            .build());
                    observer.onNext(chunks(sum).get(1));
                    observer.onCompleted();
                }))) {
            String file = directory.resolve("rescue").toString();
            String[] plain = {"snapshot", "save", file, "--timeout", "1s"};

            CommandRun refused = CommandRun.against(survivor.endpoint()).run(plain);
            assertThat(refused.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(refused.err()).contains("--stale");
            assertThat(directory).isEmptyDirectory();

            String[] stale = Arrays.copyOf(plain, plain.length + 1);
            stale[plain.length] = "--stale";
            CommandRun saved = CommandRun.against(survivor.endpoint()).run(stale);
            assertThat(saved.exitCode()).as(saved.err()).isEqualTo(ExitCode.OK);
            assertThat(saved.err()).contains("may be missing");
            assertThat(directory.resolve("rescue")).hasContent("all of it");
        }
    }

    @Test
    void anExistingFileIsReplacedOnlyByForce() throws Exception {
        Files.writeString(directory.resolve("backup"), "older");

        assertThat(save(chunks(correctSha256())).exitCode()).isEqualTo(ExitCode.CONFLICT);
        assertThat(directory.resolve("backup")).hasContent("older");
        assertThat(save(chunks(correctSha256()), "--force").exitCode()).isEqualTo(ExitCode.OK);
        assertThat(directory.resolve("backup")).hasContent("all of it");
    }

    @Test
    void onlyTheOwnerCanReadASnapshot() throws Exception {
        Path file = Files.writeString(directory.resolve("backup"), "older");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        save(chunks(correctSha256()), "--force");

        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aPipeIsWrittenAndNotReplaced() throws Exception {
        Path pipe = NamedPipe.create(directory.resolve("backup"));
        Process reader = new ProcessBuilder("cat", pipe.toString()).start();
        try {
            CommandRun run = save(chunks(correctSha256()));

            assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).contains("revision 42");
            assertThat(reader.getInputStream()).hasContent("all of it");
            assertThat(Files.isRegularFile(pipe)).isFalse();
        } finally {
            reader.destroy();
        }
    }
}
