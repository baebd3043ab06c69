package dev.store.cli.configuration;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigRelease;
import dev.store.api.v1.ConfigRelease.State;
import dev.store.api.v1.ConfigReleaseInstance;
import dev.store.cli.command.CallCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.programs.ShellCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shows the progress of a staged release until it has ended in every region, and runs its gate command. The cluster advances the release,
 * so this command can die at any time, and another one can take over.
 */
final class ReleaseFollower {
    private static final long POLL_MILLIS = 200;

    /** Longer than an election, or the restart of a member. */
    private static final Duration OUTAGE = Duration.ofMinutes(5);

    /** A working link receives a release, and reports on it, within seconds. */
    private static final Duration REGION_SILENCE = Duration.ofSeconds(30);

    private static final Duration GATE_TIMEOUT = Duration.ofMinutes(10);

    private final CallCommand command;
    private final ReleaseClient releases;
    private final long id;
    private final @Nullable String gate;
    private List<String> shown = List.of();
    private long changedNanos = System.nanoTime();

    /** @param gate the shell command that each stage must pass; null if there is none */
    ReleaseFollower(CallCommand command, ReleaseClient releases, long id, @Nullable String gate) {
        this.command = command;
        this.releases = releases;
        this.id = id;
        this.gate = gate;
    }

    /** Returns the release once it has ended here, and once the regions that copy it have ended it too, or have fallen silent. */
    ConfigRelease follow() throws IOException {
        long reachedNanos = System.nanoTime();
        while (true) {
            try {
                ConfigRelease release = releases.get(id);
                reachedNanos = System.nanoTime();
                show(release);
                if (release.getState() == State.STATE_ABORTED
                        || (release.getState() == State.STATE_RELEASED && !awaitsRegions(release))) {
                    return release;
                } else if (release.getAwaitsGate() && gate != null) {
                    runGate(release, gate);
                }
            } catch (StoreException e) {
                int exit = ExitCode.of(e.code());
                // A conflict means that the release has moved on while the gate command ran.
                boolean passing = exit == ExitCode.UNAVAILABLE
                        || exit == ExitCode.UNKNOWN
                        || e.code() == ErrorCode.VERSION_CONFLICT;
                if (!passing
                        || System.nanoTime() - reachedNanos
                                > OUTAGE.plus(GATE_TIMEOUT).toNanos()) {
                    throw new LocalFailure(
                            e.code().name(),
                            "the outcome of release " + id + " is unknown: " + e.getMessage(),
                            "The cluster continues the release. Run the command again to follow it.",
                            ExitCode.UNKNOWN);
                }
            }
            RolloutStatus.pause(POLL_MILLIS);
        }
    }

    private void show(ConfigRelease release) throws IOException {
        List<String> lines = new ArrayList<>();
        if (release.getState() != State.STATE_ABORTING
                && release.getState() != State.STATE_PROMOTING
                && !(release.getState() == State.STATE_RUNNING
                        && release.getStatus().isEmpty())) {
            lines.add(ReleaseText.progress(release));
        }
        if (release.getState() == State.STATE_RELEASED) {
            release.getRegionsList().stream()
                    .filter(region -> region.getStateValue() != 0)
                    .map(ReleaseText::region)
                    .forEach(lines::add);
        }
        for (String line : lines) {
            if (!shown.contains(line)) {
                changedNanos = System.nanoTime();
                print(command, "release " + id + ": " + line);
            }
        }
        shown = lines;
    }

    /** With JSON output, the standard output has only the final document. */
    static void print(CallCommand command, String line) throws IOException {
        if (command.json()) {
            command.context.err().println(line);
        } else {
            command.context.println(line);
            command.context.out().flush();
        }
    }

    private boolean awaitsRegions(ConfigRelease release) {
        Duration quiet = Duration.ofNanos(System.nanoTime() - changedNanos);
        return release.getRegionsList().stream().anyMatch(region -> switch (region.getState()) {
            case STATE_RELEASED, STATE_ABORTED -> false;
            case STATE_RUNNING, STATE_PROMOTING, STATE_ABORTING ->
                quiet.compareTo(OUTAGE.plusMillis(release.getStages().getSoakMs())) < 0;
            case STATE_UNSPECIFIED, STATE_PREPARING, UNRECOGNIZED -> quiet.compareTo(REGION_SILENCE) < 0;
        });
    }

    private void runGate(ConfigRelease release, String script) throws IOException {
        String failure = new ShellCommand("gate command", script, GATE_TIMEOUT)
                .run(Map.of(
                        "STORE_RELEASE", String.valueOf(id),
                        "STORE_STAGE", String.valueOf(release.getStage()),
                        "STORE_STAGE_INSTANCES",
                                Ascii.truncate(
                                        String.join(
                                                "\n",
                                                Lists.transform(
                                                        release.getInstancesList(), ConfigReleaseInstance::getId)),
                                        100_000,
                                        "")));
        if (failure.isEmpty()) {
            releases.pass(id, release.getStage());
        } else {
            releases.abort(id, failure);
        }
    }

    /** Fails unless the release has reached all subscribers in all regions. Call it after the result is printed. */
    static int exitCode(ConfigRelease release) {
        if (release.getState() == State.STATE_ABORTED
                || release.getRegionsList().stream().anyMatch(region -> region.getState() == State.STATE_ABORTED)) {
            return ExitCode.NO;
        }
        release.getRegionsList().stream()
                .filter(region -> region.getState() != State.STATE_RELEASED)
                .findFirst()
                .ifPresent(region -> {
                    throw new LocalFailure(
                            ErrorCode.DEADLINE_EXCEEDED.name(),
                            "release " + release.getId() + " is complete here, but not in "
                                    + ReleaseText.region(region),
                            "See `store region status` there. Run the command again to follow the release.",
                            ExitCode.UNKNOWN);
                });
        return ExitCode.OK;
    }
}
