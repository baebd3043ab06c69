package dev.store.raft.consensus.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.raft.ReplicaException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link LogTailRepair}. */
class LogTailRepairTest {
    private static final int PADDING = 4096;

    @TempDir
    Path directory;

    private final List<Integer> starts = new ArrayList<>();
    private Path file = Path.of("");
    private int end;

    @BeforeEach
    void writeTenRecords() throws IOException {
        file = directory.resolve("log_inprogress_5");
        byte[] header = "RaftLog1".getBytes(StandardCharsets.UTF_8);
        ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
        buffer.put(header);
        for (int i = 0; i < 10; i++) {
            starts.add(buffer.position());
            buffer.put(record(5 + i));
        }
        end = buffer.position();
        Files.write(file, Arrays.copyOf(buffer.array(), end + PADDING));
    }

    @Test
    void soundFileIsLeftAsItIs() throws IOException {
        byte[] before = Files.readAllBytes(file);

        LogTailRepair.repair(directory);

        assertThat(Files.readAllBytes(file)).isEqualTo(before);
        assertThat(LogTailRepair.indexes(file)).isEqualTo(indexes(5, 14));
    }

    @Test
    void recordTornAtAnyByteIsCutOffWithThePaddingKept() throws IOException {
        byte[] sound = Files.readAllBytes(file);
        int last = starts.get(9);
        for (int at = last + 1; at < end; at++) {
            byte[] torn = sound.clone();
            Arrays.fill(torn, at, end, (byte) 0);
            if (Arrays.equals(torn, sound)) {
                continue;
            }
            Files.write(file, torn);

            LogTailRepair.repair(directory);

            assertThat(LogTailRepair.indexes(file)).as("torn at %d", at).isEqualTo(indexes(5, 13));
            assertThat(Files.size(file)).isEqualTo(last);
        }
    }

    @Test
    void recordTornAtAnyByteIsCutOffWithoutPadding() throws IOException {
        byte[] sound = Files.readAllBytes(file);
        int last = starts.get(9);
        for (int at = last + 1; at < end; at++) {
            Files.write(file, Arrays.copyOf(sound, at));

            LogTailRepair.repair(directory);

            assertThat(LogTailRepair.indexes(file)).as("torn at %d", at).isEqualTo(indexes(5, 13));
        }
    }

    @Test
    void pageOfTheLastRecordThatNeverReachedTheDiskIsCutOff() throws IOException {
        byte[] torn = Files.readAllBytes(file);
        // The record's end reached the disk, its middle did not.
        Arrays.fill(torn, starts.get(9) + 3, end - 10, (byte) 0);
        Files.write(file, torn);

        LogTailRepair.repair(directory);

        assertThat(LogTailRepair.indexes(file)).isEqualTo(indexes(5, 13));
    }

    @Test
    void flippedBitInAnyRecordButTheLastIsRefusedAndNothingIsChanged() throws IOException {
        byte[] sound = Files.readAllBytes(file);
        for (int record = 0; record < 9; record++) {
            for (int at = starts.get(record); at < starts.get(record + 1); at++) {
                byte[] flipped = sound.clone();
                flipped[at] ^= 0x10;
                Files.write(file, flipped);

                assertThatThrownBy(() -> LogTailRepair.repair(directory))
                        .as("record %d, byte %d", record, at)
                        .isInstanceOf(ReplicaException.class)
                        .hasMessageContaining("valid records follow")
                        .hasMessageContaining("may be lost on this member");
                assertThat(Files.readAllBytes(file)).isEqualTo(flipped);
            }
        }
    }

    @Test
    void aHoleInRecordsThatWereBeingSyncedTogetherIsCutOffWithAllThatFollows() throws IOException {
        new SyncMarkerFile(directory).beforeSync(8, 14);
        byte[] torn = Files.readAllBytes(file);
        Arrays.fill(torn, starts.get(6) + 2, starts.get(7) + 5, (byte) 0);
        Files.write(file, torn);

        LogTailRepair.repair(directory);

        assertThat(LogTailRepair.indexes(file)).isEqualTo(indexes(5, 10));
    }

    @Test
    void aHoleIsRefusedWhereAnythingBehindItWasSyncedBeforeOrLater() throws IOException {
        byte[] torn = Files.readAllBytes(file);
        Arrays.fill(torn, starts.get(6) + 2, starts.get(7) + 5, (byte) 0);
        Files.write(file, torn);
        for (long[] together : new long[][] {{11, 14}, {8, 13}, {12, 14}, {3, 4}}) {
            new SyncMarkerFile(directory).beforeSync(together[0], together[1]);

            assertThatThrownBy(() -> LogTailRepair.repair(directory))
                    .as("synced together: after %d up to %d", together[0], together[1])
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("valid records follow");
        }
    }

    @Test
    void aHoleInTheFirstRecordsOfAFileIsCutOffToo() throws IOException {
        new SyncMarkerFile(directory).beforeSync(4, 14);
        byte[] torn = Files.readAllBytes(file);
        Arrays.fill(torn, starts.get(0), starts.get(1) + 5, (byte) 0);
        Files.write(file, torn);

        LogTailRepair.repair(directory);

        assertThat(LogTailRepair.indexes(file)).isEmpty();
    }

    @Test
    void aHeaderThatIsGoneIsRefusedWhereAnythingFollowsIt() throws IOException {
        byte[] sound = Files.readAllBytes(file);
        for (int zeroed : new int[] {1, 8, 100, starts.get(9) + 1}) {
            byte[] damaged = sound.clone();
            Arrays.fill(damaged, 0, zeroed, (byte) 0);
            Files.write(file, damaged);

            assertThatThrownBy(() -> LogTailRepair.repair(directory))
                    .as("%d bytes zeroed", zeroed)
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("log_inprogress_5")
                    .hasMessageContaining("may be lost on this member");
            assertThat(Files.readAllBytes(file)).isEqualTo(damaged);
        }
    }

    @Test
    void aFileWhoseHeaderWasNeverWrittenIsLeftToRatis() throws IOException {
        for (byte[] fresh : List.of(new byte[0], new byte[5], new byte[PADDING])) {
            Files.write(file, fresh);

            LogTailRepair.repair(directory);

            assertThat(Files.readAllBytes(file)).isEqualTo(fresh);
        }
    }

    @Test
    void truncatedBytesAreQuarantined() throws IOException {
        byte[] sound = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(sound, end - 1));

        LogTailRepair.repair(directory);

        Path kept = directory.resolve("cut-log_inprogress_5-" + starts.get(9));
        assertThat(Files.readAllBytes(kept)).isEqualTo(Arrays.copyOfRange(sound, starts.get(9), end - 1));
    }

    /** Regression: with a checksum over megabytes for each byte that could be a length, this took most of a minute. */
    @Test
    @Timeout(10)
    void halfOfALargeRecordIsCutOffSoon() throws IOException {
        byte[] value = new byte[3_600_000];
        new Random(5).nextBytes(value);
        byte[] large = record(entry(15)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(value))));
        byte[] sound = Arrays.copyOf(Files.readAllBytes(file), end);
        ByteBuffer torn = ByteBuffer.allocate(end + large.length + PADDING);
        torn.put(sound).put(large, 0, large.length - 1_000);
        Files.write(file, torn.array());

        LogTailRepair.repair(directory);

        assertThat(LogTailRepair.indexes(file)).isEqualTo(indexes(5, 14));
    }

    @Test
    void anyKindOfEntryThatFollowsADamagedOneIsSeen() throws IOException {
        byte[] sound = Files.readAllBytes(file);
        List<LogEntryProto.Builder> kinds = List.of(
                entry(15),
                entry(15).setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance()),
                entry(15).setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(14)),
                entry(1L << 40)
                        .setConfigurationEntry(
                                RaftConfigurationProto.newBuilder().addPeers(RaftPeerProto.getDefaultInstance())));
        for (LogEntryProto.Builder kind : kinds) {
            byte[] next = record(kind);
            byte[] damaged = Arrays.copyOf(sound, end + next.length);
            damaged[end - 1] ^= 1;
            System.arraycopy(next, 0, damaged, end, next.length);
            Files.write(file, damaged);

            assertThatThrownBy(() -> LogTailRepair.repair(directory))
                    .as(kind.toString())
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("valid records follow from byte " + end);
        }
    }

    private static LogEntryProto.Builder entry(long index) {
        return LogEntryProto.newBuilder().setTerm(3).setIndex(index);
    }

    static byte[] record(long index) {
        return record(entry(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setLogData(ByteString.copyFromUtf8("data of the entry number " + index))));
    }

    private static byte[] record(LogEntryProto.Builder entry) {
        byte[] body = entry.build().toByteArray();
        int prefix = CodedOutputStream.computeUInt32SizeNoTag(body.length);
        ByteBuffer out = ByteBuffer.allocate(prefix + body.length + 4);
        CodedOutputStream coded = CodedOutputStream.newInstance(out.array(), 0, prefix);
        try {
            coded.writeUInt32NoTag(body.length);
            coded.flush();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        out.position(prefix);
        out.put(body);
        CRC32C checksum = new CRC32C();
        checksum.update(out.array(), 0, prefix + body.length);
        out.putInt((int) checksum.getValue());
        return out.array();
    }

    private static List<Long> indexes(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }
}
