package dev.store.cli.command;

import dev.store.api.v1.ResponseHeader;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Endpoint;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** Base class of the short commands that send requests to the cluster. */
public abstract class CallCommand implements Callable<Integer>, FastOptions {
    public final Context context;

    @Mixin
    public final ConnectionOptions cluster = new ConnectionOptions();

    @Mixin
    final HelpOption help = new HelpOption();

    protected CallCommand(Context context) {
        this.context = context;
    }

    @Override
    public final Integer call() {
        cluster.inherit(context.environment());
        return ErrorReporter.run(context, cluster.json(), this::execute);
    }

    /** Creates the client and runs the command. A command that can also work without a cluster overrides this. */
    protected int execute() throws IOException {
        try (BlockingClient blockingClient = blockingClient()) {
            return run(blockingClient);
        }
    }

    /** Creates the client for this command. */
    protected BlockingClient blockingClient() {
        return blockingClient(cluster.endpoints(context.environment()), cluster.timeoutMillis());
    }

    /** Creates a client for specific members or with a different timeout. */
    protected final BlockingClient blockingClient(List<Endpoint> members, long timeoutMillis) {
        return cluster.newClient(context, members, timeoutMillis);
    }

    /** Runs the command and returns its exit code. */
    protected abstract int run(BlockingClient blockingClient) throws IOException;

    /** Creates a listing whose JSON output has the rows in the named array. */
    protected final <R> Listing<R> listing(String rows, Columns<R> columns) {
        return new Listing<>(context, json(), rows, columns);
    }

    /** Prints the confirmation of a write whose only result is its revision. */
    protected final int printConfirmation(String what, ResponseHeader header) throws IOException {
        long revision = header.getRevision();
        context.println(
                json()
                        ? new Json()
                                .object()
                                .field("revision", revision)
                                .endObject()
                                .take()
                        : what + ", revision " + revision);
        return ExitCode.OK;
    }

    public boolean json() {
        return cluster.json();
    }

    public String namespace() {
        return cluster.namespace(context.environment());
    }

    @Override
    public boolean value(String option, String value) {
        return cluster.value(option, value);
    }
}
