package dev.store.spring.discovery;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.RegisteredInstance;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/** The Spring Cloud service registry, which registers instances and sends their heartbeats. Thread-safe. */
public final class StoreServiceRegistry implements ServiceRegistry<OwnRegistration> {
    private static final String UP = "UP";
    private static final String OUT = "OUT_OF_SERVICE";

    private final StoreClient client;
    private final Map<String, RegisteredInstance> registered = new ConcurrentHashMap<>();
    private final Map<String, String> statuses = new ConcurrentHashMap<>();

    StoreServiceRegistry(StoreClient client) {
        this.client = client;
    }

    @Override
    public void register(@Nullable OwnRegistration own) {
        Objects.requireNonNull(own, "registration");
        registered.put(
                own.getInstanceId(), client.services().register(own.toStore()).join());
        statuses.put(own.getInstanceId(), UP);
    }

    @Override
    public void deregister(@Nullable OwnRegistration own) {
        Objects.requireNonNull(own, "registration");
        RegisteredInstance instance = registered.remove(own.getInstanceId());
        statuses.remove(own.getInstanceId());
        if (instance != null) {
            instance.close();
        }
    }

    /** {@code OUT_OF_SERVICE} drains the instance, and {@code UP} lets it receive traffic again. */
    @Override
    public void setStatus(OwnRegistration own, String status) {
        if (!status.equals(UP) && !status.equals(OUT)) {
            throw new IllegalArgumentException("status: " + status + " (expected: " + UP + " or " + OUT + ")");
        }
        client.services()
                .drain(own.getServiceId(), own.node(), own.id(), status.equals(OUT))
                .join();
        statuses.put(own.getInstanceId(), status);
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> T getStatus(OwnRegistration own) {
        return (T) statuses.getOrDefault(own.getInstanceId(), "UNKNOWN");
    }

    @Override
    public void close() {
        registered.values().forEach(RegisteredInstance::close);
        registered.clear();
    }
}
