package dev.store.server.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the other histories of a cluster's name that also save changes, such as that of a copy. They make a restore ambiguous. */
final class Neighbors {

    private static final Logger LOG = LoggerFactory.getLogger(Neighbors.class);

    private final BackupContext context;

    /** A listing is expensive, so a history that has ended is not listed again in this term. */
    private final Set<String> ended = new HashSet<>();

    Neighbors(BackupContext context) {
        this.context = context;
    }

    /** A neighbor that cannot be read is no failure of this backup. */
    void report(Coverage own) {
        try {
            List<String> running = findRunning(own);
            context.status().update(report -> report.clearRunningHistories().addAllRunningHistories(running));
        } catch (IOException | IllegalStateException e) {
            LOG.debug("backup: cannot list the other histories", e);
        }
    }

    private List<String> findRunning(Coverage own) throws IOException {
        List<String> running = new ArrayList<>();
        for (String history : Histories.of(context.target(), Histories.cluster(own.history()))) {
            if (history.equals(own.history()) || ended.contains(history)) {
                continue;
            }
            Coverage other = context.archive(history).coverage(context.clock().millis(), warning -> {});
            if (!other.isRecent() && other.endedMs() != 0) {
                ended.add(history);
            } else if (own.beganMs() != 0 && other.endedMs() > own.beganMs()) {
                running.add(history);
            }
        }
        return running;
    }
}
