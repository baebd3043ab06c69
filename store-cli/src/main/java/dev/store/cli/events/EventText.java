package dev.store.cli.events;

import dev.store.api.v1.ChangeEvent;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import java.util.Locale;

/** Formats events as rows, lines and JSON. */
final class EventText {
    private static final Columns<ChangeEvent> ALL_COLUMNS = columns(true);

    private EventText() {}

    static Columns<ChangeEvent> columns(boolean withNamespace) {
        Columns<ChangeEvent> columns = new Columns<ChangeEvent>().time("TIME", "at_ms", ChangeEvent::getAtMs);
        if (withNamespace) {
            columns.cell("NAMESPACE", ChangeEvent::getNamespace);
        }
        return columns.cell("WHO", EventText::who)
                .text("KIND", "kind", event -> word(event.getKind()))
                .cell("NAME", event -> event.getName().isEmpty() ? "-" : event.getName())
                .cell("WHAT", EventText::what)
                .flexible()
                .field((json, event) -> json.field("revision", event.getRevision())
                        .field("namespace", event.getNamespace())
                        .field("name", event.getName())
                        .field("part", event.getPart())
                        .field("action", word(event.getAction()))
                        .field("principal", principal(event))
                        .field("author", event.getConfig().getAuthor())
                        .field("approver", event.getConfig().getReview().getApprover())
                        .field("summary", event.getSummary())
                        .field("reason", event.getReason())
                        .field("text", line(event)));
    }

    static String json(ChangeEvent event) {
        Json json = new Json().object();
        ALL_COLUMNS.write(json, event);
        return json.endObject().take();
    }

    static String line(ChangeEvent event) {
        return String.join("  ", ALL_COLUMNS.cells(event, false));
    }

    /** EVENT_KIND_CONFIG is "config", and EVENT_ACTION_ROLLED_BACK is "rolled_back". */
    static String word(Enum<?> constant) {
        return constant.name()
                .replace("EVENT_KIND_", "")
                .replace("EVENT_ACTION_", "")
                .toLowerCase(Locale.ROOT);
    }

    private static String principal(ChangeEvent event) {
        return event.getPrincipal().isEmpty() ? "anonymous" : event.getPrincipal();
    }

    /** The publisher chooses the author, so the authenticated principal is always shown. */
    private static String who(ChangeEvent event) {
        String author = event.getConfig().getAuthor();
        String approver = event.getConfig().getReview().getApprover();
        return (author.isEmpty() || author.equals(principal(event))
                        ? principal(event)
                        : author + " (" + principal(event) + ")")
                + (approver.isEmpty() ? "" : ", approved by " + approver);
    }

    private static String what(ChangeEvent event) {
        return event.getSummary() + (event.getReason().isEmpty() ? "" : " (" + event.getReason() + ")");
    }
}
