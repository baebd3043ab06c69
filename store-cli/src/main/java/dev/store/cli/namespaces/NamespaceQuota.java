package dev.store.cli.namespaces;

import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.NamespaceUse;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.SetQuotaResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.OperationIds;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store namespace quota} command: show or change the quota of a namespace. */
@Command(
        name = "quota",
        header = "Show or change the quota of a namespace.",
        description = {
            "Without options, shows the quota. Each option changes one limit and keeps the others.",
            "Over quota, writes that add usage fail. Deletes always succeed."
        },
        footer = {
            "",
            "Examples:",
            "  store namespace quota shop",
            "  store namespace quota shop --keys 100000 --bytes 1GiB",
            "  store namespace quota shop --keys none"
        })
final class NamespaceQuota extends CallCommand {
    @Parameters(
            index = "0",
            paramLabel = "NAMESPACE",
            description = "Namespace name. The namespace may still be empty.")
    String targetNamespace = "";

    @Option(
            names = "--keys",
            paramLabel = "N|none",
            order = 1,
            converter = QuotaLimitConverter.class,
            description = "Maximum number of keys, including internal ones. Each instance, configuration version and"
                    + " lock request uses several.")
    @Nullable
    Long keys;

    @Option(
            names = "--bytes",
            paramLabel = "SIZE|none",
            order = 2,
            converter = QuotaLimitConverter.class,
            description = "Maximum total size of keys and values.")
    @Nullable
    Long bytes;

    @Option(
            names = "--leases",
            paramLabel = "N|none",
            order = 3,
            converter = QuotaLimitConverter.class,
            description = "Maximum number of leases. Each instance and each lock uses one.")
    @Nullable
    Long leases;

    @Option(
            names = "--watches",
            paramLabel = "N|none",
            order = 4,
            converter = QuotaLimitConverter.class,
            description = "Maximum number of watches and subscriptions, per member.")
    @Nullable
    Long watches;

    @Option(
            names = "--changes",
            paramLabel = "N|none",
            order = 5,
            converter = QuotaLimitConverter.class,
            description = "Maximum writes per second, per member.")
    @Nullable
    Long changes;

    NamespaceQuota(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        Quota before = currentQuota(client);
        Quota.Builder quota = before.toBuilder();
        change(keys, quota::setKeys);
        change(bytes, quota::setBytes);
        change(leases, quota::setLeases);
        change(watches, quota::setWatches);
        change(changes, quota::setChangesPerSecond);
        Quota after = quota.build();
        if (after.equals(before)) {
            show(after);
            return ExitCode.OK;
        }
        SetQuotaResponse response = client.unary(
                QuotasGrpc.getSetQuotaMethod(),
                SetQuotaRequest.newBuilder()
                        .setNamespace(targetNamespace)
                        .setOperation(OperationIds.next())
                        .setQuota(after)
                        .build());
        if (json()) {
            show(after);
        } else {
            context.println("revision " + response.getHeader().getRevision());
        }
        return ExitCode.OK;
    }

    private Quota currentQuota(BlockingClient client) throws IOException {
        return client
                .unary(
                        QuotasGrpc.getListQuotasMethod(),
                        ListQuotasRequest.newBuilder()
                                .setNamespace(targetNamespace)
                                .build())
                .getNamespacesList()
                .stream()
                .filter(use -> use.getNamespace().equals(targetNamespace))
                .map(NamespaceUse::getQuota)
                .findFirst()
                .orElse(Quota.getDefaultInstance());
    }

    private static void change(@Nullable Long typed, LongConsumer set) {
        if (typed != null) {
            set.accept(typed);
        }
    }

    private void show(Quota quota) throws IOException {
        if (json()) {
            Json json = new Json().object().field("namespace", targetNamespace);
            NamespaceList.write(json.object("quota"), quota);
            context.println(json.endObject().take());
            return;
        }
        context.println("keys     " + shown(quota.getKeys()));
        context.println("bytes    " + shown(quota.getBytes()));
        context.println("leases   " + shown(quota.getLeases()));
        context.println("watches  " + shown(quota.getWatches()));
        context.println("changes  " + shown(quota.getChangesPerSecond()));
    }

    private static String shown(long limit) {
        return limit == 0 ? "none" : Long.toString(limit);
    }
}
