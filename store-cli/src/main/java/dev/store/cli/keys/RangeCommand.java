package dev.store.cli.keys;

import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.ReadFlags;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store range} command: list keys and their values. */
@Command(
        name = "range",
        header = "List keys and their values.",
        description = {
            "Lists the keys from KEY up to END (exclusive), or the keys that the options select. Without"
                    + " arguments, lists every key of the namespace.",
            "All keys are read at the same revision."
        },
        footer = {
            "",
            "Examples:",
            "  store range                               every key",
            "  store range config/ --prefix              all keys that start with config/",
            "  store range a c                           keys from a up to, not including, c",
            "  store range --keys-only --sort-by mod --order descend --limit 10",
            "                                            the ten most recently changed keys",
            "  store range config/ --prefix --count-only the number of matching keys"
        })
public final class RangeCommand extends CallCommand {
    @Mixin
    final KeyArguments keys = new KeyArguments.Optional();

    @Mixin
    final ReadFlags read = new ReadFlags();

    @Mixin
    final RangeFlags range = new RangeFlags();

    @Option(
            names = "--print-value-only",
            order = 30,
            description = "Print only the values, each followed by a newline.")
    boolean printValueOnly;

    public RangeCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (!keys.many()) {
            keys.fromKey = true;
        }
        RangePrinter printer = new RangePrinter(context, json(), range, printValueOnly);
        return new RangeRead(client, namespace(), read.options(), range).print(keys.selector(), printer);
    }

    @Override
    public boolean flag(String option) {
        if (option.equals("--print-value-only")) {
            printValueOnly = true;
            return true;
        }
        return keys.flag(option) || read.flag(option) || range.flag(option);
    }

    @Override
    public boolean value(String option, String value) {
        return super.value(option, value) || read.value(option, value) || range.value(option, value);
    }

    @Override
    public boolean parameter(int index, String text) {
        return keys.parameter(index, text);
    }
}
