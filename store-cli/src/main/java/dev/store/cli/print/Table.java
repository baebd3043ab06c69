package dev.store.cli.print;

import java.util.ArrayList;
import java.util.List;

/** A text table whose columns fit their content. One column is truncated if the terminal is too narrow. */
public final class Table {
    private static final int GAP = 3;
    private static final int MIN_TRUNCATED_WIDTH = 8;

    private final String[] headings;
    private final int flexible;
    private final int[] widths;
    private final boolean[] right;
    private final List<String[]> rows = new ArrayList<>();

    /**
     * Creates an empty table.
     *
     * @param flexible the index of the column that is truncated if a row does not fit, from 0
     * @param headings one heading per column
     */
    public Table(int flexible, String... headings) {
        this.flexible = flexible;
        this.headings = headings.clone();
        this.widths = new int[headings.length];
        this.right = new boolean[headings.length];
    }

    /** Right-aligns a column and its heading. The first column has index 0. */
    public void alignRight(int column) {
        right[column] = true;
    }

    /** Adds a row, which must have one cell per heading. */
    public Table row(String... cells) {
        if (cells.length != headings.length) {
            throw new IllegalArgumentException("cells: " + cells.length + " (expected: " + headings.length + ")");
        }
        rows.add(cells.clone());
        return this;
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Clears the rows but keeps the column widths, so that the next page lines up with the previous one. */
    public void nextPage() {
        rows.clear();
    }

    /**
     * Renders the table.
     *
     * @param columns the maximum line width; 0 for no limit
     */
    public String render(int columns, boolean withHeadings) {
        for (int c = 0; c < headings.length; c++) {
            widths[c] = Math.max(widths[c], withHeadings ? headings[c].length() : 0);
            for (String[] row : rows) {
                widths[c] = Math.max(widths[c], width(row[c]));
            }
        }
        if (columns > 0) {
            int total = GAP * (headings.length - 1);
            for (int width : widths) {
                total += width;
            }
            if (total > columns) {
                widths[flexible] =
                        Math.max(Math.min(MIN_TRUNCATED_WIDTH, widths[flexible]), widths[flexible] - (total - columns));
            }
        }
        StringBuilder text = new StringBuilder();
        if (withHeadings) {
            line(text, headings);
        }
        for (String[] row : rows) {
            line(text, row);
        }
        return text.toString();
    }

    private void line(StringBuilder text, String[] cells) {
        for (int c = 0; c < cells.length; c++) {
            String cell = cut(cells[c], widths[c]);
            String blanks = " ".repeat(widths[c] - width(cell));
            text.append(right[c] ? blanks + cell : cell + blanks).append(" ".repeat(GAP));
        }
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        text.setLength(end);
        text.append('\n');
    }

    private static String cut(String cell, int width) {
        if (width(cell) <= width) {
            return cell;
        }
        return DisplayWidth.truncate(cell, width - 1) + "…";
    }

    private static int width(String cell) {
        return DisplayWidth.width(cell);
    }
}
