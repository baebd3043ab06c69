package dev.store.server.compat.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpData;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A cache of an encoded list of applications, which all clients share until the list changes. */
final class ApplicationListCache {
    private final LongSupplier version;
    private final Supplier<ObjectNode> list;
    private @Nullable Encoded json;
    private @Nullable Encoded xml;

    private record Encoded(long version, HttpData bytes) {}

    ApplicationListCache(LongSupplier version, Supplier<ObjectNode> list) {
        this.version = version;
        this.list = list;
    }

    synchronized HttpData bytes(boolean asJson) {
        // The version is read first, so that a change during serialization invalidates the result.
        long now = version.getAsLong();
        Encoded known = asJson ? json : xml;
        if (known == null || known.version != now) {
            known = new Encoded(now, EurekaService.bytes(list.get(), asJson));
            if (asJson) {
                json = known;
            } else {
                xml = known;
            }
        }
        return known.bytes;
    }
}
