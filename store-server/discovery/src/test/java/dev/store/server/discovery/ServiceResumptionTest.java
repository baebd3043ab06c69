package dev.store.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.KnownService;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.api.v1.WatchServicesResponse;
import dev.store.seeds.Cases;
import dev.store.server.testing.FakeResponseObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests what a watch of services sends when it resumes, and during a burst of changes. */
class ServiceResumptionTest {
    /** Follows the protocol of a watch of all services. */
    private static final class Watcher {
        private final Map<String, Map<String, InstanceState>> services = new HashMap<>();
        private final Map<String, KnownService> known = new HashMap<>();

        /** Watches until the end-of-snapshot marker, and returns the instances that were sent. */
        List<InstanceState> resume(WatchedView view) throws IOException {
            FakeResponseObserver<ByteString> call = new FakeResponseObserver<>();
            view.watch(
                            call,
                            WatchServicesRequest.newBuilder()
                                    .setAllInstances(true)
                                    .addAllKnown(known.values()))
                    .cancel();
            List<String> resumed =
                    WatchServicesResponse.parseFrom(call.responses.get(0)).getResumedList();
            services.keySet().retainAll(resumed);
            known.keySet().retainAll(resumed);
            List<InstanceState> sent = new ArrayList<>();
            for (ByteString bytes : call.responses) {
                WatchServicesResponse message = WatchServicesResponse.parseFrom(bytes);
                sent.addAll(message.getInstancesList());
                message.getInstancesList()
                        .forEach(state -> instances(state.getInstance().getService())
                                .put(state.getInstance().getId(), state));
                message.getRemovedList()
                        .forEach(ref -> instances(ref.getService()).remove(ref.getId()));
                message.getServicesList()
                        .forEach(summary -> known.put(
                                summary.getService(),
                                KnownService.newBuilder()
                                        .setService(summary.getService())
                                        .setRevision(summary.getLastChangeRevision())
                                        .setChecksum(message.getChecksum())
                                        .build()));
            }
            return sent;
        }

        private Map<String, InstanceState> instances(String service) {
            return services.computeIfAbsent(service, name -> new HashMap<>());
        }
    }

    @Test
    void aResumedWatcherEqualsANewOneAndGetsNoInstanceAgain() {
        Cases.run(100, random -> {
            List<WatchedView> members = List.of(new WatchedView(), new WatchedView());
            boolean restarts = random.nextBoolean();
            Watcher watcher = new Watcher();
            List<InstanceState> sent = new ArrayList<>();
            for (int step = 0; step < 60; step++) {
                String service = "s" + random.nextInt(3);
                String id = "i" + random.nextInt(3);
                WatchedView member = Cases.oneOf(random, members);
                switch (random.nextInt(restarts ? 5 : 4)) {
                    case 0, 1 -> members.forEach(each -> each.register(service, id));
                    case 2 -> members.forEach(each -> each.deregister(service, id));
                    case 3 -> {
                        sent.addAll(watcher.resume(member));
                        Watcher fresh = new Watcher();
                        fresh.resume(member);
                        assertThat(watcher.services).isEqualTo(fresh.services);
                        assertThat(watcher.known).isEqualTo(fresh.known);
                    }
                    default -> member.reload();
                }
            }
            if (!restarts) {
                assertThat(sent).doesNotHaveDuplicates();
            }
        });
    }

    @Test
    void aRestartedMemberDoesNotSendAnUnchangedServiceAgain() throws IOException {
        WatchedView view = new WatchedView();
        Watcher watcher = new Watcher();
        view.register("web", "1");
        view.register("web", "2");
        view.deregister("web", "2");
        assertThat(watcher.resume(view)).hasSize(1);

        view.reload();

        assertThat(watcher.resume(view)).isEmpty();
        assertThat(watcher.instances("web")).containsOnlyKeys("1");
    }

    @Test
    void theSameRevisionOfAnotherClusterIsNotResumed() throws IOException {
        WatchedView first = new WatchedView();
        WatchedView second = new WatchedView();
        first.register("web", "1");
        second.register("web", "2");
        second.register("web", "3");
        Watcher watcher = new Watcher();

        watcher.resume(first);
        watcher.resume(second);

        assertThat(watcher.instances("web")).containsOnlyKeys("2", "3");
    }

    @Test
    void manyWatchersGetTheFirstChangeOfABurstAtOnceAndTheOthersTogether() throws IOException {
        WatchedView view = new WatchedView();
        FakeResponseObserver<ByteString> call = new FakeResponseObserver<>();
        for (int i = 0; i < 10; i++) {
            view.watch(
                    i == 0 ? call : new FakeResponseObserver<>(),
                    WatchServicesRequest.newBuilder().setService("web"));
        }
        call.responses.clear();

        List.of("1", "2", "3").forEach(id -> view.register("web", id));
        assertThat(call.responses).hasSize(1);
        view.timers.remove(0).run();
        assertThat(WatchServicesResponse.parseFrom(call.responses.get(1)).getInstancesList())
                .hasSize(2);

        view.timers.remove(0).run();
        assertThat(view.timers).isEmpty();
        view.register("web", "4");
        assertThat(call.responses).hasSize(3);
    }
}
