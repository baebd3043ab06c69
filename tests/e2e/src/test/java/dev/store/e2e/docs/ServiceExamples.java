package dev.store.e2e.docs;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Balancing;
import dev.store.api.discovery.DescribedCall;
import dev.store.api.discovery.Policy;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.StoreNameResolverProvider;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The manual's Java examples of service discovery, which must be excerpts of this file. */
final class ServiceExamples {
    private ServiceExamples() {}

    /** Runs all examples. */
    static void run(StoreClient store, Path directory) throws Exception {
        registerAndCall(store, directory, InsecureChannelCredentials.create());
        policy(store);
        steered(store);
    }

    private static void registerAndCall(StoreClient store, Path directory, ChannelCredentials creds) throws Exception {
        RegisteredInstance me = store.services()
                .register(Registration.of("payments", "host-1", "7")
                        .address("10.0.0.7")
                        .port("http", 8080))
                .join(); // kept alive until me.close()

        try (ServiceBalancer payments = store.services()
                .lastKnown(directory) // starts from this cache if the cluster is down
                .balancer("payments", BalancerOptions.of(Balancing.PEAK_EWMA).inZone("eu-1a", "eu-1"))) {
            payments.call(
                    instance -> pay(instance.address(), instance.port())); // repeated exceptions eject an instance
        }

        NameResolverRegistry.getDefaultRegistry().register(new StoreNameResolverProvider(store));
        ManagedChannel channel =
                Grpc.newChannelBuilder("store:///payments?port=grpc", creds).build();
        channel.shutdownNow();
        me.close();
    }

    private static void policy(StoreClient store) {
        store.services()
                .setPolicy(
                        "payments",
                        Policy.DEFAULT.balancing(Balancing.PEAK_EWMA).ejectAfter(3))
                .join();
    }

    private static void steered(StoreClient store) throws Exception {
        try (RegisteredInstance me = store.services()
                        .register(Registration.of("payments", "host-1", "7")
                                .address("10.0.0.7")
                                .port("http", 8080))
                        .join();
                ServiceBalancer payments = store.services().balancer("payments", BalancerOptions.DEFAULT)) {
            DescribedCall order = DescribedCall.of("POST", "/orders/7").header("x-customer", "beta");
            Answer response = payments.call(order, attempt -> {
                Answer given = send(attempt.instance(), attempt.timeout()); // a retry may pick another instance
                attempt.answered(given.status());
                return given;
            });
            if (response.status() != 200 || !me.deregister().join()) {
                throw new IllegalStateException(String.valueOf(response));
            }
        }
    }

    private record Answer(int status) {}

    private static Answer send(ServiceInstance instance, Optional<Duration> timeout) {
        return new Answer(instance.port() == 8080 && timeout.isEmpty() ? 200 : 500);
    }

    private static boolean pay(String address, int port) throws IOException {
        if (port != 8080) {
            throw new IOException(address + " has another port: " + port);
        }
        return true;
    }
}
