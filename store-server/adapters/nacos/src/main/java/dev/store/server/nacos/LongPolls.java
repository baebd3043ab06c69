package dev.store.server.nacos;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.kernel.metrics.MetricsCollector;
import io.netty.channel.EventLoop;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The HTTP listener, a request that waits until one of its entries changes. Thread-safe. */
final class LongPolls {
    private static final char FIELD_SEPARATOR = 2;
    private static final char ENTRY_SEPARATOR = 1;
    private static final long MAX_WAIT_MILLIS = 120_000;

    /** The response leaves this long before the client's timeout. */
    private static final long MARGIN_MILLIS = 500;

    /** The listeners of a poll that has waited outlast it, so that a staged release does not miss the client between two polls. */
    private static final long LINGER_MILLIS = 1_000;

    /** Each poll is a new subscription, which must not look like a restart of the application. */
    private static final long STREAM_ID = 1;

    private final Shared shared;
    /** What ends each poll that waits. */
    private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();

    LongPolls(Shared shared) {
        this.shared = shared;
    }

    CompletableFuture<HttpResponse> listen(HttpCall call) {
        Map<EntryId, String> md5s =
                parse(shared.backend().settings(), call.params().text("Listening-Configs"));
        long waitMillis = waitMillis(call);
        EventLoop loop = call.context().eventLoop().withoutContext();
        CompletableFuture<List<EntryId>> result = new CompletableFuture<>();
        Listeners listeners = new Listeners(shared, loop, STREAM_ID, id -> result.complete(List.of(id)));
        ClientInstance client = call.client();
        // A client keeps polling one member until that fails, so a member that is cut off must fail.
        CompletableFuture<List<EntryId>> compared =
                shared.backend().fresh().thenComposeAsync(_ -> listeners.listen(call, client, md5s), loop);
        CompletableFuture<Boolean> waited = compared.handleAsync(
                (changed, failure) -> {
                    boolean waits = failure == null && changed.isEmpty() && waitMillis > 0;
                    if (waits) {
                        await(call, result, waitMillis);
                    }
                    return waits;
                },
                loop);
        var _ = call.context().log().whenComplete().thenCombine(waited, (_, lingers) -> {
            result.complete(List.of());
            var _ = loop.schedule(listeners::close, lingers ? LINGER_MILLIS : 0, TimeUnit.MILLISECONDS);
            return lingers;
        });
        return waited.thenCompose(waits -> waits ? result : compared)
                .thenApply(changed -> HttpCall.text(HttpStatus.OK, format(changed)));
    }

    private void await(HttpCall call, CompletableFuture<List<EntryId>> result, long waitMillis) {
        call.context().clearRequestTimeout();
        Runnable end = () -> result.complete(List.of());
        waiting.add(end);
        Future<?> timeout =
                call.context().eventLoop().withoutContext().schedule(end, waitMillis, TimeUnit.MILLISECONDS);
        var _ = result.whenComplete((_, _) -> {
            timeout.cancel(false);
            waiting.remove(end);
        });
    }

    private static long waitMillis(HttpCall call) {
        String header = call.header("Long-Pulling-Timeout");
        if (header.isEmpty() || call.header("Long-Pulling-Timeout-No-Hangup").equalsIgnoreCase("true")) {
            return 0;
        }
        Long timeout = Longs.tryParse(header);
        if (timeout == null || timeout < 0) {
            throw Fields.invalid("Long-Pulling-Timeout", header, "milliseconds");
        }
        return Math.clamp(timeout - MARGIN_MILLIS, MARGIN_MILLIS, MAX_WAIT_MILLIS);
    }

    /** Each entry has its data id, its group, its MD5 and optionally its namespace. */
    static Map<EntryId, String> parse(NacosSettings settings, String text) {
        Map<EntryId, String> md5s = new LinkedHashMap<>();
        for (String entry : Splitter.on(ENTRY_SEPARATOR).omitEmptyStrings().split(text)) {
            List<String> fields = Splitter.on(FIELD_SEPARATOR).limit(5).splitToList(entry);
            if (fields.size() < 3 || fields.size() > 4) {
                throw Fields.invalid(
                        "Listening-Configs", entry, "data id, group, MD5 and namespace, separated by byte 2");
            }
            md5s.put(
                    EntryId.of(settings, fields.size() == 4 ? fields.get(3) : "", fields.get(1), fields.get(0)),
                    Listeners.md5(fields.get(2)));
            if (md5s.size() > Listeners.MAX_ENTRIES) {
                throw ConfigRequests.tooLarge("Listening-Configs", "too many entries", Listeners.MAX_ENTRIES);
            }
        }
        if (md5s.isEmpty()) {
            throw Fields.invalid("Listening-Configs", "", "at least one entry");
        }
        return md5s;
    }

    private static String format(List<EntryId> changed) {
        StringBuilder text = new StringBuilder();
        for (EntryId id : changed) {
            text.append(id.dataId()).append(FIELD_SEPARATOR).append(id.group());
            if (!id.tenant().isEmpty()) {
                text.append(FIELD_SEPARATOR).append(id.tenant());
            }
            text.append(ENTRY_SEPARATOR);
        }
        return URLEncoder.encode(text.toString(), StandardCharsets.UTF_8);
    }

    /** Ends all polls without a change. The next poll fails if this member cannot serve it, which sends the client to another. */
    void endAll() {
        waiting.forEach(Runnable::run);
    }

    void measure(MetricsCollector metrics) {
        metrics.gauge(
                "store_nacos_long_polls", "HTTP listeners of Nacos clients that wait for a change.", waiting.size());
    }
}
