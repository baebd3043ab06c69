package dev.store.server.backup;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** Repeats each failed request with a growing pause, so that a long transfer continues where a short outage has interrupted it. */
record RetryingTarget(Target target, BackupClock clock, Listener listener) implements Target {

    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final long FIRST_PAUSE_MS = 100;
    private static final long LONGEST_PAUSE_MS = 4_000;

    /** Runs before each pause, and gives up by throwing. */
    interface Listener {
        void retrying(IOException failure) throws IOException;
    }

    static boolean isLasting(@Nullable Throwable failure) {
        return failure instanceof Target.Refused || failure instanceof AccessDeniedException;
    }

    @Override
    public void put(String path, byte[] content) throws IOException {
        repeat(() -> target.put(path, content));
    }

    @Override
    public byte @Nullable [] get(String path) throws IOException {
        AtomicReference<byte @Nullable []> object = new AtomicReference<>();
        repeat(() -> object.set(target.get(path)));
        return object.get();
    }

    @Override
    public void delete(String path) throws IOException {
        repeat(() -> target.delete(path));
    }

    @Override
    public void list(String directory, ObjLongConsumer<String> visitor) throws IOException {
        Set<String> visited = new HashSet<>();
        repeat(() -> target.list(directory, (name, bytes) -> {
            if (visited.add(name)) {
                visitor.accept(name, bytes);
            }
        }));
    }

    private void repeat(Step request) throws IOException {
        long deadlineNanos = clock.after(LIMIT);
        for (long pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS)) {
            try {
                request.run();
                return;
            } catch (IOException e) {
                if (isLasting(e) || clock.isPast(deadlineNanos)) {
                    throw e;
                }
                listener.retrying(e);
                clock.pause(Duration.ofMillis(pauseMs));
            }
        }
    }
}
