package dev.store.cli.demo;

import dev.store.api.client.StoreClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Runs the demo in a separate namespace, and cleans up before and after it. */
final class Demo {
    /** The namespace of all data that the demo creates. */
    static final String NAMESPACE = "demo";

    private static final List<String> NAMES = List.of("payments-1", "payments-2", "payments-3");

    private Demo() {}

    /**
     * Runs the demo against a running cluster.
     *
     * @param client a client of the cluster
     * @param variables the connection settings for the child processes
     * @param out receives the demo's output
     * @throws StoreException if a request to the cluster fails
     * @throws IOException if an instance cannot be started, or a check of the demo fails
     */
    static void run(StoreClient client, Map<String, String> variables, PrintWriter out) throws IOException {
        StoreClient store = client.namespace(NAMESPACE);
        try {
            cleanUp(store);
            try (DemoProcesses instances =
                    new DemoProcesses(String.join(",", client.endpoints()), NAMESPACE, variables)) {
                new DemoSteps(store, instances, out).runAll();
            }
            cleanUp(store);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the demo was interrupted", e);
        } catch (CompletionException e) {
            throw GrpcErrors.fromGrpc(e);
        } catch (StoreException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Removes the data of a previous run, including an interrupted one. */
    private static void cleanUp(StoreClient store) {
        for (String name : NAMES) {
            store.services()
                    .deregister(PaymentsProcess.SERVICE, "host-" + name, name)
                    .join();
        }
        joinIgnoring(
                ErrorCode.GRAY_NOT_FOUND,
                ErrorCode.CONFIG_NOT_FOUND,
                store.config().abortGray(DemoSteps.ENTRY));
        joinIgnoring(
                ErrorCode.CONFIG_NOT_FOUND,
                ErrorCode.CONFIG_NOT_FOUND,
                store.config().delete(DemoSteps.ENTRY));
        store.kv().delete("settled").join();
    }

    private static void joinIgnoring(ErrorCode fine, ErrorCode alsoFine, CompletableFuture<?> call) {
        try {
            call.join();
        } catch (CompletionException e) {
            ErrorCode code = GrpcErrors.fromGrpc(e).code();
            if (code != fine && code != alsoFine) {
                throw e;
            }
        }
    }
}
