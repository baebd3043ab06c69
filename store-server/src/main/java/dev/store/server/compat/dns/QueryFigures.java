package dev.store.server.compat.dns;

import dev.store.server.core.metrics.Figures;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import org.xbill.DNS.Rcode;

/** How many queries were answered, and how. */
final class QueryFigures {
    private final Map<Integer, LongAdder> byCode = new ConcurrentSkipListMap<>();

    void answered(int code) {
        byCode.computeIfAbsent(code, first -> new LongAdder()).increment();
    }

    void measure(Figures figures) {
        byCode.forEach((code, count) -> figures.counter(
                "store_dns_queries",
                "Queries of DNS by how they were answered.",
                count.sum(),
                "code",
                Rcode.string(code)));
    }
}
