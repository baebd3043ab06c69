package dev.store.server.configuration.delivery;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigChange;
import dev.store.api.v1.ConfigChangeKind;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigUnresolved;
import dev.store.server.configuration.content.format.JsonCache;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.kernel.subscription.SharedMessages;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Serializes a version of a configuration entry once for all its subscribers. Thread-safe. */
public final class ChangeEncoder {
    /** A smaller entry fits into a few packets anyway. */
    private static final int GZIP_FROM_BYTES = 8 * 1024;

    /**
     * A serialized change.
     *
     * @param field one element of {@code ConfigSubscribeResponse.changes}, with its tag
     * @param plainBytes its size without compression
     */
    record Encoded(ByteString field, int plainBytes) {}

    /** The subscribers share the entry object, so comparing it costs nothing. */
    private record Key(ConfigEntry entry, ConfigChangeKind kind, boolean withJson, boolean gzip) {}

    private final JsonCache json;
    private final SharedMessages<Key, Encoded> recent = new SharedMessages<>();

    public ChangeEncoder(JsonCache json) {
        this.json = json;
    }

    Encoded encode(ConfigEntry entry, ConfigChangeKind kind, boolean withJson, boolean gzip) {
        return recent.get(new Key(entry, kind, withJson, gzip), () -> {
            ConfigEntry whole = withJson ? json.with(entry) : entry;
            ConfigChange.Builder change =
                    ConfigChange.newBuilder().setKind(kind).setEntry(whole);
            int plainBytes = change.build().getSerializedSize();
            if (gzip && plainBytes >= GZIP_FROM_BYTES) {
                change.setGzip(compress(whole))
                        .setEntry(
                                ConfigEntry.newBuilder().setKey(entry.getKey()).setVersion(entry.getVersion()));
            }
            return new Encoded(
                    ConfigSubscribeResponse.newBuilder()
                            .addChanges(change)
                            .build()
                            .toByteString(),
                    plainBytes);
        });
    }

    /** Serializes the news that the placeholders of a version cannot be resolved. */
    static Encoded unresolved(ConfigEntry entry, ConfigChangeKind kind, StoreException error) {
        ByteString field = ConfigSubscribeResponse.newBuilder()
                .addChanges(ConfigChange.newBuilder()
                        .setKind(kind)
                        .setEntry(entry)
                        .setUnresolved(ConfigUnresolved.newBuilder()
                                .setCode(error.code().name())
                                .setMessage(ConfigRequests.sanitize(String.valueOf(error.getMessage())))))
                .build()
                .toByteString();
        return new Encoded(field, field.size());
    }

    private static ByteString compress(ConfigEntry entry) {
        ByteString.Output compressed = ByteString.newOutput();
        try (OutputStream out = new FastGzip(compressed)) {
            entry.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot happen in memory", e);
        }
        return compressed.toByteString();
    }

    /** Compresses at the fastest level, because other streams wait for the thread. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream target) throws IOException {
            super(target, GZIP_FROM_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
