package dev.store.server.configuration.content.format;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;

/**
 * Tracks the anchors of the YAML collections that are being parsed, to reject recursive aliases. The parser would
 * otherwise merge a mapping into itself endlessly.
 */
final class OpenAnchors {
    /** The most recent collection for each anchor. YAML allows an anchor to be redefined. */
    private final Map<Anchor, Integer> named = new HashMap<>();

    private final Deque<Integer> open = new ArrayDeque<>();
    private int count;

    void begin(Optional<Anchor> anchor) {
        int number = count++;
        open.push(number);
        anchor.ifPresent(name -> named.put(name, number));
    }

    void end() {
        open.pop();
    }

    void scalar(Optional<Anchor> anchor) {
        anchor.ifPresent(named::remove);
    }

    /** Rejects an alias inside the collection that it refers to. */
    void alias(AliasEvent alias) throws ContentParser.Malformed {
        Integer number = named.get(alias.getAlias());
        if (number != null && open.contains(number)) {
            String reason = "*" + alias.getAlias() + " is used inside the collection that it refers to";
            throw alias.getStartMark()
                    .map(at -> new ContentParser.Malformed(reason, at.getLine() + 1, at.getColumn() + 1))
                    .orElseGet(() -> new ContentParser.Malformed(reason, 0, 0));
        }
    }
}
