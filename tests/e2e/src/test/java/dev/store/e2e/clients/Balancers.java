package dev.store.e2e.clients;

import static org.junit.jupiter.api.Assertions.assertAll;

import dev.store.harness.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The Java, Python and Go clients as balancers, for tests outside this package. Each runs in its {@link Driver}. */
public final class Balancers implements AutoCloseable {
    private final List<Driver> drivers = new ArrayList<>();

    /** Builds and starts the drivers, without waiting for them. */
    public Balancers(Path directory, String endpoints) throws IOException {
        for (String name : List.of("go", "java", "python")) {
            drivers.add(new Driver(name, directory, List.of(), Map.of("STORE_ENDPOINTS", endpoints)));
        }
    }

    /** Subscribes to a service. Returns a function for each client's name, which picks an instance id, if there is one. */
    public Map<String, Supplier<Optional<String>>> subscribe(String service) {
        Map<String, Supplier<Optional<String>>> pickers = new LinkedHashMap<>();
        for (Driver driver : drivers) {
            Request instances = driver.send("instances", service);
            Await.until(Duration.ofMinutes(10), "the build of the driver " + driver, () -> {
                driver.requireRunning();
                return instances.isDone();
            });
            instances.result();
            pickers.put(
                    driver.toString(),
                    () -> Optional.of(driver.send("pick", instances.id(), 1))
                            .filter(Request::succeeded)
                            .map(Request::result));
        }
        return pickers;
    }

    @Override
    public void close() {
        assertAll(drivers.stream().map(driver -> driver::stop));
    }
}
