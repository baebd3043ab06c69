package dev.store.server.keys.kv;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyListRequest;
import dev.store.api.v1.KeyListResponse;
import dev.store.api.v1.KeySummary;
import dev.store.raft.keyspace.request.Requests;
import java.nio.charset.StandardCharsets;

/**
 * Evaluates {@code KV.List}. It reads one key of each common prefix and then seeks past the rest, so the cost of a page
 * does not depend on how many keys lie beneath its prefixes.
 */
final class KeyListing {
    private KeyListing() {}

    static void validate(KeyListRequest request) {
        Requests.checkKeySize("prefix", request.getPrefix());
        Requests.checkKeySize("delimiter", request.getDelimiter());
        Requests.checkKeySize("start", request.getStart());
        PageBudget.validate(request.getLimit());
    }

    static KeyListResponse.Builder page(ReadableKeys keys, KeyListRequest request) {
        KeyListResponse.Builder page = KeyListResponse.newBuilder();
        PageBudget budget = new PageBudget(request.getLimit());
        String delimiter = bytesAsChars(request.getDelimiter());
        try (ReadableKeys.Cursor cursor = keys.cursor(request.getPrefix(), request.getStart())) {
            while (cursor.next()) {
                ByteString key = cursor.key();
                int at = delimiter.isEmpty()
                        ? -1
                        : bytesAsChars(key)
                                .indexOf(delimiter, request.getPrefix().size());
                ByteString name = at < 0 ? key : key.substring(0, at + delimiter.length());
                if (!budget.allowsStep()) {
                    return page.setNextStart(name);
                }
                if (at < 0) {
                    KeySummary summary = cursor.summary();
                    page.addKeys(summary);
                    budget.add(summary.getSerializedSize());
                } else {
                    page.addCommonPrefixes(name);
                    budget.add(key.size());
                    cursor.skip(name);
                }
            }
        }
        return page;
    }

    /** One character for each byte, because {@link ByteString} has no {@code indexOf}. */
    private static String bytesAsChars(ByteString bytes) {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }
}
