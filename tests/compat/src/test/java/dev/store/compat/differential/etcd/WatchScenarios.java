package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.Requests.bytes;
import static dev.store.compat.differential.etcd.Requests.compact;
import static dev.store.compat.differential.etcd.Requests.grant;
import static dev.store.compat.differential.etcd.Requests.put;
import static dev.store.compat.differential.etcd.Requests.watch;
import static dev.store.compat.differential.etcd.Requests.watchAll;
import static dev.store.compat.differential.etcd.Requests.withId;

import com.google.protobuf.Message;
import dev.store.compat.differential.FuzzSettings;
import io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import java.util.List;
import java.util.function.BiFunction;

/** Watch scenarios, each on a separate stream. */
record WatchScenarios(KeyComparison servers) {
    void run() {
        creation();
        progress();
        compaction();
        same("a half-closed stream", (server, call) -> {
            call.create(watch("a"));
            call.halfClose();
            server.kv().put(put("a", "1").build());
            return List.of(call.next());
        });
        if (FuzzSettings.isLong()) {
            same("a lease that expires", (server, call) -> {
                call.create(watch("leased").addFilters(FilterType.NOPUT).setPrevKv(true));
                server.leases().leaseGrant(grant(99, 10).build());
                server.kv().put(put("leased", "1").setLease(99).build());
                return List.of(call.next());
            });
        }
    }

    private void creation() {
        same("ids and refusals", (server, call) -> {
            List<Message> created = List.of(
                    call.create(watch("a")),
                    call.create(withId(watch("a"), 1)),
                    call.create(watch("a")),
                    call.create(withId(watch("a"), 1)),
                    call.create(withId(watch("b").setRangeEnd(bytes("a")), 1)),
                    call.create(watch("b").setRangeEnd(bytes("b"))),
                    call.create(watch("a").setStartRevision(-1)),
                    call.create(watch("")),
                    call.create(watch("").setRangeEnd(bytes("a"))),
                    call.create(watch("a").addFilters(FilterType.NOPUT).addFilters(FilterType.NODELETE)),
                    call.create(watch("a").addFiltersValue(7)));
            return created;
        });
        same("cancellation", (server, call) -> {
            call.create(watch("a"));
            call.cancel(4711);
            call.cancel(0);
            Message canceled = call.next();
            call.cancel(0);
            return List.of(canceled, call.create(watch("a")));
        });
    }

    private void progress() {
        same("progress of idle watches", (server, call) -> {
            call.create(watch("a"));
            call.create(watch("b"));
            server.kv().put(put("c", "").build());
            call.requestProgress();
            return List.of(call.next());
        });
        for (long ahead : new long[] {1, 3}) {
            same("progress with a watch that starts " + ahead + " ahead", (server, call) -> {
                call.requestProgress();
                call.create(watch("a").setStartRevision(KeyComparison.revision(server) + ahead));
                call.requestProgress();
                // A server handles requests in order, so the progress request is handled before the writes.
                Message created = call.create(watch("b"));
                for (int i = 0; i < ahead; i++) {
                    server.kv().put(put("a", "" + i).build());
                }
                Message event = call.next();
                call.requestProgress();
                return List.of(created, event, call.next());
            });
        }
    }

    private void compaction() {
        servers.same(put("a", "1"));
        servers.same(put("a", "2"));
        long compacted = servers.revision();
        servers.same(put("a", "3"));
        servers.same(compact(compacted));
        same(
                "a watch from the compaction revision",
                (server, call) -> List.of(
                        call.create(watchAll().setStartRevision(compacted).setPrevKv(true)), call.next()));
        same(
                "a watch from before it",
                (server, call) -> List.of(call.create(watchAll().setStartRevision(compacted - 1)), call.next()));
    }

    private void same(String step, BiFunction<EtcdConnection, WatchCall, List<Message>> scenario) {
        servers.same(step, server -> {
            try (WatchCall call = new WatchCall(server)) {
                return scenario.apply(server, call).stream()
                        .map(CallResult::text)
                        .toList();
            }
        });
    }
}
