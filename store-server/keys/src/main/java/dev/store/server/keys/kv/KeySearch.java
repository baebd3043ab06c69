package dev.store.server.keys.kv;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.KeySearchRequest;
import dev.store.api.v1.KeySearchResponse;
import dev.store.api.v1.KeySummary;
import dev.store.raft.keyspace.request.Requests;
import java.nio.charset.StandardCharsets;

/**
 * Evaluates {@code KV.Search}. There is no index of substrings, so a search scans the keys. Each call scans a bounded
 * part, and the client decides whether to continue.
 */
final class KeySearch {
    private KeySearch() {}

    static void validate(KeySearchRequest request) {
        if (request.getText().isEmpty()) {
            throw Requests.invalid("text: empty (expected: 1 to " + Limits.KEY_BYTES + " bytes)");
        }
        Requests.checkKeySize("text", request.getText());
        Requests.checkKeySize("prefix", request.getPrefix());
        Requests.checkKeySize("start", request.getStart());
        PageBudget.validate(request.getLimit());
    }

    static KeySearchResponse.Builder page(ReadableKeys keys, KeySearchRequest request, int maxExamined) {
        KeySearchResponse.Builder page = KeySearchResponse.newBuilder();
        PageBudget budget = new PageBudget(request.getLimit());
        String text = comparable(request.getText(), request.getCaseSensitive());
        try (ReadableKeys.Cursor cursor = keys.cursor(request.getPrefix(), request.getStart())) {
            while (cursor.next()) {
                if (page.getExamined() == maxExamined || !budget.allowsStep()) {
                    return page.setNextStart(cursor.key());
                }
                page.setExamined(page.getExamined() + 1);
                if (comparable(cursor.key(), request.getCaseSensitive()).contains(text)) {
                    KeySummary summary = cursor.summary();
                    page.addKeys(summary);
                    budget.add(summary.getSerializedSize());
                }
            }
        }
        return page;
    }

    /** One character for each byte, because keys need not be UTF-8. */
    private static String comparable(ByteString bytes, boolean caseSensitive) {
        String chars = bytes.toString(StandardCharsets.ISO_8859_1);
        return caseSensitive ? chars : Ascii.toLowerCase(chars);
    }
}
