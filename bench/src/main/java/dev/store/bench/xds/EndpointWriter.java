package dev.store.bench.xds;

import com.google.protobuf.ByteString;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Port;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.bench.load.Connections;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Makes the writes of the xDS benchmark: registrations of endpoints, and unrelated puts. */
public final class EndpointWriter {
    private static final int MAX_IN_FLIGHT = 256;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Connections writers;
    private final int services;

    /** Creates a writer for {@code services} services, which are named by {@link #service}. */
    public EndpointWriter(Connections writers, int services) {
        this.writers = writers;
        this.services = services;
    }

    int services() {
        return services;
    }

    static String service(int i) {
        return "service-" + i;
    }

    /** Registers endpoints, spread over all services. */
    public void register(int endpoints) throws InterruptedException {
        Semaphore room = new Semaphore(MAX_IN_FLIGHT);
        for (int i = 0; i < endpoints; i++) {
            room.acquire();
            var _ = register(service(i % services), i, 80).whenComplete((done, failure) -> room.release());
        }
        room.acquire(MAX_IN_FLIGHT);
    }

    /** Registers an endpoint, or changes its port. */
    CompletableFuture<?> register(String service, int endpoint, int port) {
        return writers.request(
                endpoint,
                DiscoveryGrpc.getRegisterMethod(),
                RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setService(service)
                                .setNode("bench")
                                .setId(Integer.toString(endpoint))
                                .setAddress("127." + (endpoint >> 16 & 255) + "." + (endpoint >> 8 & 255) + "."
                                        + (endpoint & 255))
                                .addPorts(Port.newBuilder().setNumber(port)))
                        .build(),
                TIMEOUT);
    }

    /** Puts a key, and returns the latency in nanoseconds. */
    long put() {
        long start = System.nanoTime();
        ByteString key = ByteString.copyFromUtf8("bench");
        var _ = writers.request(
                        0,
                        KVGrpc.getPutMethod(),
                        PutRequest.newBuilder()
                                .setPut(Put.newBuilder().setKey(key).setValue(key))
                                .build(),
                        TIMEOUT)
                .join();
        return System.nanoTime() - start;
    }
}
