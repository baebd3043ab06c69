package dev.store.server.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.SnapshotChunk;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.v3.ResponseHeader;
import dev.store.server.etcd.v3.SnapshotResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.security.MessageDigest;

/**
 * Adapts a snapshot stream to etcd's format. etcd's clients expect a multiple of 512 bytes followed by its SHA-256, so
 * the data is padded with zeros. A Store snapshot is an archive, which tolerates trailing bytes.
 */
final class SnapshotBlobs extends ServerCallStreamObserver<SnapshotChunk> {
    private static final int SECTOR_BYTES = 512;

    private final ServerCallStreamObserver<SnapshotResponse> call;
    private final EtcdHeaders headers;
    private final MessageDigest sha256 = Sha256.newDigest();
    private ResponseHeader header = ResponseHeader.getDefaultInstance();
    private long expected;
    private long sent;

    SnapshotBlobs(ServerCallStreamObserver<SnapshotResponse> call, EtcdHeaders headers) {
        this.call = call;
        this.headers = headers;
    }

    @Override
    public void onNext(SnapshotChunk chunk) {
        if (chunk.hasHead()) {
            header = headers.at(chunk.getHead().getHeader().getRevision());
            expected = chunk.getHead().getExpectedBytes();
        }
        send(chunk.getData());
        if (!chunk.getSha256().isEmpty()) {
            int over = (int) (sent % SECTOR_BYTES);
            if (over > 0) {
                send(UnsafeByteOperations.unsafeWrap(new byte[SECTOR_BYTES - over]));
            }
            blob(UnsafeByteOperations.unsafeWrap(sha256.digest()));
        }
    }

    private void send(ByteString data) {
        sent += data.size();
        sha256.update(data.asReadOnlyByteBuffer());
        blob(data);
    }

    private void blob(ByteString data) {
        call.onNext(SnapshotResponse.newBuilder()
                .setHeader(header)
                .setRemainingBytes(Math.max(0, expected - sent))
                .setBlob(data)
                .setVersion(EtcdModule.CLUSTER_VERSION)
                .build());
    }

    @Override
    public void onError(Throwable failure) {
        call.onError(failure);
    }

    @Override
    public void onCompleted() {
        call.onCompleted();
    }

    @Override
    public boolean isCancelled() {
        return call.isCancelled();
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        call.setOnCancelHandler(handler);
    }

    @Override
    public void setCompression(String compression) {
        call.setCompression(compression);
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        call.setOnReadyHandler(handler);
    }

    @Override
    public void request(int count) {
        call.request(count);
    }

    @Override
    public void setMessageCompression(boolean enable) {
        call.setMessageCompression(enable);
    }

    /** Deprecated in gRPC; delegates to {@link #disableAutoRequest}, which replaces it. */
    @Override
    @Deprecated
    public void disableAutoInboundFlowControl() {
        call.disableAutoRequest();
    }
}
