package dev.store.api.discovery;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.store.api.files.AtomicFiles;
import dev.store.api.internal.OpenCaches;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.WatchServicesResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The on-disk cache of a service's last known state or traffic policy, which lets a client start while the whole
 * cluster is down. The file is replaced atomically. A torn, corrupt or foreign file is ignored.
 */
final class ServiceCacheFile {
    private static final int MAGIC = 0x53745376;
    private static final int HEAD_BYTES = 4 + 8;
    private static final int MOST_BYTES = 64 << 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Path file;
    private final OpenCaches.Cache writes = new OpenCaches.Cache(this::flush, new CompletableFuture<>());
    private @Nullable MessageLite next;
    private boolean writing;
    private boolean closed;

    ServiceCacheFile(Path directory, String namespace, String service) {
        this(directory, namespace, service, ".services");
    }

    private ServiceCacheFile(Path directory, String namespace, String service, String suffix) {
        // Both names are valid in file names, except for ':' on some systems.
        String name = (namespace.isEmpty() ? "default" : namespace) + "." + service.replace(':', '%');
        this.file = directory.resolve(name + suffix);
    }

    /** Returns the file for the traffic policy of a service. */
    static ServiceCacheFile ofPolicy(Path directory, String namespace, String service) {
        return new ServiceCacheFile(directory, namespace, service, ".policy");
    }

    /** Makes closing these caches wait for this file. */
    ServiceCacheFile addTo(OpenCaches caches) {
        caches.add(writes);
        return this;
    }

    /** Ignores later content, and lets the pending write finish in the background. */
    synchronized void flush() {
        closed = true;
        if (!writing) {
            writes.finished().complete(null);
        }
    }

    /** Flushes, and waits for the pending write. */
    void close() {
        writes.close();
    }

    @Nullable
    WatchServicesResponse read() {
        return read(WatchServicesResponse.parser());
    }

    <T> @Nullable T read(Parser<T> parser) {
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > MOST_BYTES) {
                return null;
            }
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            if (bytes.remaining() < HEAD_BYTES || bytes.getInt() != MAGIC) {
                return null;
            }
            long expected = bytes.getLong();
            CRC32C sum = new CRC32C();
            sum.update(bytes.duplicate());
            return sum.getValue() == expected ? parser.parseFrom(bytes) : null;
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Writes a state and its policy in the background. Waits only briefly, so that a hung disk does not block the
     * watch.
     */
    void write(ServiceState state, ServicePolicy policy) {
        write(state, policy, TIMEOUT);
    }

    void write(ServiceState state, ServicePolicy policy, Duration timeout) {
        WatchServicesResponse.Builder content =
                WatchServicesResponse.newBuilder().setRevision(state.revision());
        state.instances().forEach(instance -> content.addInstances(instance.state()));
        if (state.known()) {
            content.addServices(ServiceSummary.newBuilder()
                    .setService(state.service())
                    .setProtected(state.isProtected())
                    .setPolicy(policy)
                    .setLastChangeRevision(state.lastChangeRevision()));
        }
        Thread writer = writeLater(content.build());
        if (writer == null) {
            return;
        }
        try {
            writer.join(timeout.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Writes in the background, in the order of the calls. Returns the writing thread if this call has started one. */
    synchronized @Nullable Thread writeLater(MessageLite content) {
        if (closed) {
            return null;
        }
        next = content;
        if (writing) {
            return null;
        }
        writing = true;
        Thread writer = new Thread(this::writeAll, "store-last-known");
        writer.setDaemon(true);
        writer.start();
        return writer;
    }

    private void writeAll() {
        while (true) {
            MessageLite content;
            synchronized (this) {
                content = writes.finished().isDone() ? null : next;
                next = null;
                writing = content != null;
                if (closed) {
                    flush();
                }
            }
            if (content == null) {
                return;
            }
            replaceFile(content);
        }
    }

    private void replaceFile(MessageLite content) {
        byte[] message = content.toByteArray();
        CRC32C sum = new CRC32C();
        sum.update(message);
        try {
            ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + message.length)
                    .putInt(MAGIC)
                    .putLong(sum.getValue())
                    .put(message);
            Files.createDirectories(file.toAbsolutePath().getParent());
            AtomicFiles.replace(
                    file, file.resolveSibling(file.getFileName() + ".new"), bytes.array(), AtomicFiles.Option.SYNC);
        } catch (IOException e) {
            System.getLogger(ServiceCacheFile.class.getName())
                    .log(System.Logger.Level.WARNING, "cannot write the service cache " + file, e);
        }
    }
}
