package dev.store.cli.command;

import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import dev.store.cli.print.Table;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Prints a list of rows as a table, or as one JSON document with the rows in an array.
 *
 * @param <R> the row type
 */
public final class Listing<R> {
    private final Context context;
    private final boolean inJson;
    private final Columns<R> columns;
    private final Table table;
    private final Json json;
    private boolean empty = true;

    /**
     * Creates an empty listing.
     *
     * @param inJson whether to print JSON instead of a table
     * @param rows the name of the array in the JSON document
     */
    public Listing(Context context, boolean inJson, String rows, Columns<R> columns) {
        this.context = context;
        this.inJson = inJson;
        this.columns = columns;
        this.table = columns.table();
        this.json = new Json().object().array(rows);
    }

    /** Adds rows, for example one page of a response. */
    public void add(Iterable<? extends R> rows) {
        for (R row : rows) {
            empty = false;
            if (inJson) {
                columns.write(json.object(), row);
                json.endObject();
            } else {
                table.row(columns.cells(row, context.terminal().out()));
            }
        }
    }

    public boolean isEmpty() {
        return empty;
    }

    /**
     * Prints the rows.
     *
     * @param ifNone the message to print to standard error instead of an empty table
     */
    public int print(String ifNone) throws IOException {
        return print(ifNone, document -> {});
    }

    /**
     * Prints the rows.
     *
     * @param rest writes the other fields of the JSON document
     */
    public int print(String ifNone, Consumer<Json> rest) throws IOException {
        if (inJson) {
            rest.accept(json.endArray());
            context.println(json.endObject().take());
        } else if (empty) {
            context.err().println("store: " + ifNone);
        } else {
            context.print(table);
        }
        return ExitCode.OK;
    }
}
