package dev.store.cli.demo;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sample keys: a tree of JSON, text and binary values, of which some are attached to a lease. */
final class SampleKeys {
    private static final String STOCK = "inventory/stock/north/sku-1001";

    /** A key with either a text or a binary value. */
    record Key(String key, @Nullable String text, @Nullable String hex) {
        ByteString value() {
            return text != null
                    ? ByteString.copyFromUtf8(text)
                    : ByteString.copyFrom(HexFormat.of().parseHex(hex));
        }
    }

    static final List<Key> KEYS = SampleFiles.read("keys.yaml", Key[].class);

    private SampleKeys() {}

    /** Writes the keys. The session keys are attached to the lease, and disappear with it. */
    static void fill(SampleCalls calls, long lease) {
        for (String earlier : List.of("150", "134")) {
            put(calls, STOCK, ByteString.copyFromUtf8(earlier), 0);
        }
        KEYS.forEach(key -> put(calls, key.key(), key.value(), 0));
        put(calls, "cart/sessions/7f3a9c", ByteString.copyFromUtf8("{\"items\":[\"sku-1001\",\"sku-1003\"]}"), lease);
        put(calls, "cart/sessions/b81e02", ByteString.copyFromUtf8("{\"items\":[\"sku-1004\"]}"), lease);
    }

    static void clear(SampleCalls calls) {
        KEYS.forEach(key -> delete(calls, key.key()));
    }

    static void put(SampleCalls calls, String key, ByteString value, long lease) {
        calls.call(
                KVGrpc.getPutMethod(),
                PutRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(value)
                                .setLeaseId(lease))
                        .build());
    }

    static void delete(SampleCalls calls, String key) {
        calls.call(
                KVGrpc.getDeleteMethod(),
                DeleteRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .setDelete(Delete.newBuilder()
                                .setKeys(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8(key))))
                        .build());
    }
}
