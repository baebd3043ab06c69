package dev.store.server.dns;

import dev.store.server.kernel.metrics.MetricsCollector;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import org.xbill.DNS.Rcode;

/** Counts DNS queries by response code. */
final class DnsMetrics {
    private final Map<Integer, LongAdder> byCode = new ConcurrentSkipListMap<>();

    void count(int code) {
        byCode.computeIfAbsent(code, first -> new LongAdder()).increment();
    }

    boolean hasRefused() {
        return byCode.containsKey(Rcode.REFUSED);
    }

    void measure(MetricsCollector metrics) {
        byCode.forEach((code, count) -> metrics.counter(
                "store_dns_queries", "DNS queries, by response code.", count.sum(), "code", Rcode.string(code)));
    }
}
