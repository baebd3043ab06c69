package dev.store.api.client;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.files.PrivateFiles;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.SnapshotChunk;
import dev.store.api.v1.SnapshotHead;
import dev.store.api.v1.SnapshotRequest;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Downloads a member's snapshot to a temporary file, and renames that to the target once it is complete, verified and
 * synced. Blocks.
 */
final class SnapshotDownload {
    private final Endpoint endpoint;
    private final Path target;
    private final Path part;
    private final LongConsumer progress;
    private final boolean mayBeBehind;

    /**
     * Prepares the download.
     *
     * @param mayBeBehind whether to accept a snapshot from a member that cannot confirm that it has all acknowledged
     *     writes
     */
    SnapshotDownload(Endpoint endpoint, Path target, LongConsumer progress, boolean mayBeBehind) {
        this.endpoint = endpoint;
        this.target = target;
        // A unique name, so that concurrent downloads do not write to the same file.
        this.part = target.resolveSibling(target.getFileName() + "." + UUID.randomUUID() + ".part");
        this.progress = progress;
        this.mayBeBehind = mayBeBehind;
    }

    SnapshotReceipt run() {
        try {
            if (Files.exists(target)) {
                throw new FileAlreadyExistsException(target + ": exists (expected: a new file)");
            }
            try (FileChannel file = PrivateFiles.create(part)) {
                SnapshotReceipt receipt = receive(file);
                file.force(true);
                Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
                return receipt;
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (StatusRuntimeException e) {
            // It does not matter whether the request was sent, because it changes nothing.
            throw StatusTranslator.of(
                    e.getStatus(), e.getTrailers() == null ? new Metadata() : e.getTrailers(), this, endpoint);
        }
    }

    private SnapshotReceipt receive(FileChannel file) throws IOException {
        Iterator<SnapshotChunk> chunks = ClientCalls.blockingServerStreamingCall(
                endpoint.channel(),
                MaintenanceGrpc.getSnapshotMethod(),
                CallOptions.DEFAULT,
                SnapshotRequest.newBuilder().setOnlyCurrent(!mayBeBehind).build());
        MessageDigest digest = Sha256.newDigest();
        @Nullable SnapshotHead head = null;
        ByteString expectedSha256 = ByteString.EMPTY;
        long bytes = 0;
        while (chunks.hasNext()) {
            SnapshotChunk chunk = chunks.next();
            if (chunk.hasHead()) {
                head = chunk.getHead();
            }
            for (ByteBuffer buffer : chunk.getData().asReadOnlyByteBufferList()) {
                digest.update(buffer.duplicate());
                while (buffer.hasRemaining()) {
                    bytes += file.write(buffer);
                }
            }
            progress.accept(bytes);
            if (!chunk.getSha256().isEmpty()) {
                expectedSha256 = chunk.getSha256();
            }
        }
        ByteString computed = ByteString.copyFrom(digest.digest());
        if (head == null || !computed.equals(expectedSha256)) {
            throw new StoreException(
                    ErrorCode.CONNECTION_LOST,
                    endpoint.address() + ": snapshot of " + bytes + " bytes with SHA-256 " + hex(computed)
                            + " (expected: "
                            + (expectedSha256.isEmpty() ? "a checksum from the member" : hex(expectedSha256)) + ")");
        }
        return new SnapshotReceipt(
                Header.of(head.getHeader()),
                head.getAppliedIndex(),
                head.getAppliedTerm(),
                bytes,
                hex(computed),
                head.getMaybeBehind());
    }

    private static String hex(ByteString bytes) {
        StringBuilder text = new StringBuilder(64);
        for (byte b : bytes.toByteArray()) {
            text.append(Character.forDigit((b >> 4) & 0xf, 16)).append(Character.forDigit(b & 0xf, 16));
        }
        return text.toString();
    }
}
