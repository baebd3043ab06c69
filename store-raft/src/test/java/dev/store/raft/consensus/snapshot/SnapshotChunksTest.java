package dev.store.raft.consensus.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link SnapshotChunks}. */
class SnapshotChunksTest {
    private static final int MIB = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void requestsThatRatisRetainsUseNoMoreMemoryThanThoseInFlight() throws IOException {
        Path table = directory.resolve("3_9/000007.sst");
        Files.createDirectories(directory.resolve("3_9"));
        try (RandomAccessFile sparse = new RandomAccessFile(table.toFile(), "rw")) {
            sparse.setLength(64L * MIB + 1);
        }
        List<InstallSnapshotRequestProto> held = new ArrayList<>();

        chunks(table).forEachRemaining(held::add);

        assertThat(held).hasSize(65);
        Set<byte[]> buffers = Collections.newSetFromMap(new IdentityHashMap<>());
        for (InstallSnapshotRequestProto request : held) {
            buffers.add(buffer(request.getSnapshotChunk().getFileChunks(0).getData()));
        }
        assertThat(buffers.stream().mapToLong(buffer -> buffer.length).sum())
                .isLessThanOrEqualTo((SnapshotChunks.MAX_IN_FLIGHT + 1L) * MIB);
    }

    @Test
    void filesArriveWholeThoughSomePartsAreReadLate() throws IOException {
        Map<String, byte[]> content = new TreeMap<>();
        Random random = new Random(11);
        for (int length : new int[] {0, 1, MIB - 1, MIB, 5 * MIB + 3, 9 * MIB}) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            content.put("sm/3_9/" + length + ".sst", bytes);
        }
        List<Path> files = new ArrayList<>();
        Files.createDirectories(directory.resolve("3_9"));
        for (Map.Entry<String, byte[]> file : content.entrySet()) {
            files.add(Files.write(directory.resolve(file.getKey().substring(3)), file.getValue()));
        }

        Receiver receiver = new Receiver();
        Queue<InstallSnapshotRequestProto> inFlight = new ArrayDeque<>();
        SnapshotChunks chunks = chunks(files.toArray(Path[]::new));
        while (chunks.hasNext()) {
            inFlight.add(chunks.next());
            if (inFlight.size() > SnapshotChunks.MAX_IN_FLIGHT) {
                receiver.take(inFlight.remove().getSnapshotChunk());
            }
        }
        inFlight.forEach(request -> receiver.take(request.getSnapshotChunk()));

        assertThat(receiver.done).isTrue();
        assertThat(receiver.files.keySet()).isEqualTo(content.keySet());
        receiver.files.forEach(
                (name, file) -> assertThat(file.toByteArray()).as(name).isEqualTo(content.get(name)));
        assertThat(chunks.sentBytes()).isEqualTo(chunks.totalBytes());
    }

    @Test
    void fileThatHasLostItsEndIsNamed() throws IOException {
        Path file = Files.write(directory.resolve("000001.sst"), new byte[100]);
        SnapshotChunks chunks = chunks(file);
        Files.write(file, new byte[99]);

        assertThatThrownBy(chunks::next)
                .hasRootCauseInstanceOf(EOFException.class)
                .hasMessageContaining("000001.sst");
    }

    private SnapshotChunks chunks(Path... files) {
        TermIndex position = TermIndex.valueOf(3, 9);
        FileListSnapshotInfo snapshot = new FileListSnapshotInfo(
                List.of(files).stream().map(file -> new FileInfo(file, null)).toList(), position);
        return new SnapshotChunks(
                "id",
                snapshot,
                directory,
                SnapshotChunks.buffers(),
                InstallSnapshotRequestProto::getDefaultInstance,
                file -> {});
    }

    /** The array that backs a chunk. */
    private static byte[] buffer(ByteString part) throws IOException {
        List<byte[]> found = new ArrayList<>();
        UnsafeByteOperations.unsafeWriteTo(part, new ByteOutput() {
            @Override
            public void writeLazy(byte[] value, int offset, int length) {
                found.add(value);
            }

            @Override
            public void write(byte value) {
                throw new AssertionError("copied");
            }

            @Override
            public void write(byte[] value, int offset, int length) {
                throw new AssertionError("copied");
            }

            @Override
            public void write(ByteBuffer value) {
                throw new AssertionError("copied");
            }

            @Override
            public void writeLazy(ByteBuffer value) {
                throw new AssertionError("copied");
            }
        });
        assertThat(found).hasSize(1);
        return found.get(0);
    }

    /** A receiver that performs the same checks as Ratis. */
    private static final class Receiver {
        final Map<String, ByteArrayOutputStream> files = new TreeMap<>();
        boolean done;
        private int next;

        void take(SnapshotChunkProto part) {
            assertThat(part.getRequestIndex()).isEqualTo(next++);
            FileChunkProto chunk = part.getFileChunks(0);
            ByteArrayOutputStream file =
                    files.computeIfAbsent(chunk.getFilename(), name -> new ByteArrayOutputStream());
            assertThat(chunk.getOffset()).isEqualTo(file.size());
            file.writeBytes(chunk.getData().toByteArray());
            if (chunk.getDone()) {
                assertThat(chunk.getFileDigest().toByteArray())
                        .isEqualTo(MD5FileUtil.newMD5().digest(file.toByteArray()));
            }
            done = part.getDone();
        }
    }
}
