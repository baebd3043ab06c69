package dev.store.cli.txn;

import dev.store.api.Limits;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnRequest;
import dev.store.api.v1.TxnResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import dev.store.cli.command.OperationIds;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.error.ExitCode;
import dev.store.cli.keys.RequiredLocks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store txn} command: run an atomic if/then/else transaction. */
@Command(
        name = "txn",
        header = "Run an atomic if/then/else transaction.",
        description = {
            "The input has three parts, separated by blank lines: comparisons, the operations to run if"
                    + " all comparisons are true, and the operations to run otherwise.",
            "Input that starts with { is parsed as JSON. The exit code is 1 if a comparison is false.",
            "",
            "Comparisons: value(\"k\") = \"v\"    also version, create, mod, lease; operators = != < <= > >=",
            "             exists(\"k\")    missing(\"k\")    mod(\"a/\", prefix) < 100    for all keys with a prefix",
            "Operations:  put KEY VALUE [--lease ID] [--prev] [--keep-lease]    put KEY --keep-value",
            "             get KEY [END] [--prefix] [--limit N] [--keys-only] [--count-only]",
            "             del KEY [END] [--prefix] [--prev]",
            "Quote arguments that contain spaces. \"…\" supports the escapes \\n \\t \\\" \\\\ \\xNN,"
                    + " and '…' supports none. # starts a comment line."
        },
        footer = {
            "",
            "Examples:",
            "  store txn <<'END'",
            "  mod(\"config/app\") = 17",
            "",
            "  put config/app \"new value\"",
            "",
            "  get config/app",
            "  END",
            "  store txn --file change.txt -o json"
        })
public final class TxnCommand extends CallCommand {
    /** Base64 and escapes make the input larger than the request that it describes. */
    private static final int INPUT_BYTES_MAX = 4 * Limits.REQUEST_BYTES;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "INPUT",
            description = "Only - is accepted, for standard input (the default).")
    @Nullable
    String source;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            order = 1,
            description = "Read the transaction from a file. Default: standard input (-).")
    @Nullable
    String file;

    @Option(
            names = "--require-lock",
            paramLabel = "NAME:TOKEN",
            order = 2,
            description = "Fail with exit code 5 unless this lock is held with this fencing token.")
    List<String> requiredLocks = new ArrayList<>();

    @Mixin
    final ReadFlags read = new ReadFlags();

    public TxnCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        if (source != null && !source.equals("-")) {
            throw new IllegalArgumentException("\"" + source + "\" (expected: - for standard input, or --file FILE)");
        }
        Txn txn = parse(Input.text(context, file == null ? "-" : file, INPUT_BYTES_MAX));
        TxnRequest request = TxnRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setRead(read.options())
                .setTxn(txn.toBuilder().addAllRequiredLocks(RequiredLocks.parse(requiredLocks)))
                .build();
        TxnResponse response = client.unary(KVGrpc.getTxnMethod(), request);
        TxnPrinter printer = new TxnPrinter(context);
        if (json()) {
            printer.json(response);
        } else {
            printer.text(response);
        }
        return response.getResult().getSucceeded() ? ExitCode.OK : ExitCode.NO;
    }

    private static Txn parse(String text) {
        return text.stripLeading().startsWith("{") ? TxnJsonParser.parse(text) : TxnTextParser.parse(text);
    }
}
