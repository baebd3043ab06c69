package dev.store.raft.consensus.recovery;

import dev.store.api.v1.StatusResponse;
import dev.store.raft.AlignedTimer;
import dev.store.raft.NamedThreads;
import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.datadir.DamagedFiles;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.membership.OwnMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a running member does about damage in its files. It hands its leadership to a healthy voter. Once a majority is healthy
 * without it, it restarts as a replacement for itself. Until then it keeps running if it can, because the others may need its vote.
 */
public final class DamageMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DamageMonitor.class);

    private final RunningMember member;
    private final DamageHandler damage;
    private final DamagedFiles files;
    private final Scrubber scrubber;

    /** Its one thread may block on responses from members. It is shut down when a restart or an exit was requested. */
    private final ScheduledExecutorService executor;

    /** The damage that this member is being repaired from; null once it is a member again. */
    private volatile @Nullable String repairing;

    /** Whether the files of a repair are still on the disk. Status requests must not wait for the disk to tell. */
    private volatile boolean hasOldFiles;

    private boolean advised;

    public DamageMonitor(RunningMember member, DamageHandler damage) throws IOException {
        this.member = member;
        this.damage = damage;
        this.files = new DamagedFiles(member.options().dataDirectory());
        this.repairing = files.reason();
        this.scrubber = new Scrubber(member, damage);
        this.executor = new ScheduledThreadPoolExecutor(
                1, new NamedThreads("repair-" + member.options().self().name()), (task, ended) -> {});
    }

    public void start() {
        if (OwnMembership.isAdmitted(member.raft().division())) {
            repairing = null;
        }
        scrubber.start();
        AlignedTimer.repeat(executor, Duration.ofSeconds(1), this::check);
        var _ = damage.unusable().thenAcceptAsync(this::stop, executor);
    }

    public boolean isDamaged() {
        return damage.known() != null;
    }

    /** Starts the next scrub without its usual pause. */
    public void scrubNow() {
        scrubber.wake();
    }

    /** Adds the damage to a status. */
    public StatusResponse explain(StatusResponse status) {
        StatusResponse.Builder explained = status.toBuilder();
        String known = damage.known();
        if (known != null) {
            explained.addProblems(majority().explain(known));
        }
        String repaired = repairing;
        if (repaired != null) {
            explained.addProblems("repairing itself from the other members; its damaged files are in "
                    + files.directory() + ": " + repaired);
        } else if (hasOldFiles) {
            // Without a working majority, or after new damage, a rescue may need the old files.
            String advice = known == null && member.ready().getAsBoolean()
                    ? "check the disk, and then delete "
                    : "its old files are in ";
            explained.addProblems("was repaired after damage; " + advice + files.directory());
        }
        String refusal = member.snapshots().checks().refusal();
        if (refusal != null && !member.ready().getAsBoolean()) {
            explained.addProblems(refusal);
        }
        return explained.build();
    }

    private void check() {
        try {
            hasOldFiles = Files.exists(files.directory());
            if (repairing != null && OwnMembership.isAdmitted(member.raft().division())) {
                repairing = null;
                LOG.info("member {} was repaired", member.options().self().name());
            }
            String known = damage.known();
            if (known != null) {
                repair(known);
            } else if (member.disk().isNearlyFull()
                    && Files.exists(files.directory())
                    && majority().exists()) {
                Directories.delete(files.directory());
                LOG.warn(
                        "{}: deleted, because the disk is nearly full and a healthy majority has the data",
                        files.directory());
            }
        } catch (IOException | RuntimeException e) {
            if (!member.closed().getAsBoolean()) {
                LOG.warn("the repair is delayed: {}", ReplicaException.describe(e));
            }
        }
    }

    private void repair(String known) throws IOException {
        HealthyMajority majority = majority();
        if (member.leadership().leading()) {
            majority.healthy().stream()
                    .max(Comparator.comparingLong(status -> status.getLog().getLastIndex()))
                    .ifPresent(best -> member.transferLeadership()
                            .apply(RaftIds.name(best.getName()))
                            .copy()
                            .orTimeout(10, TimeUnit.SECONDS)
                            .join());
        }
        if (majority.exists() && !member.closed().getAsBoolean()) {
            files.decide(known);
            restart();
        } else if (!advised) {
            advised = true;
            LOG.warn(majority.explain(known));
        }
    }

    private void stop(String known) {
        if (member.closed().getAsBoolean()) {
            return;
        }
        try {
            HealthyMajority majority = majority();
            if (majority.isPossible()) {
                files.reportUnusable(known);
                restart();
            } else {
                damage.giveUp(majority.explain(known));
                close();
            }
        } catch (IOException | RuntimeException e) {
            damage.giveUp(HealthyMajority.DAMAGED + known + "; the repair failed: " + e);
        }
    }

    private void restart() {
        damage.restart("member \"" + member.options().self().name() + "\" has damaged files to repair");
        close();
    }

    private HealthyMajority majority() {
        Map<String, String> voters = new TreeMap<>();
        for (RaftPeer voter : member.raft().division().getRaftConf().getCurrentPeers()) {
            voters.put(
                    RaftIds.name(voter.getId()),
                    member.raft().endpoints().of(voter).client());
        }
        return new HealthyMajority(member.options(), member.raft().endpoints(), voters);
    }

    @Override
    public void close() {
        scrubber.close();
        executor.shutdownNow();
    }
}
