package dev.store.raft.consensus.recovery;

import dev.store.raft.MemberClients;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DamagedFiles;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.ratis.log.RaftMetadata;
import dev.store.raft.storage.DamageException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repairs a member that cannot run on its files. The run that finds the damage reports it, and the next start acts on the report. */
public final class StartRepair {
    private static final Logger LOG = LoggerFactory.getLogger(StartRepair.class);

    /** Long enough for members that were started together to elect a leader. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long RETRY_NANOS = 500_000_000;

    private final ReplicaOptions options;
    private final MemberClients members;
    private final Callbacks callbacks;
    private final DamagedFiles files;

    public StartRepair(ReplicaOptions options, MemberClients members, Callbacks callbacks) {
        this.options = options;
        this.members = members;
        this.callbacks = callbacks;
        this.files = new DamagedFiles(options.dataDirectory());
    }

    /**
     * Sets damaged files aside, before anything opens them.
     *
     * @throws ReplicaException if the files are unusable and there is no healthy majority
     */
    public void run() throws IOException {
        if (!files.setAside()) {
            String damage = files.takeReport();
            if (damage == null) {
                return;
            }
            awaitMajority(damage);
            files.decide(damage);
            files.setAside();
        }
        LOG.warn(
                "damaged files were moved to {}: member {} gets its state from the others. Check this machine's disk",
                files.directory(),
                options.self().name());
    }

    /** Reports the damage that made a start fail, if any, and returns the failure with advice. */
    public ReplicaException failed(ReplicaException failure) {
        String damage = DamageException.describe(failure);
        if (damage == null) {
            return failure;
        }
        HealthyMajority majority = majority();
        if (!majority.isPossible()) {
            return new ReplicaException(cannotStart(majority, damage), failure);
        }
        try {
            files.reportUnusable(damage);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return ReplicaException.retryable(cannotStart(majority, damage), failure);
    }

    private void awaitMajority(String damage) throws IOException {
        LOG.error("damaged files: {}; waiting for a healthy majority to repair this member", damage);
        HealthyMajority majority = majority();
        long start = System.nanoTime();
        try (Closeable port = callbacks.open()) {
            // The addresses in the configuration may be outdated, or be part of the damage.
            while (!majority.exists() && !majorityOfFounders().exists()) {
                if (System.nanoTime() - start > TIMEOUT.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    // Retryable, so that a supervisor starts the member again until the others are back.
                    throw ReplicaException.retryable(cannotStart(majority, damage), null);
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private String cannotStart(HealthyMajority majority, String damage) {
        return "member \"" + options.self().name() + "\" cannot start: " + majority.explain(damage);
    }

    /** The list of voters may be outdated. But this member is not running, so a leader has a majority without it in any case. */
    private HealthyMajority majority() {
        Map<String, String> voters = RaftMetadata.voters(DataDirectory.logDirectory(options));
        return voters.isEmpty() ? majorityOfFounders() : new HealthyMajority(options, members, voters);
    }

    private HealthyMajority majorityOfFounders() {
        return new HealthyMajority(
                options,
                members,
                options.initialMembers().stream()
                        .collect(Collectors.toMap(PeerAddress::name, PeerAddress::clientEndpoint)));
    }

    /** Serves the callbacks of other members until the result is closed. */
    @FunctionalInterface
    public interface Callbacks {
        Closeable open() throws IOException;
    }
}
