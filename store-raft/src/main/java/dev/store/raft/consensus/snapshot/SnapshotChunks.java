package dev.store.raft.consensus.snapshot;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the InstallSnapshot requests for a follower, each with one chunk of a file. It is like Ratis'
 * {@code InstallSnapshotRequests}, but the chunks reuse {@link ChunkBuffers}.
 *
 * <p>Ratis 3.3.1 retains each request for 16 s after sending it, even after its reply
 * ({@code StreamObserverWithTimeout.onNext} schedules a task that refers to it and is never canceled). With one buffer
 * per chunk, the leader's heap filled as fast as the network sent them. A buffer can be reused once its chunk has a
 * reply, and Ratis asks for the next request only when at most {@link #MAX_IN_FLIGHT} are in flight. If a chunk is
 * nevertheless sent late, on an abandoned stream, the digest of its file does not match.
 */
public final class SnapshotChunks implements Iterator<InstallSnapshotRequestProto>, AutoCloseable {
    static final int CHUNK_BYTES = 1 << 20;
    /** The maximum number of chunks in flight. */
    public static final int MAX_IN_FLIGHT = 8;

    private final String requestId;
    private final SnapshotInfo snapshot;
    private final Path directory;
    private final ChunkBuffers buffers;
    private final Supplier<InstallSnapshotRequestProto> header;
    private final List<FileInfo> files;
    private final long totalBytes;
    private final Consumer<FileInfo> check;

    private int request;
    private long sentBytes;

    /** The file that is being read, and the position in it. */
    private int file;

    private int partOfFile;
    private long offset;
    private @Nullable InputStream in;
    private MessageDigest digest = MD5FileUtil.newMD5();

    /**
     * @param directory the directory that the receiver replaces, which is the parent of the snapshot's directory
     * @param header creates a request with all fields except the chunk
     * @param check verifies a file before its first chunk is read
     */
    public SnapshotChunks(
            String requestId,
            SnapshotInfo snapshot,
            Path directory,
            ChunkBuffers buffers,
            Supplier<InstallSnapshotRequestProto> header,
            Consumer<FileInfo> check) {
        this.check = check;
        this.requestId = requestId;
        this.snapshot = snapshot;
        this.directory = directory;
        this.buffers = buffers;
        this.header = header;
        this.files = snapshot.getFiles();
        this.totalBytes = files.stream().mapToLong(FileInfo::getFileSize).sum();
    }

    public static ChunkBuffers buffers() {
        return new ChunkBuffers(MAX_IN_FLIGHT + 1, CHUNK_BYTES);
    }

    public long totalBytes() {
        return totalBytes;
    }

    public long sentBytes() {
        return sentBytes;
    }

    @Override
    public boolean hasNext() {
        return file < files.size();
    }

    @Override
    public InstallSnapshotRequestProto next() {
        if (!hasNext()) {
            throw new NoSuchElementException("snapshot " + snapshot + " has no more parts");
        }
        try {
            FileChunkProto part = read(files.get(file));
            return header.get().toBuilder()
                    .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                            .setRequestId(requestId)
                            .setRequestIndex(request++)
                            .setTermIndex(snapshot.getTermIndex().toProto())
                            .addFileChunks(part)
                            .setTotalSize(totalBytes)
                            .setDone(!hasNext()))
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private FileChunkProto read(FileInfo info) throws IOException {
        Path path = info.getPath();
        if (in == null) {
            check.accept(info);
            in = Files.newInputStream(path);
            digest = MD5FileUtil.newMD5();
        }
        byte[] buffer = buffers.next();
        int length = (int) Math.min(buffer.length, info.getFileSize() - offset);
        if (in.readNBytes(buffer, 0, length) < length) {
            throw new EOFException(path + ": ends before byte " + info.getFileSize());
        }
        digest.update(buffer, 0, length);
        boolean last = offset + length == info.getFileSize();
        FileChunkProto part = FileChunkProto.newBuilder()
                // The receiver expects the snapshot directory under this name, whatever it is called here.
                .setFilename(Path.of("sm").resolve(directory.relativize(path)).toString())
                .setOffset(offset)
                .setChunkIndex(partOfFile)
                .setDone(last)
                .setData(UnsafeByteOperations.unsafeWrap(buffer, 0, length))
                .setFileDigest(last ? ByteString.copyFrom(digest.digest()) : ByteString.EMPTY)
                .build();
        sentBytes += length;
        offset += length;
        partOfFile++;
        if (last) {
            close();
            file++;
            partOfFile = 0;
            offset = 0;
        }
        return part;
    }

    /** Closes the file that is being read. */
    @Override
    public void close() {
        InputStream open = in;
        in = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                // The file was only read, so no data is lost.
                return;
            }
        }
    }
}
