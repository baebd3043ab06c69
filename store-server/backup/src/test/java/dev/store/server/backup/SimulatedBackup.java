package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.raft.BackupSource;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.v1.BackupManifest;
import dev.store.raft.v1.Command;
import dev.store.server.kernel.settings.ServerSettings;
import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The real backup code of three members, on a real state, with a simulated log, clock and target. It records every state. */
final class SimulatedBackup implements AutoCloseable {

    /** Simulated time. The leader's wall clock has an error, and that of a restore has none. */
    static final class Time implements BackupClock {
        long realMs = 1_800_000_000_000L;
        long errorMs;

        @Override
        public long millis() {
            return realMs + errorMs;
        }

        @Override
        public long nanos() {
            return realMs * 1_000_000;
        }

        @Override
        public void pause(Duration time) {
            realMs += time.toMillis();
        }
    }

    final FaultyTarget target;
    final Time time;
    final RecordedLog log;
    final List<String> warnings = new ArrayList<>();
    final NavigableMap<Long, Long> revisionsByTime = new TreeMap<>();
    Archiver archiver;

    private final Path directory;
    private final ServerSettings settings;
    private final List<BackupContext> members = new ArrayList<>();
    private final Map<Long, KeyspaceView.ContentHash> states = new HashMap<>();
    private int leader;

    SimulatedBackup(Path parent, FaultyTarget target, Time time, Map<String, String> flags) throws IOException {
        this.directory = Files.createTempDirectory(parent, "");
        this.target = target;
        this.time = time;
        this.log = new RecordedLog(directory);
        this.settings = settings(flags);
        for (int i = 0; i < 3; i++) {
            members.add(new BackupContext(
                    settings,
                    target,
                    new PositionFile(Files.createDirectory(directory.resolve("n" + i)), "s3"),
                    new BackupStatus(settings.get(BackupSettings.class), time),
                    time));
        }
        write();
        changeLeader();
    }

    static ServerSettings settings(Map<String, String> flags) {
        Map<String, String> all = new HashMap<>(Map.of(
                "backup.target", "s3://bucket", "backup.s3-credentials-file", "unused", "backup.interval", "4s"));
        all.putAll(flags);
        return TestProduct.settings(all);
    }

    /** A cluster with another history, which has this one as its parent and uploads to the same target. */
    SimulatedBackup restoredCopy() throws IOException {
        SimulatedBackup copy = new SimulatedBackup(directory, target, time, Map.of());
        copy.log.founding = "restored" + time.realMs + "-" + "1".repeat(32);
        copy.members.forEach(member -> member.position().set(PositionFile.childOf(history()).toBuilder()));
        copy.changeLeader();
        return copy;
    }

    String history() {
        return members.get(leader).position().get("store/" + log.founding).getHistory();
    }

    BackupStatus status() {
        return members.get(leader).status();
    }

    long write() {
        time.realMs += 7;
        log.append(
                time.millis(),
                false,
                Command.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k" + time.realMs % 5))
                                .setValue(ByteString.copyFromUtf8("" + time.realMs))));
        try (KeyspaceView view = log.state.view()) {
            states.put(view.revision(), view.hash(0));
            revisionsByTime.put(time.realMs, view.revision());
            return view.revision();
        }
    }

    void changeLeader() {
        status().roleChanged();
        leader = (leader + 1) % members.size();
        status().idle();
        status().roleChanged();
        archiver = new Archiver(members.get(leader), new LeaderTerm() {
            @Override
            public BackupSource source() {
                return log;
            }

            @Override
            public boolean isCurrent() {
                return true;
            }

            @Override
            public void awaitAcknowledgedWrites() {}

            @Override
            public BackupManifest.Builder manifest() {
                return BackupManifest.newBuilder();
            }

            @Override
            public boolean isDiskFull() {
                return false;
            }
        });
    }

    /** Lets the members work for some intervals, as {@link BackupJob} does. */
    void run(int intervals) {
        for (int i = 0; i < intervals; i++) {
            time.pause(settings.get(BackupSettings.class).interval());
            try {
                archiver.run();
            } catch (IOException e) {
                status().failed(BackupStatus.Task.CHANGES, e);
            }
        }
        BackupContext next = members.get((leader + 1) % members.size());
        try {
            if (!status().published().getNewest().isEmpty()) {
                new VoterCheck(next)
                        .run(status().published(), log.applied().position().index());
            }
        } catch (IOException e) {
            next.status().failed(BackupStatus.Task.VOTER, e);
        }
    }

    void writeFor(int intervals) {
        for (int i = 0; i < intervals; i++) {
            write();
            run(1);
        }
    }

    /** Runs until the leader has made a whole pass that began after this call, and has had the time to repair. */
    void awaitCheck() {
        for (int pass = 0; pass < 2; pass++) {
            long last = status().report().getAllCheckedMs();
            for (int i = 0; List.of(0L, last).contains(status().report().getAllCheckedMs()); i++) {
                assertThat(i)
                        .as("intervals until a check: %s", status().problems())
                        .isLessThan(500);
                run(1);
            }
        }
        run(4);
    }

    Backups backups() {
        return new Backups(
                settings.get(BackupSettings.class),
                target,
                new Envelope(settings.get(BackupSettings.class).keyFile()),
                time,
                warnings::add);
    }

    static Moment at(long timeMs) {
        return Moment.parse(Instant.ofEpochMilli(timeMs).toString());
    }

    /** Restores, compares the result with the recorded state of its revision, and returns that revision. */
    long restore(Replay replay) throws IOException {
        Path scratch = Files.createTempDirectory(directory, "");
        try (Keyspace state = replay.run(scratch).state();
                KeyspaceView view = state.view()) {
            assertThat(view.hash(0)).isEqualTo(states.get(view.revision()));
            return view.revision();
        } finally {
            Directories.delete(scratch);
        }
    }

    long restore(String moment) throws IOException {
        return restore(backups().find("store", Moment.parse(moment)));
    }

    @Override
    public void close() {
        log.close();
    }
}
