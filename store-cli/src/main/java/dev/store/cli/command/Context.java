package dev.store.cli.command;

import dev.store.cli.print.Table;
import dev.store.cli.print.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The execution environment of a command: its variables, standard streams and terminal. This is not the saved
 * connection profile that {@code store context} manages.
 *
 * @param environment the environment variables
 * @param in standard input
 * @param out standard output, buffered; flushed when the command finishes, and after each event of a streaming command
 * @param err standard error
 * @param terminal the properties of the terminal
 */
public record Context(
        Map<String, String> environment, InputStream in, OutputStream out, PrintStream err, Terminal terminal) {
    /** Writes text to standard output. */
    public void print(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a table to standard output. On a terminal, the table is truncated to its width. */
    public void print(Table table) throws IOException {
        print(table.render(terminal.out() ? terminal.columns() : 0, true));
    }

    /** Writes a line to standard output. */
    public void println(String text) throws IOException {
        print(text);
        out.write('\n');
    }
}
