package dev.store.jepsen.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks the messages that one watcher received against the timeline, which is the reference list of all changes in
 * revision order. The guarantees have the same names as in docs/reference/guarantees.md.
 */
public final class WatchGuaranteesChecker {
    private static final String ORDERED = "Ordered: events arrive in revision order";
    private static final String UNIQUE = "Unique: no event is delivered twice";
    private static final String RELIABLE =
            "Reliable: no event is skipped; a watcher that saw a and c also saw b between them";
    private static final String ATOMIC = "Atomic: all events of a revision arrive in one batch";
    private static final String RESUMABLE =
            "Resumable: a watch from the last seen revision + 1 continues without gaps or duplicates";
    private static final String BOOKMARKABLE =
            "Bookmarkable: after a progress notification at R, all events up to R have arrived and all"
                    + " later ones are above R";

    /**
     * Checks one watcher.
     *
     * @param name the watcher's name, for messages
     * @param messages the messages that it received
     * @param wanted selects the changes that it watched
     * @param timeline all changes
     * @param until the revision up to which it must have received every change
     */
    public Verdict check(
            String name, List<WatchMessage> messages, Predicate<Change> wanted, Timeline timeline, long until) {
        WatcherState state = new WatcherState(wanted, timeline);
        for (WatchMessage message : messages) {
            if (message instanceof WatchMessage.Created began) {
                state.began(began);
            } else if (message instanceof WatchMessage.Events events) {
                state.events(events);
            } else if (message instanceof WatchMessage.Progress progress) {
                state.progress(progress);
            } else if (message instanceof WatchMessage.Compacted compacted) {
                state.compacted(compacted);
            }
        }
        state.ends(until);
        return Verdict.of("watch " + name, state.problems);
    }

    private static final class WatcherState {
        private final Predicate<Change> wanted;
        private final Timeline timeline;
        private final List<String> problems = new ArrayList<>();
        private final Set<String> seen = new HashSet<>();
        private final Set<Long> closed = new HashSet<>();
        private boolean started;
        private boolean resumed;
        private boolean inFragment;
        private long first;
        /** Every watched change up to this revision was either received or has been reported as missing. */
        private long covered;

        private long lastRevision;
        private long bookmark;

        WatcherState(Predicate<Change> wanted, Timeline timeline) {
            this.wanted = wanted;
            this.timeline = timeline;
        }

        void began(WatchMessage.Created began) {
            if (!started) {
                started = true;
                first = began.startRevision();
                covered = first - 1;
                lastRevision = first - 1;
                return;
            }
            resumed = true;
            inFragment = false;
            if (began.startRevision() > covered + 1
                    && !missing(covered + 1, began.startRevision() - 1).isEmpty()) {
                violated(RESUMABLE, "resumed at " + began.startRevision() + " after " + covered);
            }
        }

        void events(WatchMessage.Events events) {
            Set<Long> revisions = new HashSet<>();
            for (Change change : events.changes()) {
                long revision = change.revision();
                revisions.add(revision);
                if (revision < lastRevision) {
                    violated(ORDERED, change + " after revision " + lastRevision);
                }
                if (closed.contains(revision)) {
                    violated(ATOMIC, change + " arrived in a later batch than other events of its revision");
                }
                if (revision <= bookmark) {
                    violated(BOOKMARKABLE, change + " after progress at " + bookmark);
                }
                if (!seen.add(change.toString())) {
                    violated(resumed ? RESUMABLE : UNIQUE, change + " arrived again");
                }
                if (revision < first || !wanted.test(change)) {
                    violated(RELIABLE, change + " was not requested");
                } else if (!timeline.between(revision, revision).contains(change)) {
                    violated(RELIABLE, change + " never happened");
                }
                gap(revision - 1, resumed ? RESUMABLE : RELIABLE);
                lastRevision = Math.max(lastRevision, revision);
            }
            if (!events.changes().isEmpty()) {
                resumed = false;
            }
            if (events.fragment()) {
                revisions.remove(lastRevision);
            } else {
                gap(lastRevision, inFragment ? RELIABLE : ATOMIC);
            }
            inFragment = events.fragment();
            closed.addAll(revisions);
        }

        void progress(WatchMessage.Progress progress) {
            if (progress.revision() < bookmark) {
                violated(BOOKMARKABLE, "progress at " + progress.revision() + " after progress at " + bookmark);
            }
            gap(progress.revision(), BOOKMARKABLE);
            bookmark = Math.max(bookmark, progress.revision());
        }

        /**
         * A watcher that gets a compaction error may miss changes below the compaction revision, but not those at it.
         */
        void compacted(WatchMessage.Compacted compacted) {
            if (compacted.compactRevision() <= covered + 1) {
                violated(RESUMABLE, "cancelled as compacted at " + compacted.compactRevision() + " after " + covered);
            }
            covered = Math.max(covered, compacted.compactRevision() - 1);
            lastRevision = Math.max(lastRevision, compacted.compactRevision() - 1);
        }

        void ends(long until) {
            if (!started) {
                problems.add("the watch was never created");
            } else {
                gap(until, RELIABLE);
            }
        }

        private void gap(long upTo, String guarantee) {
            for (Change change : missing(covered + 1, upTo)) {
                violated(guarantee, change + " is missing");
            }
            covered = Math.max(covered, upTo);
        }

        private List<Change> missing(long from, long upTo) {
            return timeline.between(from, upTo).stream()
                    .filter(wanted)
                    .filter(change -> !seen.contains(change.toString()))
                    .toList();
        }

        private void violated(String guarantee, String how) {
            problems.add(guarantee + ". Violation: " + how);
        }
    }
}
