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
 * Instances of services as they were written lately, for those who ask again before the service changes: a list is all that it was
 * at the revision of the last change, and to write one costs more than all else about it.
 */
final class WrittenLists {
    private static final int MOST_BYTES = 1 << 20;
    private static final long ALL_BYTES = 4 << 20;

    /** What is kept of a list beside its text. */
    private static final int FRAME_BYTES = 1 << 10;

    /** Parameters that choose among instances or change how they are written. */
    private static final List<String> CHOOSING = List.of("tag", "filter", "node-meta", "near", "pretty");

    /** The one that was not asked for for longest first. Guarded by this, as their size is. */
    private final Map<Asked, Written> lists = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    /** @param form the route, each of which writes instances in its own way */
    record Asked(String form, String namespace, String service, boolean passing) {}

    private record Written(long change, HttpData json) {
        int size() {
            return json.length() + FRAME_BYTES;
        }
    }

    /** Whether all who ask for a service are told the same. */
    static boolean isPlain(Ask ask, String service) {
        return CHOOSING.stream().noneMatch(ask.params()::has) && ServiceReads.isSingle(ask, service);
    }

    /** Has the list written, or takes the one that was written for this state of the service. */
    Waits.Query around(Ask ask, Asked asked, Waits.Query query) {
        return (read, known) -> {
            Written written = get(asked);
            if (written == null || !isPlain(ask, asked.service)) {
                return query.answer(read, known);
            }
            // Asked in the name of the caller, who may have lost the right to see it.
            return ServiceReads.lastChange(ask, read, asked.service).thenCompose(now -> {
                if (now.index() != written.change || !isPlain(ask, asked.service)) {
                    return query.answer(read, known);
                }
                LargeBodies.need(ask.context(), written.json.length());
                return Answer.writtenJson(written.json).at(now.index(known)).now();
            });
        };
    }

    /** Writes an answer now, and keeps what it says if that is worth it. */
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
