package dev.store.bench.fleet;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The running applications. Its methods block the benchmark's thread, at most until a deadline, and do their work on the loop. */
final class Fleet {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

    /** Of all applications together. */
    final Effort effort = new Effort();

    private final Generator generator;
    private final FleetSystem system;
    private final FleetOptions options;
    private final @Nullable String token;
    private final List<Application> applications = new ArrayList<>();

    Fleet(Generator generator, FleetSystem system, FleetOptions options, @Nullable String token) {
        this.generator = generator;
        this.system = system;
        this.options = options;
        this.token = token;
    }

    /**
     * Starts applications, a limited number at a time, and waits until the whole fleet is up. An application that gets an error
     * keeps trying, but no longer holds up the next one.
     */
    boolean start(List<Profile> profiles, Deadline deadline) {
        var waiting = profiles.iterator();
        List<Application> starting = new ArrayList<>();
        return poll(deadline, () -> {
                    starting.removeIf(application ->
                            application.isUp() || application.client().lastError() != null);
                    while (waiting.hasNext() && starting.size() < options.starting) {
                        Profile profile = waiting.next();
                        Application application = system.application(
                                new Client(generator, profile.address(), profile.number(), token, effort),
                                profile,
                                options);
                        applications.add(application);
                        starting.add(application);
                        application.start();
                    }
                    return !waiting.hasNext();
                })
                && await(Application::isUp, deadline);
    }

    /** Stops some applications, and waits until they have disconnected. */
    void stop(Predicate<Application> selected, Deadline deadline) {
        List<Application> leaving = generator.get(() -> {
            List<Application> found = applications.stream().filter(selected).toList();
            applications.removeIf(selected);
            found.forEach(Application::stop);
            return found;
        });
        await(leaving, application -> application.client().isClosed(), deadline);
    }

    /** Disconnects all applications, without deregistering them. */
    void kill() {
        generator.run(
                () -> applications.forEach(application -> application.client().close()));
    }

    List<Profile> profiles(Predicate<Application> selected) {
        return generator.get(() ->
                applications.stream().filter(selected).map(Application::profile).toList());
    }

    /** The ids of the registered instances, each with its {@link Registrar#registeredRevision}. */
    Map<String, Long> registered() {
        return generator.get(() -> applications.stream()
                .filter(application -> application.registrar().isRegistered())
                .collect(Collectors.toMap(
                        application -> application.profile().id(),
                        application -> application.registrar().registeredRevision())));
    }

    /** Waits until a condition holds for all applications at once. */
    boolean await(Predicate<Application> condition, Deadline deadline) {
        return await(applications, condition, deadline);
    }

    private boolean await(List<Application> all, Predicate<Application> condition, Deadline deadline) {
        // Each poll resumes at the application that failed the last one, so most polls test only a few.
        int[] position = {0};
        return poll(deadline, () -> {
            for (int tested = 0; tested < all.size(); tested++) {
                if (!condition.test(all.get(position[0]))) {
                    return false;
                }
                position[0] = (position[0] + 1) % all.size();
            }
            return true;
        });
    }

    private boolean poll(Deadline deadline, Supplier<Boolean> done) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Future<?> timer = generator
                .loop
                .scheduleWithFixedDelay(
                        () -> {
                            if (!result.isDone() && (done.get() || deadline.isExpired())) {
                                result.complete(!deadline.isExpired());
                            }
                        },
                        0,
                        POLL_INTERVAL.toNanos(),
                        TimeUnit.NANOSECONDS)
                .addListener(ended -> result.completeExceptionally(ended.cause()));
        try {
            return result.join();
        } finally {
            timer.cancel(false);
        }
    }
}
