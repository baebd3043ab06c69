package dev.store.cli.programs;

import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.locks.HeldLock;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The destination of {@code store exec}: starts the command, and restarts or signals it when its variables change. */
final class CommandEnvironment implements Destination<Map<String, String>> {
    /**
     * What happens on a change.
     *
     * @param check when a command counts as started; at once without {@code restart}
     * @param lock null if restarts are not staggered
     * @param signal the name of a signal, or null
     */
    record Reaction(
            boolean restart,
            StartCheck check,
            @Nullable RestartLock lock,
            @Nullable String signal) {}

    private static final int MAX_DECLINED = 16;

    private final List<String> entries;
    private final String prefix;
    private final List<String> allowed;
    private final Reaction reaction;
    private final Supervisor supervisor;
    private final @Nullable VariableCache cache;
    private final Consumer<String> log;

    /** The variables that count as applied; null before the first start. */
    private @Nullable Map<String, String> running;

    /** The versions that {@link #running} comes from; empty if it comes from the cache. */
    private Map<String, EntryFeed.Delivery> runningVersions = Map.of();

    /** The reading of the last {@link #compute}. */
    private @Nullable Reading lastReading;

    /** Whether that reading holds or uses a canary version. */
    private boolean canary;

    /** The versions of the last {@link #compute}, by entry. */
    private Map<String, EntryFeed.Delivery> versions = Map.of();

    /**
     * The versions that the command has ignored or failed with since its last change. A retry would only interrupt it again, but
     * a new version is tried even if it has the same values.
     */
    private final Set<Map<String, EntryFeed.Delivery>> declined = new HashSet<>();

    private boolean failedAtFirst;

    private @Nullable Rejection failure;

    CommandEnvironment(
            List<String> entries,
            String prefix,
            List<String> allowed,
            Reaction reaction,
            Supervisor supervisor,
            @Nullable VariableCache cache,
            Consumer<String> log) {
        this.entries = entries;
        this.prefix = prefix;
        this.allowed = allowed;
        this.reaction = reaction;
        this.supervisor = supervisor;
        this.cache = cache;
        this.log = log;
    }

    @Override
    public Map<String, String> compute(Reading reading) {
        Map<String, String> variables = new TreeMap<>();
        lastReading = reading;
        canary = false;
        for (String entry : entries) {
            ConfigVersion version = reading.existingEntry(entry);
            canary |= version.gray() || version.usesGray();
            boolean keepsCase = version.format() == ConfigFormat.DOTENV;
            variables.putAll(Variables.of(entry, reading.value(version, "").orElse(Map.of()), prefix, keepsCase));
            LoaderVariables.check(entry, variables.keySet(), allowed);
        }
        Variables.checkTotalSize(variables);
        versions = reading.versions().entrySet().stream()
                .collect(Collectors.toMap(read -> read.getKey().name(), Map.Entry::getValue));
        return variables;
    }

    @Override
    public boolean apply(Map<String, String> variables, boolean secret) throws InterruptedException {
        if (running == null && reaction.lock() != null) {
            reaction.lock().checkPermission();
        }
        if (hasFailedInEarlierRun(variables)) {
            throw new Rejection(
                    "the command failed with this canary version in an earlier run; it runs with the old values", "");
        }
        if (running == null && reaction.check().isImmediate()) {
            // A short command would end this process before its values are saved.
            save(variables, secret);
        }
        if (!variables.equals(running) && !change(variables)) {
            return false;
        }
        running = variables;
        runningVersions = versions;
        declined.clear();
        save(variables, secret);
        if (cache != null) {
            cache.clearRejection();
        }
        return true;
    }

    /** Without other values, a first start has nothing to lose by another attempt. */
    private boolean hasFailedInEarlierRun(Map<String, String> variables) {
        return cache != null
                && canary
                && !declined.contains(versions)
                && cache.isRejected(versions)
                && (running == null ? hasOtherCached(variables) : !variables.equals(running));
    }

    private void save(Map<String, String> variables, boolean secret) {
        if (cache != null) {
            cache.write(variables, secret);
        }
    }

    private boolean change(Map<String, String> variables) throws InterruptedException {
        if (declined.contains(versions)) {
            if (failure != null) {
                throw failure;
            }
            return false;
        }
        if (running != null && reaction.lock() != null) {
            return restartInTurn(variables, reaction.lock());
        }
        if (running == null || reaction.restart()) {
            return start(variables);
        }
        if (reaction.signal() != null) {
            signal(reaction.signal());
            return true;
        }
        decline(); Objects.requireNonNull(lastReading).needRestart(); log.accept("the values have changed; the command keeps the old ones, because --restart is not set");
        return false;
    }

    private boolean restartInTurn(Map<String, String> variables, RestartLock lock) throws InterruptedException {
        log.accept("waiting for a permit of " + lock.name() + " to restart the command");
        try (HeldLock permit = lock.acquire().orElse(null)) {
            if (permit == null) {
                return false;
            }
            // The permit can arrive before the subscription has delivered an abort.
            Reading reading = Objects.requireNonNull(lastReading);
            if (reading.hasFailedCanary()) {
                throw new Rejection(
                        "this canary version has been rejected already; the command keeps the old values", "");
            }
            if (!reading.isCurrent()) {
                lock.inputs().changed();
                return false;
            }
            return start(variables);
        }
    }

    private void decline() {
        if (declined.size() == MAX_DECLINED) {
            declined.clear();
        }
        declined.add(versions);
    }

    private void signal(String name) throws InterruptedException {
        log.accept("the values have changed; sending SIG" + name);
        try {
            if (!supervisor.signal(name)) {
                throw new Rejection("cannot send SIG" + name + " to the command", "");
            }
        } catch (IOException e) {
            throw new Rejection("cannot send SIG" + name + " to the command", String.valueOf(e.getMessage()));
        }
    }

    private boolean start(Map<String, String> variables) throws InterruptedException {
        boolean first = running == null;
        if (!first) {
            log.accept("the values have changed; restarting the command");
        }
        Rejection outcome;
        try {
            Reading reading = Objects.requireNonNull(lastReading);
            outcome = supervisor
                    .start(variables, reaction.check(), () -> !first && reading.isWithdrawn())
                    .orElse(null);
            if (outcome == null) {
                return true;
            }
            if (outcome.text().equals(StartCheck.WITHDRAWN)) {
                log.accept(outcome.and("it runs with the old values again").text());
                resume(Objects.requireNonNull(running));
                return false;
            }
            if (first && supervisor.exitCode().equals(OptionalInt.of(0))) {
                supervisor.end(0);
                return false;
            }
            if (first && !hasOtherCached(variables)) {
                failedAtFirst = true;
                throw outcome;
            }
        } catch (IOException e) {
            if (first) {
                throw cannotRun(e);
            }
            outcome = new Rejection("the command could not be started (" + e.getMessage() + ")", "");
        }
        Rejection rejection = outcome.and("it runs with the old values again");
        decline();
        failure = rejection;
        Objects.requireNonNull(lastReading).reject(rejection);
        if (canary && cache != null) {
            cache.reject(versions);
        }
        if (running != null) {
            resume(running);
        } else if (!startFromCache()) {
            supervisor.end(ExitCode.FAILED);
        }
        throw rejection;
    }

    private void resume(Map<String, String> old) throws InterruptedException {
        startUnchecked(old);
        if (reaction.lock() != null) {
            // The next instance must not stop before the cluster has the rejection, and this one serves again.
            reaction.lock().inputs().confirmRejections();
            supervisor.await(reaction.check());
        }
    }

    @Override
    public boolean rejectsCrashes() {
        return cache != null;
    }

    /** If the command has crashed on a canary version, rejects that version and removes it from the cache. */
    void reportCrash(Inputs inputs) {
        supervisor.crash().ifPresent(code -> {
            String reason = "the command exited with code " + code;
            if (inputs.rejectCanaries(reason)) {
                log.accept(reason + ", which rejects its canary version");
                if (cache != null) {
                    cache.reject(runningVersions);
                    cache.revert();
                }
            }
        });
    }

    private boolean hasOtherCached(Map<String, String> variables) {
        return cache != null
                && cache.read().filter(cached -> !cached.equals(variables)).isPresent();
    }

    /** Whether the first command has failed, and there are no other values to start it with. */
    boolean hasFailedAtFirst() {
        return failedAtFirst;
    }

    boolean hasStarted() {
        return running != null;
    }

    /** Starts the command with the cached variables, and returns false if there are none. */
    boolean startFromCache() throws InterruptedException {
        Map<String, String> cached = cache == null ? null : cache.read().orElse(null);
        if (cached == null) {
            return false;
        }
        log.accept("starting the command with the cached values");
        startUnchecked(cached);
        running = cached;
        return true;
    }

    /** Starts the command with values that have worked before. If it exits, so does this process. */
    private void startUnchecked(Map<String, String> variables) throws InterruptedException {
        try {
            supervisor.start(variables, StartCheck.NONE, () -> false);
        } catch (IOException e) {
            throw cannotRun(e);
        }
    }

    /** The exit codes are those of a shell. */
    private static LocalFailure cannotRun(IOException e) {
        String message = String.valueOf(e.getMessage());
        return new LocalFailure("LOCAL_FAILURE", message, "", message.contains("No such file") ? 127 : 126);
    }
}
