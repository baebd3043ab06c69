package dev.store.cli.keys;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.DeleteResponse;
import dev.store.api.v1.DeleteResult;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import dev.store.cli.print.Table;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store del} command: delete keys. */
@Command(
        name = "del",
        header = "Delete keys.",
        description = {
            "Atomically deletes KEY, the keys from KEY up to END (exclusive), or the keys that the"
                    + " options select.",
            "More than 100,000 keys are deleted in batches, each at a separate revision.",
            "It is not an error if no key matches."
        },
        footer = {
            "",
            "Examples:",
            "  store del greeting",
            "  store del config/old/ --prefix --prev     also prints what was deleted",
            "  store del a c                             keys from a up to, not including, c",
            "  store del --all                           every key of the namespace"
        })
public final class DelCommand extends CallCommand {
    @Mixin
    final KeyArguments keys = new KeyArguments.Optional();

    @Option(names = "--all", order = 3, description = "Delete every key of the namespace.")
    boolean all;

    @Option(names = "--prev", order = 4, description = "Also print the deleted keys and values.")
    boolean previous;

    @Option(
            names = "--require-lock",
            paramLabel = "NAME:TOKEN",
            order = 5,
            description = "Fail with exit code 5 unless this lock is held with this fencing token.")
    List<String> requiredLocks = new ArrayList<>();

    public DelCommand(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        DeleteRequest request = DeleteRequest.newBuilder()
                .setNamespace(namespace())
                .setOperation(OperationIds.next())
                .setDelete(Delete.newBuilder()
                        .setKeys(selector())
                        .setAll(all)
                        .setReturnPrevious(previous)
                        .addAllRequiredLocks(RequiredLocks.parse(requiredLocks)))
                .build();
        DeleteResponse response = delete(client, request);
        DeleteResult result = response.getResult();
        long revision = response.getHeader().getRevision();
        if (json()) {
            Json document = new Json();
            document.object().field("revision", revision).field("deleted", result.getDeleted());
            if (previous) {
                document.array("previous");
                for (KeyValue entry : result.getPreviousList()) {
                    document.object();
                    KeyValueFormatter.fields(document, entry, true);
                    document.endObject();
                }
                document.endArray();
            }
            context.println(document.endObject().take());
            return ExitCode.OK;
        }
        context.println("deleted " + Text.count(result.getDeleted(), "key", "keys") + ", revision " + revision);
        if (!result.getPreviousList().isEmpty()) {
            Table table = KeyValueFormatter.table(true, false);
            for (KeyValue entry : result.getPreviousList()) {
                KeyValueFormatter.row(table, entry, true, false);
            }
            context.print(table);
        }
        return ExitCode.OK;
    }

    private DeleteResponse delete(BlockingClient client, DeleteRequest request) {
        boolean many = !request.getDelete().getKeys().hasKey();
        if (many && !previous && BatchedDelete.count(client, request) > BatchedDelete.MAX_KEYS_PER_WRITE) {
            return deleteInBatches(client, request);
        }
        try {
            return client.unary(KVGrpc.getDeleteMethod(), request);
        } catch (StoreException e) {
            if (e.code() != ErrorCode.TOO_LARGE || !many) {
                throw e;
            }
            return deleteInBatches(client, request);
        }
    }

    private DeleteResponse deleteInBatches(BlockingClient client, DeleteRequest request) {
        context.err().println("store: too many keys to delete at one revision; deleting them in batches");
        return new BatchedDelete(client, request, this::showProgress).run();
    }

    private void showProgress(long deleted) {
        if (context.terminal().err()) {
            context.err().print("\r" + deleted + " deleted");
            context.err().flush();
        }
    }

    private KeySelector selector() {
        String key = keys.key();
        if (all) {
            if (key != null || keys.many()) {
                throw new IllegalArgumentException("--all: combined with other keys (expected: --all alone)");
            }
            return KeySelector.newBuilder().setPrefix(ByteString.EMPTY).build();
        }
        if (key == null) {
            throw new IllegalArgumentException("KEY: missing (expected: a key, or --all for every key)");
        }
        // An unset variable in a script must not empty the namespace.
        if (key.isEmpty()) {
            throw new IllegalArgumentException("KEY: \"\" (expected: a key, or --all for every key)");
        }
        return keys.selector();
    }

    @Override
    public boolean flag(String option) {
        switch (option) {
            case "--all" -> all = true;
            case "--prev" -> previous = true;
            default -> {
                return keys.flag(option);
            }
        }
        return true;
    }

    @Override
    public boolean parameter(int index, String text) {
        return keys.parameter(index, text);
    }
}
