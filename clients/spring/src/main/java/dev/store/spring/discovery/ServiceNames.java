package dev.store.spring.discovery;

import dev.store.api.discovery.ServiceListener;
import dev.store.api.discovery.ServiceWatch;
import dev.store.api.discovery.ServicesClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.files.AbandonedFiles;
import dev.store.api.files.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of the services that the application may read. During an outage, a listing returns the names that a watch has
 * last seen. That watch gets every change of the namespace, so it starts only with the first listing. Thread-safe.
 */
final class ServiceNames implements ServiceListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceNames.class);
    private static final long WAIT_MILLIS = 250;

    /** The retry interval after PERMISSION_DENIED. It is long because the server logs and counts each denial. */
    private static final Executor UNTIL_GRANTED = CompletableFuture.delayedExecutor(5, TimeUnit.MINUTES);

    private final ServicesClient services;
    private final @Nullable Path file;
    private final Duration timeout;

    /** Completes when the first names are known, are denied, or have not come in time. Another member may still send them after an interruption. */
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    private volatile List<String> known = List.of();
    private volatile boolean connected;
    private final AtomicBoolean started = new AtomicBoolean();

    // Guarded by this.
    private final Set<String> watched = new TreeSet<>();
    private @Nullable ServiceWatch watch;
    private boolean closed;

    /** The file, if there is one, keeps the names for the next start. */
    ServiceNames(ServicesClient services, @Nullable Path file, Duration timeout) {
        this.services = services;
        this.file = file;
        this.timeout = timeout;
        try {
            if (file != null && Files.exists(file)) {
                AbandonedFiles.delete(
                        file.resolveSibling(""), Pattern.compile(Pattern.quote(file.getFileName() + ".") + "\\d+"));
                known = List.copyOf(Files.readAllLines(file));
            }
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", file, e.toString());
        }
    }

    private synchronized void open() {
        if (!closed) {
            watched.clear();
            watch = services.watchReadableNames(this);
        }
    }

    List<String> lastKnown() {
        return known;
    }

    /** Asks the cluster while it responds, so that a caller sees its own registrations. */
    CompletableFuture<List<String>> list() {
        if (started.compareAndSet(false, true)) {
            var _ = loaded.completeOnTimeout(
                    null, known.isEmpty() ? timeout.toMillis() : WAIT_MILLIS, TimeUnit.MILLISECONDS);
            open();
        }
        return loaded.thenCompose(done -> connected
                ? services.readableNames()
                        .orTimeout(WAIT_MILLIS, TimeUnit.MILLISECONDS)
                        .exceptionallyAsync(failure -> known)
                : CompletableFuture.completedFuture(known));
    }

    @Override
    public synchronized void onUpdate(ServiceListener.Update update) {
        String name = update.state().service();
        boolean changed = update.state().known() ? watched.add(name) : watched.remove(name);
        if (changed && connected) {
            publish();
        }
    }

    @Override
    public synchronized void onComplete(long revision) {
        connected = true;
        publish();
        loaded.complete(null);
    }

    @Override
    public synchronized void onInterrupted(StoreException cause) {
        connected = false;
        if (cause.code() == ErrorCode.PERMISSION_DENIED && watch != null) {
            LOG.info("DiscoveryClient cannot list the services: {}", cause.getMessage());
            watch.close();
            UNTIL_GRANTED.execute(this::open);
            loaded.complete(null);
        }
    }

    private void publish() {
        known = List.copyOf(watched);
        if (file == null || closed) {
            return;
        }
        try {
            Files.createDirectories(file.getParent());
            AtomicFiles.replace(
                    file,
                    known.stream()
                            .map(name -> name + "\n")
                            .collect(Collectors.joining())
                            .getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, e.toString());
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        connected = false;
        if (watch != null) {
            watch.close();
        }
    }
}
