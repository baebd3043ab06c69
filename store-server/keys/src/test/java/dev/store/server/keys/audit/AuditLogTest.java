package dev.store.server.keys.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;
import dev.store.raft.Caller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the format, rotation and loss reporting of the audit log. */
class AuditLogTest {
    private static final Caller ALICE =
            Caller.anonymous("10.0.0.1", Caller.STORE).as("alice", 7);

    @TempDir
    Path directory;

    @Test
    void aLineHasPrincipalMethodAndAddressButNoValue() throws IOException {
        PutRequest put = PutRequest.newBuilder().setPut(put("app/a", "secret")).build();

        JsonNode line = parsed(AuditLine.done(AuditLine.Event.CHANGE, ALICE, "store.v1.KV/Put", put, 17));

        assertThat(line.get("event").asString()).isEqualTo("change");
        assertThat(line.get("principal").asString()).isEqualTo("alice");
        assertThat(line.get("address").asString()).isEqualTo("10.0.0.1");
        assertThat(line.get("interface").asString()).isEqualTo("store.v1");
        assertThat(line.get("decision").asString()).isEqualTo("allowed");
        assertThat(line.get("revision").asLong()).isEqualTo(17);
        assertThat(line.get("what").toString()).isEqualTo("{\"put\":{\"key\":\"app/a\"}}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "whole\n", "whole\npart"})
    void aLineAfterAPowerFailureStartsOnALineOfItsOwn(String survived) throws IOException {
        for (int zeros : List.of(0, 700)) {
            Path path = Files.writeString(directory.resolve("audit.log"), survived + "\0".repeat(zeros));

            try (RotatedFile file = new RotatedFile(path, 1 << 20, 2)) {
                file.append("next\n");
            }

            assertThat(Files.readAllLines(path))
                    .containsExactlyElementsOf(
                            Stream.concat(survived.lines(), Stream.of("next")).toList());
        }
    }

    @Test
    void eachOperationOfATransactionIsNamed() throws IOException {
        TxnRequest txn = TxnRequest.newBuilder()
                .setTxn(Txn.newBuilder()
                        .addThen(TxnOp.newBuilder().setPut(put("a", "secret")))
                        .addOtherwise(TxnOp.newBuilder().setPut(put("b", "secret"))))
                .build();

        assertThat(parsed(AuditLine.done(AuditLine.Event.CHANGE, ALICE, "m", txn, 1))
                        .toString())
                .contains("\"key\":\"a\"", "\"key\":\"b\"")
                .doesNotContain("secret");
    }

    @Test
    void aPasswordIsNeverWritten() throws IOException {
        ChangeUserRequest change = ChangeUserRequest.newBuilder()
                .setName("bob")
                .setPassword("secret")
                .addAddRoles("reader")
                .build();

        assertThat(parsed(AuditLine.done(AuditLine.Event.ACT, ALICE, "m", change, 1))
                        .get("what")
                        .toString())
                .isEqualTo("{\"name\":\"bob\",\"add_roles\":[\"reader\"]}");
    }

    @Test
    void aKeyCannotForgeALineOrMoveACursor() throws IOException {
        String key = "a\n{\"event\":\"act\"}\r\u001b[2J\u2028\u0085b";
        PutRequest put = PutRequest.newBuilder().setPut(put(key, "")).build();
        AuditLine line = AuditLine.done(AuditLine.Event.CHANGE, ALICE.as(key, 0), "m", put, 1);

        assertThat(line.text().chars().filter(c -> c < ' ' || c > '~'))
                .as("one line of printable ASCII")
                .containsExactly((int) '\n');
        assertThat(parsed(line).at("/what/put/key").asString()).isEqualTo(key);
    }

    @Test
    void filesAreRotatedBySizeAndTheOldestIsDeleted() throws IOException {
        Path file = directory.resolve("audit.json");
        try (RotatedFile rotated = new RotatedFile(file, 10, 3)) {
            for (String line : List.of("first..\n", "second.\n", "third..\n", "fourth.\n")) {
                rotated.append(line);
            }
        }

        assertThat(file).hasContent("fourth.");
        assertThat(directory.resolve("audit.json.1")).hasContent("third..");
        assertThat(directory.resolve("audit.json.2")).hasContent("second.");
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files)
                    .hasSize(3)
                    .allSatisfy(kept -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(kept)))
                            .isEqualTo("rw-------"));
        }
    }

    @Test
    void linesLostToWriteErrorsAreCountedAndReportedLater() throws IOException {
        Path file = directory.resolve("folder/audit.json");
        Files.createDirectories(file);
        AuditLog log = log(file);
        log.write(List.of(line(), line()));

        assertThat(log.problem())
                .hasValueSatisfying(problem -> assertThat(problem).contains("2 lines were lost"));

        Files.delete(file);
        log.write(List.of(line()));

        assertThat(log.problem()).isEmpty();
        assertThat(Files.readAllLines(file)).hasSize(2).first().asString().contains("\"event\":\"lost\",\"lines\":2");
    }

    @Test
    void queueOverflowIsCountedAndNeverBlocks() {
        AuditLog log = log(directory.resolve("audit.json"));

        for (int i = 0; i < AuditLog.QUEUE + 3; i++) {
            log.add(line());
        }

        assertThat(log.problem())
                .hasValueSatisfying(problem -> assertThat(problem).contains("3 lines were lost"));
    }

    @Test
    void anActIsQueuedEvenIfOtherLinesHaveFilledTheQueue() {
        Path file = directory.resolve("audit.json");
        try (AuditLog log = log(file)) {
            for (int i = 0; i < 3 * AuditLog.QUEUE; i++) {
                log.add(line());
            }
            log.add(act("bob"));

            assertThat(log.problem())
                    .hasValueSatisfying(
                            problem -> assertThat(problem).contains(2 * AuditLog.QUEUE + " lines were lost"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void rotationKeepsEveryActOnceWhateverElseIsWritten(int files) throws IOException {
        Path file = directory.resolve("audit.json");
        AdminActionArchive archive = new AdminActionArchive(file, 4_096, files);
        try (RotatedFile rotated = new RotatedFile(file, 4_096, files, archive::keepActsOf)) {
            for (int i = 0; i < 12; i++) {
                rotated.append(act("user" + i).text());
                for (int denial = 0; denial < 100; denial++) {
                    rotated.append(AuditLine.refused(AuditLine.Event.REFUSED, ALICE, "m", ",\"event\":\"act\"")
                            .text());
                }
            }
        }

        Path acts = directory.resolve("audit.json.acts");
        assertThat(Files.readAllLines(acts)).hasSize(12).allMatch(line -> line.contains("\"name\":\"user"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(acts)))
                .isEqualTo("rw-------");
    }

    private static AuditLog log(Path file) {
        return new AuditLog(new RotatedFile(file, 1_000_000, 2), new DenialLimiter(1_000_000, System::nanoTime));
    }

    private static AuditLine act(String user) {
        ChangeUserRequest change = ChangeUserRequest.newBuilder().setName(user).build();
        return AuditLine.done(AuditLine.Event.ACT, ALICE, "m", change, 1);
    }

    private static AuditLine line() {
        return AuditLine.refused(AuditLine.Event.REFUSED, ALICE, "m", "why");
    }

    private static Put.Builder put(String key, String value) {
        return Put.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value));
    }

    private static JsonNode parsed(AuditLine line) throws IOException {
        return new ObjectMapper().readTree(line.text());
    }
}
