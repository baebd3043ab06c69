package dev.store.server.service.backup;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.store.raft.FoundingId;
import dev.store.raft.NamedThreads;
import dev.store.raft.Replica;
import dev.store.server.settings.ServerSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The thread that runs an {@link Archiver} while this member leads. Nothing waits for it, so a hung target delays no request. */
final class BackupJob {

    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final Replica replica;
    private final ServerSettings settings;
    private final BackupStatus status;
    private final Thread thread = new NamedThreads("store-backup").newThread(this::run);
    private volatile boolean stopping;

    // Only the thread uses these fields.
    private @Nullable Target target;
    private @Nullable Archiver archiver;

    BackupJob(Replica replica, ServerSettings settings, BackupStatus status) {
        this.replica = replica;
        this.settings = settings;
        this.status = status;
    }

    void start() {
        thread.start();
    }

    /** Gives the thread a moment to save the last changes. */
    void stop() {
        stopping = true;
        LockSupport.unpark(thread);
        Uninterruptibles.joinUninterruptibly(
                thread, settings.node().shutdownTimeout().toMillis() / 6, TimeUnit.MILLISECONDS);
        thread.interrupt();
    }

    private void run() {
        while (!stopping || archiver != null) {
            Duration pause = POLL;
            try {
                step();
            } catch (IOException | RuntimeException e) {
                status.failed(BackupStatus.Task.CHANGES, e);
                pause = RETRY;
            }
            if (!stopping) {
                LockSupport.parkNanos(
                        Math.min(pause.toNanos(), settings.backup().interval().toNanos()));
            }
        }
    }

    private void step() throws IOException {
        Archiver current = archiver;
        if (current == null && !stopping && replica.isLeader()) {
            current = open();
            archiver = current;
        }
        if (current == null) {
            status.idle();
        } else if (current.isResponsible()) {
            current.run();
        } else {
            archiver = null;
            current.finish();
        }
    }

    private @Nullable Archiver open() {
        FoundingId founding = replica.backupSource().founding();
        if (!founding.isFinal() || !replica.info().ready()) {
            return null;
        }
        if (target == null) {
            target = Target.of(settings.backup());
        }
        Archive archive = new Archive(
                target,
                new Envelope(settings.backup().keyFile()),
                settings.cluster().name() + "/" + founding);
        return new Archiver(replica, settings, archive, status, () -> stopping);
    }
}
