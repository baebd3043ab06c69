package dev.store.cli.print;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Declares the table columns and the JSON fields of a row type in one place. Numbers are right-aligned, and all other
 * cells left-aligned.
 *
 * @param <R> the row type
 */
public final class Columns<R> {
    private final List<String> headings = new ArrayList<>();
    private final List<Function<? super R, String>> cells = new ArrayList<>();
    private final List<BiConsumer<Json, ? super R>> fields = new ArrayList<>();
    private final List<Integer> rightAlignedColumns = new ArrayList<>();
    private int flexible;

    /** Adds a string column and field. */
    public Columns<R> text(String heading, String field, Function<? super R, String> value) {
        return field((json, row) -> json.field(field, value.apply(row))).cell(heading, value);
    }

    /** Adds a number column and field. */
    public Columns<R> number(String heading, String field, ToLongFunction<? super R> value) {
        return number(heading, field, value, Long::toString);
    }

    /** Adds an id column. In JSON, the id is an unsigned decimal string. */
    public Columns<R> id(String heading, String field, ToLongFunction<? super R> value) {
        return field((json, row) -> json.id(field, value.applyAsLong(row)))
                .cell(heading, row -> Long.toString(value.applyAsLong(row)));
    }

    /** Adds a number that has a custom format in the table, such as a size in bytes. */
    public Columns<R> number(
            String heading, String field, ToLongFunction<? super R> value, LongFunction<String> formatter) {
        return field((json, row) -> json.field(field, value.applyAsLong(row)))
                .cell(heading, row -> formatter.apply(value.applyAsLong(row)))
                .rightAligned();
    }

    /** Adds a timestamp. In JSON, it is in milliseconds since the Unix epoch. */
    public Columns<R> time(String heading, String field, ToLongFunction<? super R> value) {
        return field((json, row) -> json.field(field, value.applyAsLong(row)))
                .cell(heading, row -> Text.time(value.applyAsLong(row)));
    }

    /** Adds a column that appears only in the table. */
    public Columns<R> cell(String heading, Function<? super R, String> value) {
        headings.add(heading);
        cells.add(value);
        return this;
    }

    /** Adds fields that appear only in JSON. */
    public Columns<R> field(BiConsumer<Json, ? super R> writing) {
        fields.add(writing);
        return this;
    }

    /** Right-aligns the last added column. */
    public Columns<R> rightAligned() {
        rightAlignedColumns.add(headings.size() - 1);
        return this;
    }

    /** Shows a dash in the last added column for rows that do not match the predicate. */
    public Columns<R> onlyIf(Predicate<? super R> known) {
        Function<? super R, String> value = cells.remove(cells.size() - 1);
        cells.add(row -> known.test(row) ? value.apply(row) : "-");
        return this;
    }

    /** Makes the last added column, instead of the first, the one that is truncated on a narrow terminal. */
    public Columns<R> flexible() {
        flexible = headings.size() - 1;
        return this;
    }

    /** Creates an empty table with these columns. */
    public Table table() {
        Table table = new Table(flexible, headings.toArray(new String[0]));
        rightAlignedColumns.forEach(table::alignRight);
        return table;
    }

    /**
     * Returns the cells of a row. Newlines become spaces, because they would break the table.
     *
     * @param onTerminal whether the output is a terminal, for which control characters are escaped
     */
    public String[] cells(R row, boolean onTerminal) {
        String[] texts = new String[cells.size()];
        for (int i = 0; i < texts.length; i++) {
            String text = cells.get(i).apply(row).replace('\n', ' ');
            texts[i] = onTerminal ? Text.escapeControls(text) : text;
        }
        return texts;
    }

    /** Writes the fields of a row into the current JSON object. */
    public void write(Json json, R row) {
        fields.forEach(field -> field.accept(json, row));
    }
}
