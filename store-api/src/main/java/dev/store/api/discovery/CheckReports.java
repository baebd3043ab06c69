package dev.store.api.discovery;

import dev.store.api.v1.Check;
import dev.store.api.v1.Instance;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last report of each health check of one service instance, kept to be resent if the instance must be registered
 * again. Thread-safe.
 */
final class CheckReports {
    record Report(String check, Health health, String output) {}

    private final Map<String, Report> last = new LinkedHashMap<>();

    synchronized void note(Report report) {
        last.put(report.check, report);
    }

    /** Discards a report that the cluster rejected. */
    synchronized void discard(Report report) {
        last.remove(report.check, report);
    }

    synchronized @Nullable Report last(String check) {
        return last.get(check);
    }

    synchronized List<Report> all() {
        return List.copyOf(last.values());
    }

    /** Inherits the reports of an earlier registration, for the checks that the instance still has. */
    void inherit(CheckReports before, Instance now) {
        for (Report report : before.all()) {
            for (Check check : now.getChecksList()) {
                if (check.hasReported() && check.getName().equals(report.check)) {
                    synchronized (this) {
                        last.putIfAbsent(report.check, report);
                    }
                }
            }
        }
    }
}
