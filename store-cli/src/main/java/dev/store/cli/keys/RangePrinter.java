package dev.store.cli.keys;

import dev.store.api.v1.KeyValue;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Table;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.List;

/** Prints the pages of a range read as they arrive. */
final class RangePrinter {
    private static final int FLUSH_CHARACTERS = 64 * 1024;

    private final Context context;
    private final boolean inJson;
    private final RangeFlags flags;
    private final boolean valuesOnly;
    private final Json json = new Json();
    private final Table table;
    private boolean headingPrinted;

    RangePrinter(Context context, boolean inJson, RangeFlags flags, boolean valuesOnly) {
        this.context = context;
        this.inJson = inJson;
        this.flags = flags;
        this.valuesOnly = valuesOnly;
        this.table = KeyValueFormatter.table(!flags.keysOnly, flags.detailed);
    }

    /** Starts the output with the revision of the read. */
    void begin(long revision) {
        if (inJson) {
            json.object().field("revision", revision);
            if (!flags.countOnly) {
                json.array("entries");
            }
        }
    }

    int count(long count) throws IOException {
        if (inJson) {
            context.println(json.field("count", count).endObject().take());
        } else {
            context.println(Long.toString(count));
        }
        return ExitCode.OK;
    }

    void entries(List<KeyValue> entries) throws IOException {
        if (inJson) {
            for (KeyValue entry : entries) {
                json.object();
                KeyValueFormatter.fields(json, entry, !flags.keysOnly);
                json.endObject();
                if (json.length() > FLUSH_CHARACTERS) {
                    context.print(json.take());
                }
            }
        } else if (valuesOnly) {
            for (KeyValue entry : entries) {
                entry.getValue().writeTo(context.out());
                context.out().write('\n');
            }
        } else if (!entries.isEmpty()) {
            boolean withValues = !flags.keysOnly;
            table.nextPage();
            for (KeyValue entry : entries) {
                KeyValueFormatter.row(table, entry, withValues, flags.detailed);
            }
            // Print bare keys without a heading, so that scripts can use them as a list.
            boolean heading = !headingPrinted && (withValues || flags.detailed);
            context.print(
                    table.render(context.terminal().out() ? context.terminal().columns() : 0, heading));
            headingPrinted = true;
        }
    }

    void end(long printed, boolean more) throws IOException {
        if (inJson) {
            context.println(json.endArray()
                    .field("count", printed)
                    .field("more", more)
                    .endObject()
                    .take());
            return;
        }
        context.out().flush();
        if (printed == 0) {
            context.err().println("store: no keys");
        } else if (more && context.terminal().err()) {
            context.err().println("… more keys exist; showing the first " + Text.count(printed, "key", "keys"));
        }
    }
}
