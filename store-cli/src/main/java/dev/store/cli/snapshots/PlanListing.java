package dev.store.cli.snapshots;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.store.cli.command.CallCommand;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The differences of a plan for services or znodes, as the user sees them. */
final class PlanListing {

    enum Action {
        CREATE,
        UPDATE,
        DELETE;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Line(Action action, String kind, String name, List<String> fields) {}

    private final CallCommand command;
    private final String section;
    private final List<Line> lines = new ArrayList<>();
    private long unchanged;
    private long kept;

    PlanListing(CallCommand command, String section) {
        this.command = command;
        this.section = section;
    }

    /** The names of the fields in which two messages differ. Their values are not shown, because they can hold credentials. */
    static List<String> differingFields(Message one, Message other) {
        return one.getDescriptorForType().getFields().stream()
                .filter(field -> !only(field, one).equals(only(field, other)))
                .map(FieldDescriptor::getName)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Messages are compared, because the value of a map field is a list in any order. */
    private static Message only(FieldDescriptor field, Message message) {
        Message.Builder part = message.newBuilderForType();
        return (field.isRepeated() || message.hasField(field) ? part.setField(field, message.getField(field)) : part)
                .build();
    }

    void add(Action action, String kind, String name, List<String> fields) {
        lines.add(new Line(action, kind, name, fields));
    }

    void addUnchanged() {
        unchanged++;
    }

    /** Counts an item that only the cluster has, and that stays. */
    void addKept() {
        kept++;
    }

    void show(Json document) throws IOException {
        if (command.json()) {
            document.object(section).array("changes");
            for (Line line : lines) {
                document.object()
                        .field("kind", line.kind)
                        .field("name", line.name)
                        .field("action", line.action.word())
                        .array("fields");
                line.fields.forEach(document::element);
                document.endArray().endObject();
            }
            document.endArray();
            for (Action action : Action.values()) {
                document.field(action.word(), count(action));
            }
            document.field("unchanged", unchanged).field("kept", kept).endObject();
            return;
        }
        for (Line line : lines) {
            command.context.println(line.action.word() + " " + line.kind + " " + line.name
                    + (line.fields.isEmpty() ? "" : ": " + String.join(", ", line.fields)));
        }
        command.context.println(section + ": " + count(Action.CREATE) + " to create, " + count(Action.UPDATE)
                + " to update, " + count(Action.DELETE) + " to delete, " + unchanged + " unchanged"
                + (kept == 0 ? "" : "; " + kept + " newer and kept"));
    }

    void showWritten(Json document, long written) throws IOException {
        document.field(section + "_written", written);
        if (!command.json()) {
            command.context.println("restored " + section + " with " + Text.count(written, "change", "changes"));
        }
    }

    private long count(Action action) {
        return lines.stream().filter(line -> line.action == action).count();
    }
}
