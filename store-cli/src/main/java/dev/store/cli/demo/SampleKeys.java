package dev.store.cli.demo;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.cli.call.Methods;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The sample keys: a tree of JSON, text and binary values, of which some are attached to a lease. */
final class SampleKeys {
    private static final String STOCK = "inventory/stock/north/sku-1001";

    private SampleKeys() {}

    private static Map<String, ByteString> values() {
        Map<String, String> texts = new TreeMap<>();
        List<String> products = List.of("Espresso machine", "Coffee grinder", "Milk jug", "Filter papers", "Kettle");
        List<Integer> cents = List.of(44900, 12900, 1900, 450, 6900);
        for (int i = 0; i < products.size(); i++) {
            String sku = "sku-" + (1001 + i);
            texts.put(
                    "catalog/products/" + sku,
                    "{\"name\":\"" + products.get(i) + "\",\"cents\":" + cents.get(i) + ",\"available\":true}");
            texts.put("inventory/stock/north/" + sku, String.valueOf(120 + 35 * i));
            texts.put("inventory/stock/south/" + sku, String.valueOf(80 - 14 * i));
        }
        for (int shard = 0; shard < 3; shard++) {
            texts.put(
                    "orders/shards/" + shard,
                    "{\"owner\":\"orders-" + (shard + 1) + "\",\"database\":\"198.51.100." + (200 + shard) + "\"}");
        }
        texts.put("orders/next-number", "1048213");
        texts.put("payments/rates/GBP", "0.8412");
        texts.put("payments/rates/USD", "1.0874");
        texts.put("payments/settlement/last-batch", "{\"batch\":4182,\"payments\":12930,\"state\":\"settled\"}");
        texts.put("storefront/maintenance", "off");
        Map<String, ByteString> values = new TreeMap<>();
        texts.forEach((key, text) -> values.put(key, ByteString.copyFromUtf8(text)));
        values.put(
                "payments/fraud/bloom-filter",
                ByteString.copyFrom(HexFormat.of()
                        .parseHex("424c4d0100000100a41c00f3907e2b88c5d10046fe0a93b7215c8000e9347dd2086bff10c37a5e91")));
        return values;
    }

    /** Writes the keys. The session keys are attached to the lease, and disappear with it. */
    static void fill(SampleCalls calls, long lease) {
        for (String earlier : List.of("150", "134")) {
            put(calls, STOCK, ByteString.copyFromUtf8(earlier), 0);
        }
        values().forEach((key, value) -> put(calls, key, value, 0));
        put(calls, "cart/sessions/7f3a9c", ByteString.copyFromUtf8("{\"items\":[\"sku-1001\",\"sku-1003\"]}"), lease);
        put(calls, "cart/sessions/b81e02", ByteString.copyFromUtf8("{\"items\":[\"sku-1004\"]}"), lease);
    }

    static void clear(SampleCalls calls) {
        values().keySet().forEach(key -> delete(calls, key));
    }

    static void put(SampleCalls calls, String key, ByteString value, long lease) {
        calls.call(
                Methods.put(),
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
                Methods.delete(),
                DeleteRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .setDelete(Delete.newBuilder()
                                .setKeys(KeySelector.newBuilder().setKey(ByteString.copyFromUtf8(key))))
                        .build());
    }
}
