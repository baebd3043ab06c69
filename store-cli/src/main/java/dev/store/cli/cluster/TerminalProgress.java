package dev.store.cli.cluster;

import dev.store.cli.command.Context;

/** Prints progress to standard error. On a terminal, the status line is updated in place. */
final class TerminalProgress implements Progress {
    private final Context context;
    private int shown;

    TerminalProgress(Context context) {
        this.context = context;
    }

    @Override
    public void line(String text) {
        clear();
        context.err().println(text);
        context.err().flush();
    }

    @Override
    public void status(String text) {
        if (!context.terminal().err()) {
            return;
        }
        clear();
        String cut =
                text.substring(0, Math.min(text.length(), context.terminal().columns() - 1));
        context.err().print(cut);
        context.err().flush();
        shown = cut.length();
    }

    void clear() {
        if (shown > 0) {
            context.err().print("\r" + " ".repeat(shown) + "\r");
            shown = 0;
        }
    }
}
