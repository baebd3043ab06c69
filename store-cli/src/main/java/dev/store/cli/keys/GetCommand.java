package dev.store.cli.keys;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyValue;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store get} command: print the value of a key. */
@Command(
        name = "get",
        header = "Print the value of a key.",
        description = {
            "Prints the value and a newline. With --prefix, --from-key or END, lists the keys like" + " `store range`.",
            "The exit code is 1 if the key does not exist."
        },
        footer = {
            "",
            "Examples:",
            "  store get greeting                       the value",
            "  store get greeting --long                the value and its metadata",
            "  store get greeting --rev 17              as it was at revision 17",
            "  store get photo --print-value-only >f    the exact bytes",
            "  store get config/ --prefix               all keys that start with config/",
            "  store get greeting -o json | jq .entry.value"
        })
public final class GetCommand extends CallCommand {
    @Mixin
    final KeyArguments.Required keys = new KeyArguments.Required();

    @Mixin
    final ReadFlags read = new ReadFlags();

    @Mixin
    final RangeFlags range = new RangeFlags();

    @Option(
            names = "--print-value-only",
            order = 30,
            description = "Print the exact bytes of the value, without a trailing newline.")
    boolean printValueOnly;

    public GetCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (keys.many() || range.needsRange()) {
            RangePrinter printer = new RangePrinter(context, json(), range, printValueOnly);
            return new RangeRead(client, namespace(), read.options(), range).print(keys.selector(), printer);
        }
        GetRequest request = GetRequest.newBuilder()
                .setNamespace(namespace())
                .setKey(keys.escapes.key(keys.key))
                .setRead(read.options())
                .setRevision(range.revision)
                .build();
        GetResponse response = client.unary(KVGrpc.getGetMethod(), request);
        long revision = response.getHeader().getRevision();
        if (json()) {
            Json document = new Json();
            document.object().field("revision", revision).field("found", response.hasEntry());
            if (response.hasEntry()) {
                KeyValueFormatter.object(document, "entry", response.getEntry());
            }
            context.println(document.endObject().take());
        } else if (!response.hasEntry()) {
            context.err().println("store: key not found: " + keys.key);
        } else {
            print(response.getEntry());
        }
        return response.hasEntry() ? ExitCode.OK : ExitCode.NO;
    }

    private void print(KeyValue entry) throws IOException {
        if (range.detailed) {
            context.print(KeyValueFormatter.details(entry));
            return;
        }
        ByteString value = entry.getValue();
        if (printValueOnly) {
            value.writeTo(context.out());
        } else {
            KeyValueFormatter.printable(value, context.terminal().out()).writeTo(context.out());
            context.out().write('\n');
        }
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

    @Override
    public boolean complete() {
        return keys.complete();
    }
}
