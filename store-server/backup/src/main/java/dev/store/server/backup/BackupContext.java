package dev.store.server.backup;

import dev.store.server.kernel.settings.ServerSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** What the parts of a member's backup share. It outlasts a term. */
record BackupContext(
        ServerSettings node, Target target, PositionFile position, BackupStatus status, BackupClock clock) {

    private static final Duration RETRY = Duration.ofSeconds(2);

    BackupSettings settings() {
        return node.get(BackupSettings.class);
    }

    Archive archive(String history) {
        return new Archive(target, new Envelope(settings().keyFile()), history);
    }

    /** When to repeat a step that has failed. */
    long retryAtNanos() {
        return clock.after(Collections.min(List.of(RETRY, settings().interval())));
    }
}
