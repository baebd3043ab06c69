package dev.store.cli;

import dev.store.cli.command.Context;
import dev.store.cli.print.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.Map;
import picocli.CommandLine;

/** Generates the man page {@code store(1)} from the help of all commands. The build of the packages runs it. */
final class ManPage {
    /** With the indentation that {@code man} adds, the help then fits 80 columns. */
    private static final int COLUMNS = 71;

    private static final String INTRODUCTION = """
            .SH NAME
            store \\- replicated store for configuration, service discovery and locks
            .SH SYNOPSIS
            .B store
            .I COMMAND
            .RI [ OPTIONS ]
            .SH DESCRIPTION
            .B store
            is the command-line client of Store, and
            .B store server
            runs a node.
            .B store server \\-\\-help
            lists the settings of a node.
            """;

    private static final String CLOSING = """
            .SH FILES
            .TP
            .I /etc/store/store.yaml
            The settings of the node that store.service runs.
            .TP
            .I ~/.config/store/contexts.yaml
            The endpoints and credentials of the clusters that you use.
            .SH SEE ALSO
            .BR store\\-backup (1)
            """;

    private ManPage() {}

    /** Prints the page. The arguments are the version and the build's ISO 8601 timestamp. */
    public static void main(String[] args) throws IOException {
        Terminal terminal = new Terminal(false, false, COLUMNS, false);
        Context context = new Context(Map.of(), InputStream.nullInputStream(), System.out, System.err, terminal);
        context.print(render(CommandTree.build(context), args[0], args[1].replaceFirst("T.*", "")));
        System.out.flush();
    }

    static String render(CommandLine root, String version, String date) {
        StringBuilder page =
                new StringBuilder(".TH STORE 1 %s \"Store %s\" \"Store Manual\"\n".formatted(date, version));
        page.append(INTRODUCTION).append(".PP\n");
        appendHelp(page, root);
        page.append(".SH COMMANDS\n");
        appendSubcommands(page, root);
        return page.append(CLOSING).toString();
    }

    private static void appendSubcommands(StringBuilder page, CommandLine parent) {
        // An alias maps to the same command.
        for (CommandLine command : new LinkedHashSet<>(parent.getSubcommands().values())) {
            if (!command.getCommandSpec().usageMessage().hidden()) {
                page.append(".SS ")
                        .append(escape(command.getCommandSpec().qualifiedName()))
                        .append('\n');
                appendHelp(page, command);
                appendSubcommands(page, command);
            }
        }
    }

    private static void appendHelp(StringBuilder page, CommandLine command) {
        page.append(".nf\n");
        // The zero-width character keeps a leading dot or apostrophe from starting a roff request.
        command.getUsageMessage().lines().forEach(line -> page.append("\\&" + escape(line) + "\n"));
        page.append(".fi\n");
    }

    /** Escapes what roff would interpret or typeset, so that examples can be copied from the page. */
    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        text.codePoints()
                .forEach(c -> escaped.append(
                        switch (c) {
                            case '\\' -> "\\e";
                            case '-' -> "\\-";
                            case '\'' -> "\\(aq";
                            case '`' -> "\\(ga";
                            case '~' -> "\\(ti";
                            case '^' -> "\\(ha";
                            default -> c < 0x80 ? Character.toString(c) : "\\[u%04X]".formatted(c);
                        }));
        return escaped.toString();
    }
}
