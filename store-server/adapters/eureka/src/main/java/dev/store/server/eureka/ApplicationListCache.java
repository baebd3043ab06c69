package dev.store.server.eureka;

import dev.store.server.kernel.http.ListBody;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** A cache of an encoded list of applications, which all clients share until the list changes. A very long list is not cached. */
final class ApplicationListCache {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 64;

    private final LongSupplier version;
    private final Function<IntConsumer, ObjectNode> list;
    private @Nullable Encoded json;
    private @Nullable Encoded xml;

    private record Encoded(long version, ListBody body) {}

    ApplicationListCache(LongSupplier version, Function<IntConsumer, ObjectNode> list) {
        this.version = version;
        this.list = list;
    }

    synchronized ListBody body(boolean asJson, IntConsumer selected) {
        // The version is read first, so that a change during serialization invalidates the result.
        long now = version.getAsLong();
        Encoded known = asJson ? json : xml;
        if (known == null || known.version != now) {
            known = new Encoded(now, ListBody.of(EurekaService.chunks(list.apply(selected), asJson), MAX_BYTES));
            Encoded kept = known.body.rest() == null ? known : null;
            if (asJson) {
                json = kept;
            } else {
                xml = kept;
            }
        }
        return known.body;
    }
}
