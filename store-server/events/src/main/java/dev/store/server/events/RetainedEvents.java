package dev.store.server.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeEvent;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.server.events.EventIndex.Position;
import dev.store.server.kernel.quota.Namespaces;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Finds the operators' changes without searching the history, which the applications' writes fill. Each member follows its history, and
 * holds the operators' changes of it in memory. The {@link EventArchive} stores them before that history is compacted, so the two parts meet
 * at the compaction revision. Until then they cause no write. Thread-safe; the methods can wait for the disk.
 */
final class RetainedEvents {
    private static final int READ_BYTES = 256 << 10;

    private static final HistoryQuery QUERY = new HistoryQuery(
            Namespaces.EVERYTHING, true, true, true, READ_BYTES, READ_BYTES, EventDecoder::mayBeRetained);

    private final History history;
    private final ArchiveView archive;
    private final LongConsumer awaitArchive;

    /** The events after {@link #archived}, up to {@link #followed}. */
    @GuardedBy("this")
    private final EventIndex recent = new EventIndex();

    /** A compaction revision. The archive's view has had all events up to it. */
    @GuardedBy("this")
    private long archived;

    @GuardedBy("this")
    private long followed;

    /** @param awaitArchive returns once the archive's view has reached a revision */
    RetainedEvents(History history, ArchiveView archive, LongConsumer awaitArchive) {
        this.history = history;
        this.archive = archive;
        this.awaitArchive = awaitArchive;
    }

    /** Fills a page with the events up to and including its next revision. */
    synchronized void search(EventPage page) {
        follow();
        long older = Math.min(archived, page.next());
        if (search(recent, page.next(), page) && archive.read(events -> search(events, older, page))) {
            page.searchedDownTo(1);
        }
        page.addGaps(recent.gaps());
        page.addGaps(archive.read(events -> List.copyOf(events.gaps())));
    }

    /** Returns false if the page is full. */
    private static boolean search(EventIndex index, long newest, EventPage page) {
        long untilMs = page.selection().filter().getUntilMs();
        long first = untilMs == 0 ? newest : Math.min(newest, index.revisionBefore(untilMs));
        List<ChangeEvent> revision = new ArrayList<>();
        for (Iterator<ChangeEvent> events = index.newestFirst(first, page.selection()::includesSubject);
                events.hasNext(); ) {
            ChangeEvent event = events.next();
            if (!revision.isEmpty() && revision.getFirst().getRevision() != event.getRevision()) {
                if (!page.add(revision) || page.isFull()) {
                    return false;
                }
                revision.clear();
            }
            if (page.selection().isTooOld(event)) {
                break;
            } else if (page.wants(event)) {
                revision.add(event);
            }
        }
        return revision.isEmpty() || page.add(revision);
    }

    /** The events up to and including a revision that the archive lacks. */
    synchronized Map<Position, ChangeEvent> unarchived(long revision) {
        follow();
        return archive.lacking(recent.through(revision));
    }

    /** Reads the history up to the current revision. */
    synchronized void follow() {
        long through = history.currentRevision();
        do {
            passCompacted();
            try {
                read(through);
            } catch (StoreException e) {
                if (e.code() != ErrorCode.COMPACTED) {
                    throw e;
                }
            }
        } while (followed < through);
    }

    @GuardedBy("this")
    private void passCompacted() {
        long compacted = history.compactRevision();
        if (compacted > archived) {
            // The events were stored before the compaction, at a revision that is not later than the current one.
            awaitArchive.accept(history.currentRevision());
            List.copyOf(recent.through(compacted).keySet()).forEach(recent::remove);
            archived = compacted;
            followed = Math.max(followed, compacted);
        }
    }

    /** Reads at least one page of the history, and stops only between two revisions. */
    @GuardedBy("this")
    private void read(long through) {
        SideEffectFilter sideEffects = new SideEffectFilter();
        Position last = new Position(0, 0);
        ByteString after = null;
        do {
            History.HistoryPage part = history.read(QUERY, followed + 1, after, through);
            for (RevisionEvents revision : part.revisions()) {
                for (ChangeEvent event : sideEffects.decode(revision, part)) {
                    if (event.getRetained()) {
                        last = new Position(
                                event.getRevision(), last.revision() == event.getRevision() ? last.index() + 1 : 0);
                        recent.put(last, event);
                    }
                }
            }
            after = part.resumeAfterKey();
            followed = Math.max(followed, part.throughRevision());
            EventIndex.Eviction eviction = recent.evictionFor(ArchiveView.MAX_BYTES);
            eviction.gaps().forEach(recent::put);
            eviction.removed().forEach(recent::remove);
        } while (after != null);
    }
}
