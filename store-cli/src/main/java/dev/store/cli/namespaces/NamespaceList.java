package dev.store.cli.namespaces;

import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.NamespaceUse;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store namespace list} command: list namespaces with their usage and quotas. */
@Command(
        name = "list",
        header = "List namespaces with their usage and quotas.",
        description = "WATCHES and CHANGES/S (writes per second) cover only the contacted member, and are"
                + " tracked only for namespaces with a quota.")
final class NamespaceList extends CallCommand {
    private static final Columns<NamespaceUse> COLUMNS = new Columns<NamespaceUse>()
            .text("NAMESPACE", "namespace", NamespaceUse::getNamespace)
            .cell("KEYS", use -> cell(use, Quota::getKeys, Long::toString))
            .rightAligned()
            .cell("BYTES", use -> cell(use, Quota::getBytes, Text::bytes))
            .rightAligned()
            .cell("LEASES", use -> cell(use, Quota::getLeases, Long::toString))
            .rightAligned()
            .cell("WATCHES", use -> cell(use, Quota::getWatches, Long::toString))
            .rightAligned()
            .cell("CHANGES/S", use -> cell(use, Quota::getChangesPerSecond, Long::toString))
            .rightAligned()
            .field((json, use) -> {
                write(json.object("used"), use.getUsed());
                if (use.hasQuota()) {
                    write(json.object("quota"), use.getQuota());
                }
            });

    @Option(names = "--limited", order = 1, description = "List only namespaces with a quota, which is faster.")
    boolean limited;

    NamespaceList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Listing<NamespaceUse> namespaces = listing("namespaces", COLUMNS);
        namespaces.add(client.unary(
                        QuotasGrpc.getListQuotasMethod(),
                        ListQuotasRequest.newBuilder().setAll(!limited).build())
                .getNamespacesList());
        return namespaces.print(limited ? "no namespace has a quota" : "all namespaces are empty");
    }

    private static String cell(NamespaceUse use, ToLongFunction<Quota> of, LongFunction<String> text) {
        long limit = of.applyAsLong(use.getQuota());
        String used = text.apply(of.applyAsLong(use.getUsed()));
        return limit == 0 ? used : used + " of " + text.apply(limit);
    }

    static void write(Json json, Quota quota) {
        json.field("keys", quota.getKeys())
                .field("bytes", quota.getBytes())
                .field("leases", quota.getLeases())
                .field("watches", quota.getWatches())
                .field("changes_per_second", quota.getChangesPerSecond())
                .endObject();
    }
}
