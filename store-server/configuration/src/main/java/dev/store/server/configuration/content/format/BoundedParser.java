package dev.store.server.configuration.content.format;

import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.parser.Parser;

/** Checks the size, the depth and the aliases of YAML on its events, before the recursive composer gets each of them. */
final class BoundedParser implements Parser {
    /** Carries a refusal through the composer. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final ContentParser.Malformed reason;

        Refused(ContentParser.Malformed reason) {
            super(null, reason, false, false);
            this.reason = reason;
        }
    }

    private final Parser events;
    private final TreeSize size = new TreeSize();
    private final OpenAnchors anchors = new OpenAnchors();
    private int depth;

    BoundedParser(Parser events) {
        this.events = events;
    }

    @Override
    public boolean hasNext() {
        return events.hasNext();
    }

    @Override
    public boolean checkEvent(Event.ID choice) {
        return events.checkEvent(choice);
    }

    @Override
    public Event peekEvent() {
        return events.peekEvent();
    }

    @Override
    public Event next() {
        Event event = events.next();
        try {
            count(event);
        } catch (ContentParser.Malformed e) {
            throw new Refused(e);
        }
        return event;
    }

    private void count(Event event) throws ContentParser.Malformed {
        switch (event.getEventId()) {
            case MappingStart, SequenceStart -> {
                size.add();
                TreeSize.depth(++depth);
                anchors.begin(((CollectionStartEvent) event).getAnchor());
            }
            case MappingEnd, SequenceEnd -> {
                depth--;
                anchors.end();
            }
            case Scalar -> {
                size.add();
                anchors.scalar(((ScalarEvent) event).getAnchor());
            }
            case Alias -> {
                size.add();
                anchors.alias((AliasEvent) event);
            }
            default -> {
                // Stream and document boundaries, and comments.
            }
        }
    }
}
