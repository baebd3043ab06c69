package dev.store.server.compat.consul;

import com.linecorp.armeria.common.HttpData;
import dev.store.server.core.http.LargeBodies;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of serialized instance lists. A list is valid until its service changes, and serializing it costs more
 * than the rest of the request.
 */
final class WrittenLists {
    private static final int MOST_BYTES = 1 << 20;
    private static final long ALL_BYTES = 4 << 20;

    /** The memory overhead of a cache entry. */
    private static final int FRAME_BYTES = 1 << 10;

    /** The parameters that select instances or change their format. */
    private static final List<String> CHOOSING = List.of("tag", "filter", "node-meta", "near", "pretty");

    /** In access order, least recently used first. Guarded by this, as is the total size. */
    private final Map<Asked, Written> lists = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    /**
     * The cache key.
     *
     * @param form the route, because each route has its own format
     */
    record Asked(String form, String namespace, String service, boolean passing) {}

    private record Written(long change, HttpData json) {
        int size() {
            return json.length() + FRAME_BYTES;
        }
    }

    /** Whether the response is the same for every caller, and can therefore be cached. */
    static boolean isPlain(Ask ask, String service) {
        return CHOOSING.stream().noneMatch(ask.params()::has) && ServiceReads.isSingle(ask, service);
    }

    /** Wraps a query so that it returns the cached list if the service has not changed. */
    Waits.Query around(Ask ask, Asked asked, Waits.Query query) {
        return (read, known) -> {
            Written written = get(asked);
            if (written == null || !isPlain(ask, asked.service)) {
                return query.answer(read, known);
            }
            // This call is made on behalf of the caller, because the caller may have lost its read permission.
            return ServiceReads.lastChange(ask, read, asked.service).thenCompose(now -> {
                if (now.index() != written.change || !isPlain(ask, asked.service)) {
                    return query.answer(read, known);
                }
                LargeBodies.need(ask.context(), written.json.length());
                return Answer.writtenJson(written.json).at(now.index(known)).now();
            });
        };
    }

    /** Serializes a response now, and caches it unless it is too large or the service does not exist. */
    CompletableFuture<Answer> keep(Ask ask, Asked asked, ServiceReads.Found found, Answer answer) {
        return answer.written(ask.context(), false).thenApply(written -> {
            if (found.index() != 0 && written.bytes().length() <= MOST_BYTES) {
                put(asked, new Written(found.index(), written.bytes()));
            }
            return written;
        });
    }

    private synchronized @Nullable Written get(Asked asked) {
        return lists.get(asked);
    }

    private synchronized void put(Asked asked, Written written) {
        Written before = lists.put(asked, written);
        bytes += written.size() - (before == null ? 0 : before.size());
        for (Iterator<Written> eldest = lists.values().iterator(); bytes > ALL_BYTES; eldest.remove()) {
            bytes -= eldest.next().size();
        }
    }
}
