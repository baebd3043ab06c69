package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;

/** The keys under which the fleet stores its instances and its configuration in etcd. */
final class EtcdKeys {
    static final String PREFIX = "fleet/";
    static final ByteString ALL = ByteString.copyFromUtf8(PREFIX);
    static final ByteString ENTRY = ByteString.copyFromUtf8(PREFIX + "shared");

    private EtcdKeys() {}

    static ByteString instance(String service, String id) {
        return ByteString.copyFromUtf8(PREFIX + service + "/" + id);
    }

    static String id(ByteString instance) {
        String key = instance.toStringUtf8();
        return key.substring(key.lastIndexOf('/') + 1);
    }

    static RangeRequest.Builder service(String service) {
        ByteString prefix = instance(service, "");
        return RangeRequest.newBuilder().setKey(prefix).setRangeEnd(end(prefix));
    }

    static ByteString end(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }
}
