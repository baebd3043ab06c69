package dev.store.api.configuration;

import com.google.protobuf.CodedInputStream;
import dev.store.api.Limits;
import dev.store.api.v1.ConfigEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPInputStream;

/** Decompresses the large entries that a subscription receives. */
final class CompressedEntries {
    /** The content and its JSON form, with room for the other fields. */
    private static final int MAX_BYTES = 2 * Limits.CONFIG_CONTENT_BYTES + Limits.CONFIG_TREE_BYTES;

    private CompressedEntries() {}

    static ConfigEntry entry(dev.store.api.v1.ConfigChange change) {
        if (change.getGzip().isEmpty()) {
            return change.getEntry();
        }
        try (InputStream plain = new GZIPInputStream(change.getGzip().newInput())) {
            CodedInputStream in = CodedInputStream.newInstance(plain);
            in.setSizeLimit(MAX_BYTES);
            return ConfigEntry.parseFrom(in);
        } catch (IOException e) {
            throw new UncheckedIOException("a compressed entry is damaged", e);
        }
    }
}
