package dev.store.e2e.clients;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Bytes;
import dev.store.api.client.Condition;
import dev.store.api.client.Entry;
import dev.store.api.client.KvClient;
import dev.store.api.client.Lease;
import dev.store.api.client.LiveResource;
import dev.store.api.client.Op;
import dev.store.api.client.PutOp;
import dev.store.api.client.Relation;
import dev.store.api.client.StoreClient;
import dev.store.api.client.WatchEvent;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.client.WatchPlan;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigListener;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Identity;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceState;
import dev.store.api.discovery.ServiceWatch;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.api.locks.Observation;
import dev.store.harness.Await;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The scenario driver of the Java client. clients/README.md defines its commands. */
final class JavaDriver {
    private final StoreClient store;
    private final Map<String, AutoCloseable> resources = new ConcurrentHashMap<>();
    private final Map<String, ServiceBalancer> balancers = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> stalls = new ConcurrentHashMap<>();

    private JavaDriver(StoreClient store) {
        this.store = store;
    }

    public static void main(String[] arguments) {
        try (StoreClient store = StoreClient.builder()
                .environment(System.getenv())
                .timeout(Driver.CALL_TIMEOUT)
                .build()) {
            JavaDriver driver = new JavaDriver(store);
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(line -> {
                        Thread thread = new Thread(() -> driver.respond(line.split(" ", -1)));
                        thread.setDaemon(true);
                        thread.start();
                    });
        }
    }

    private void respond(String[] request) {
        String id = request[0];
        try {
            print(id, "ok " + call(id, request[1], Arrays.copyOfRange(request, 2, request.length)));
        } catch (Exception e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            String outcome = error.code().outcome().name().toLowerCase(Locale.ROOT);
            print(id, "error " + error.code() + " " + outcome + " " + error.getMessage());
        }
    }

    private Object call(String id, String command, String[] words) throws Exception {
        KvClient kv = store.kv();
        return switch (command) {
            case "put" -> {
                PutOp put = Op.put(words[0], words[1]);
                yield kv.put(words.length > 2 ? put.lease(Long.parseLong(words[2])) : put)
                        .join()
                        .revision();
            }
            case "get" ->
                kv.get(words[0])
                        .join()
                        .entry()
                        .map(entry -> entry.utf8() + " " + entry.version())
                        .orElse("");
            case "delete" -> kv.delete(words[0]).join().revision();
            case "swap" ->
                kv.txn(Op.txn()
                                .when(Condition.value(words[0], Relation.EQUAL, words[1]))
                                .then(Op.put(words[0], words[2])))
                        .join()
                        .succeeded();
            case "fenced-put" ->
                kv.put(Op.put(words[2], words[3]).requireLock(words[0], Long.parseLong(words[1])))
                        .join()
                        .revision();
            case "lease" -> {
                Lease lease = store.leases().open(millis(words[0])).join();
                hold(id, lease, lease.lost());
                yield lease.id();
            }
            case "lock" -> lock(id, LockSpec.exclusive(words[0]).ttl(millis(words[1])));
            case "campaign" ->
                lock(id, LockSpec.exclusive(words[0]).value(Bytes.of(words[1])).ttl(millis(words[2])));
            case "pick" -> pick(requireNonNull(balancers.get(words[0])), Integer.parseInt(words[1]));
            case "stale" -> stale(words[0]);
            default -> {
                run(id, command, words);
                yield "";
            }
        };
    }

    private void run(String id, String command, String[] words) throws Exception {
        switch (command) {
            case "watch" -> {
                WatchPlan plan = store.watch().prefix(words[0]);
                watch(id, words[1].equals("0") ? plan : plan.from(Long.parseLong(words[1])));
            }
            case "mirror" -> watch(id, store.watch().prefix(words[0]).snapshot().resnapshotWhenCompacted());
            case "stall" -> stalls.put(words[0], new CompletableFuture<>());
            case "resume" -> requireNonNull(stalls.remove(words[0])).complete(null);
            case "register" -> register(id, words);
            case "drain" -> {
                RegisteredInstance instance = (RegisteredInstance) requireNonNull(resources.remove(words[0]));
                instance.drain().join();
                Await.sleep(millis(words[1]));
                instance.close();
            }
            case "instances" -> instances(id, words[0]);
            case "config" -> config(id, words);
            case "observe" -> observe(id, words[0]);
            case "close" -> requireNonNull(resources.remove(words[0])).close();
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
    }

    private boolean stale(String id) {
        ServiceBalancer balancer = balancers.get(id);
        return balancer != null ? balancer.stale() : ((LiveResource) requireNonNull(resources.get(id))).stale();
    }

    private long lock(String id, LockSpec spec) {
        HeldLock lock = store.locks().lock(spec).join();
        // A loss with another code is not printed, and so fails the scenario.
        hold(id, lock, lock.lost().thenAccept(cause -> assertThat(cause.code()).isEqualTo(ErrorCode.LOCK_LOST)));
        return lock.token();
    }

    private void hold(String id, AutoCloseable resource, CompletableFuture<?> lost) {
        resources.put(id, resource);
        var _ = lost.thenRun(() -> {
            if (resources.containsKey(id)) {
                print(id, "lost");
            }
        });
    }

    private void observe(String id, String name) {
        Observation observation = store.locks()
                .observe(
                        name,
                        leader -> print(
                                id,
                                "leader "
                                        + leader.map(holder -> holder.value().utf8())
                                                .orElse("")));
        resources.put(id, observation);
        var _ = observation.ended().exceptionally(failure -> {
            print(id, "failed " + GrpcErrors.fromGrpc(failure).code());
            return null;
        });
    }

    private void watch(String id, WatchPlan plan) {
        CompletableFuture<Void> created = new CompletableFuture<>();
        List<String> snapshot = new ArrayList<>();
        resources.put(id, plan.start(new WatchListener() {
            @Override
            public void onCreated(long startRevision) {
                created.complete(null);
            }

            @Override
            public void onSnapshotStarted() {
                snapshot.clear();
            }

            @Override
            public void onSnapshotEntries(List<Entry> entries) {
                entries.forEach(entry -> snapshot.add(entry.key().utf8()));
            }

            @Override
            public void onSnapshotComplete(long revision) {
                deliver(id, "snapshot " + String.join(" ", snapshot));
            }

            @Override
            public void onEvents(WatchEvents batch) {
                for (WatchEvent event : batch.events()) {
                    String type = event.type().name().toLowerCase(Locale.ROOT);
                    deliver(id, type + " " + event.key().utf8() + " " + event.revision());
                }
            }

            @Override
            public void onClosed(@Nullable StoreException cause) {
                if (cause != null && !created.completeExceptionally(cause)) {
                    print(id, "failed " + cause.code());
                }
            }
        }));
        created.join();
    }

    private void register(String id, String[] words) {
        Registration registration = Registration.of(words[0], "java", words[1])
                .address("127.0.0.1")
                .port("http", Integer.parseInt(words[2]))
                .weight(Integer.parseInt(words[3]))
                .ttl(millis(words[4]));
        resources.put(id, store.services().register(registration).join());
    }

    private void instances(String id, String service) {
        ServiceBalancer balancer = store.services().balancer(service, BalancerOptions.DEFAULT);
        balancers.put(id, balancer);
        ServiceWatch watch =
                store.services().watch(service, update -> print(id, "instances " + available(update.state())));
        resources.put(id, () -> {
            watch.close();
            balancer.close();
        });
    }

    private static String available(ServiceState state) {
        return state.instances().stream()
                .filter(instance -> !instance.draining()
                        && ((state.isProtected() && !instance.starting()) || instance.health() == Health.PASSING))
                .map(ServiceInstance::id)
                .sorted()
                .collect(Collectors.joining(" "));
    }

    private static String pick(ServiceBalancer balancer, int count) {
        balancer.ready().join();
        return Stream.generate(() -> balancer.pick().instance().id())
                .limit(count)
                .collect(Collectors.joining(" "));
    }

    private void config(String id, String[] words) {
        ConfigPlan plan = store.config()
                .follow()
                .entry(words[0] + "/" + words[1])
                .as(Identity.of(words[2]))
                .cachedIn(Path.of(words[3]));
        CompletableFuture<Void> denied = new CompletableFuture<>();
        ConfigSubscriber subscriber = plan.start(new ConfigListener() {
            @Override
            public void onChange(ConfigChange change) {
                ConfigVersion version = change.version();
                if (version.deleted()) {
                    deliver(id, "deleted");
                } else if (version.text().equals("bad")) {
                    deliver(id, "rejected " + version.number());
                    throw new IllegalArgumentException("bad content");
                } else {
                    deliver(id, "applied " + version.number() + " " + version.text());
                }
            }

            // This client reports a denial as an interruption, and keeps trying.
            @Override
            public void onInterrupted(StoreException cause) {
                if (cause.code() == ErrorCode.PERMISSION_DENIED) {
                    denied.completeExceptionally(cause);
                }
            }

            @Override
            public void onClosed(@Nullable StoreException cause) {
                if (cause != null) {
                    print(id, "failed " + cause.code());
                }
            }
        });
        try {
            CompletableFuture.anyOf(subscriber.begun(), denied).join();
        } catch (CompletionException e) {
            subscriber.close();
            throw e;
        }
        resources.put(id, subscriber);
    }

    private void deliver(String id, String event) {
        stalls.getOrDefault(id, CompletableFuture.completedFuture(null)).join();
        print(id, event);
    }

    private static void print(String id, String text) {
        System.out.println(id + " " + text.replace('\n', ' ').strip());
    }

    private static Duration millis(String text) {
        return Duration.ofMillis(Long.parseLong(text));
    }
}
