package dev.store.bench.compare;

import java.util.List;

/** Helpers that generate HTML fragments. */
final class Html {
    private Html() {}

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("'", "&#39;")
                .replace("\"", "&quot;");
    }

    /** Returns a table whose first row is the header. */
    static String table(List<List<String>> rows) {
        StringBuilder table = new StringBuilder("<table>");
        for (int r = 0; r < rows.size(); r++) {
            String cell = r == 0 ? "th" : "td";
            table.append("<tr>");
            for (String text : rows.get(r)) {
                table.append('<')
                        .append(cell)
                        .append('>')
                        .append(escape(text))
                        .append("</")
                        .append(cell)
                        .append('>');
            }
            table.append("</tr>\n");
        }
        return table.append("</table>\n").toString();
    }
}
