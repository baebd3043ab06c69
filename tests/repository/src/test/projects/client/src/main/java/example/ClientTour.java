package example;

import com.google.protobuf.ByteString;
import dev.store.api.client.Bytes;
import dev.store.api.client.StoreClient;
import dev.store.api.client.Watch;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.discovery.Balancing;
import dev.store.api.discovery.Policy;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.StoreNameResolverProvider;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.KVGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Uses each part of the client once and prints the results. The arguments are a node's endpoint and an empty namespace. */
public final class ClientTour {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Held here because loggers are only weakly referenced. */
    private static final List<Logger> NOISY = List.of(
            Logger.getLogger("io.grpc.internal.ManagedChannelImpl"),
            Logger.getLogger("io.netty"),
            Logger.getLogger("io.grpc.netty.shaded.io.netty"));

    public static void main(String[] args) throws Exception {
        // gRPC warns about the missing service, and Netty about some hosts. Any other warning fails the test.
        NOISY.forEach(logger -> logger.setLevel(Level.SEVERE));
        try (StoreClient store = StoreClient.builder()
                .endpoints(args[0])
                .namespace(args[1])
                .timeout(TIMEOUT)
                .build()) {
            keys(store);
            lock(store);
            configuration(store);
            error(store);
            channels(store, args[0], args[1]);
            System.out.println(Policy.DEFAULT.balancing(Balancing.PEAK_EWMA));
        }
    }

    private static void keys(StoreClient store) throws Exception {
        long revision = store.kv().put("greeting", "hello").join().revision();
        System.out.println("get: " + store.kv().get("greeting").join().utf8().orElseThrow());

        CompletableFuture<String> event = new CompletableFuture<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void onEvents(WatchEvents batch) {
                event.complete(batch.events().get(0).entry().utf8());
            }
        };
        try (Watch watch = store.watch().prefix("greeting").from(revision + 1).start(listener)) {
            store.kv().put("greeting", "goodbye").join();
            System.out.println("watch: " + event.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    private static void lock(StoreClient store) {
        try (HeldLock lock = store.locks().lock("jobs/nightly").join()) {
            System.out.println("lock: " + lock.name() + ", has a token: " + (lock.token() > 0));
        }
    }

    private static void configuration(StoreClient store) throws Exception {
        store.config()
                .publish(Draft.of("shop/limits.yaml", "max: 250").as(ConfigFormat.YAML))
                .join();
        try (LiveConfig config =
                store.config().follow().entry("shop/limits.yaml").open(TIMEOUT)) {
            System.out.println(
                    "configuration: " + config.values("shop/limits.yaml").integer("max", 0));
        }
    }

    private static void error(StoreClient store) {
        try {
            store.kv().get(Bytes.of("greeting"), Long.MAX_VALUE).join();
        } catch (CompletionException e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            System.out.println("error: " + error.code() + " " + error.details().keySet());
        }
    }

    /** Registers the node itself as a service instance, and calls it through {@code store:///} with a generated stub. */
    private static void channels(StoreClient store, String endpoint, String namespace) {
        NameResolverRegistry.getDefaultRegistry().register(new StoreNameResolverProvider(store));
        String[] address = endpoint.split(":");
        Registration node =
                Registration.of("keys", "host", "1").address(address[0]).port("grpc", Integer.parseInt(address[1]));
        try (RegisteredInstance instance = store.services().register(node).join()) {
            for (String target : List.of("keys", "keys?balancing=channel", "missing", "missing?balancing=channel")) {
                System.out.println(target + ": " + call(target, namespace, result -> true));
            }

            // A route to a subset without instances shows that the channel applies the traffic policy.
            String policy =
                    "{service: keys, subsets: {new: {version: 2}}, routes: [{name: all, target: {subset: new}}]}";
            store.config()
                    .publish(Draft.of("store.traffic/keys", policy).as(ConfigFormat.YAML))
                    .join();
            System.out.println("routed: " + call("keys", namespace, result -> !result.equals("goodbye")));
        }
    }

    /** Reads the greeting through a new channel, and repeats the call until the result is final. */
    private static String call(String target, String namespace, Predicate<String> isFinal) {
        ManagedChannel channel = Grpc.newChannelBuilder("store:///" + target, InsecureChannelCredentials.create())
                .build();
        KVGrpc.KVBlockingStub stub =
                KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        GetRequest request = GetRequest.newBuilder()
                .setNamespace(namespace)
                .setKey(ByteString.copyFromUtf8("greeting"))
                .build();
        try {
            String result;
            do {
                result = stub.get(request).getEntry().getValue().toStringUtf8();
            } while (!isFinal.test(result));
            return result;
        } catch (StatusRuntimeException e) {
            return e.getMessage();
        } finally {
            channel.shutdownNow();
        }
    }
}
