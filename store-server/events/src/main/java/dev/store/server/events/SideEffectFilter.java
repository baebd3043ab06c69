package dev.store.server.events;

import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ConfigReview;
import dev.store.api.v1.EventAction;
import dev.store.api.v1.EventKind;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.RevisionEvents;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Drops events that are only a side effect of another event of the same revision. For example, promoting a canary release
 * deletes the record of the release, which alone would mean that it was aborted.
 *
 * <p>It also gives the writes of an approval their requester, if their own records do not name it. Not thread-safe.
 */
final class SideEffectFilter {
    /** The instance or entry that an event is about, at one revision. */
    private record Subject(long revision, String namespace, String name, String node, String id, boolean isInstance) {
        static Subject of(ChangeEvent event) {
            return new Subject(
                    event.getRevision(),
                    event.getNamespace(),
                    event.getName(),
                    event.getInstance().getNode(),
                    event.getInstance().getId(),
                    event.hasInstance());
        }
    }

    private final Set<Subject> causes = new HashSet<>();

    /** The approvals among the events, by revision. */
    private final Map<Long, ConfigReview> approvals = new HashMap<>();

    private List<ChangeEvent> pending = new ArrayList<>();

    /** Returns the events of a revision, or of the part of it that a page of the history has. */
    List<ChangeEvent> decode(RevisionEvents revision, History.HistoryPage page) {
        for (KeyEvent change : revision.events()) {
            ChangeEvent event = EventDecoder.decode(change);
            if (event != null) {
                add(event);
            }
        }
        return take(revision.revision() <= page.throughRevision());
    }

    void add(ChangeEvent event) {
        if (isCause(event)) {
            causes.add(Subject.of(event));
        }
        if (event.getAction() == EventAction.EVENT_ACTION_APPROVED) {
            ChangeRequest request = event.getConfig().getRequest();
            approvals.put(
                    event.getRevision(),
                    ConfigReview.newBuilder()
                            .setRequestId(request.getId())
                            .setRequester(request.getRequester())
                            .setApprover(request.getClosedBy())
                            .build());
        }
        pending.add(event);
    }

    /**
     * Removes the events that were added, and returns them without the side effects.
     *
     * @param complete false if the events are a fragment of one revision. Possible side effects then wait for the last
     *     fragment. They are few, because only a transaction on instances or entries produces them.
     */
    List<ChangeEvent> take(boolean complete) {
        List<ChangeEvent> ready = new ArrayList<>(pending.size());
        List<ChangeEvent> undecided = new ArrayList<>();
        for (ChangeEvent event : pending) {
            if (!mayBeSideEffect(event)) {
                ready.add(event);
            } else if (!causes.contains(Subject.of(event))) {
                (complete ? ready : undecided).add(event);
            }
        }
        pending = undecided;
        ready.replaceAll(this::withReview);
        if (complete) {
            approvals.clear();
            causes.clear();
        }
        return ready;
    }

    private ChangeEvent withReview(ChangeEvent event) {
        ConfigReview review = approvals.get(event.getRevision());
        return review == null
                        || !event.hasConfig()
                        || event.getConfig().hasRequest()
                        || event.getConfig().hasReview()
                ? event
                : ConfigEvents.reviewed(event.toBuilder(), review).build();
    }

    private static boolean isCause(ChangeEvent event) {
        return switch (event.getAction()) {
            case EVENT_ACTION_CANARY_STARTED, EVENT_ACTION_CANARY_PROMOTED -> true;
            case EVENT_ACTION_CANARY_ABORTED ->
                !event.getConfig().getAuthor().isEmpty()
                        || !event.getConfig().getComment().isEmpty();
            case EVENT_ACTION_DELETED -> event.hasInstance();
            default -> false;
        };
    }

    private static boolean mayBeSideEffect(ChangeEvent event) {
        return event.getKind() == EventKind.EVENT_KIND_HEALTH
                || event.getAction() == EventAction.EVENT_ACTION_CANARY_UPDATED
                || (event.getAction() == EventAction.EVENT_ACTION_CANARY_ABORTED && !isCause(event));
    }
}
