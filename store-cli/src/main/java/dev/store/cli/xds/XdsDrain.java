package dev.store.cli.xds;

import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store xds drain} command: shut down a local Envoy gracefully. On SIGTERM, Envoy would exit at once. */
@Command(
        name = "drain",
        header = "Shut down an Envoy on this machine gracefully.",
        description = {
            "Makes /ready fail, waits for the requests in flight, and stops Envoy. The proxy needs --metrics.",
            "The exit code is 1 if requests were still in flight at the timeout."
        })
final class XdsDrain extends OfflineCommand {
    private static final long POLL_MILLIS = 100;

    @Parameters(paramLabel = "FILE", description = "The proxy's bootstrap file.")
    Path bootstrap = Path.of("");

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            order = 1,
            description = "How long load balancers need to notice that /ready fails. Default: 5s.")
    String delay = "5s";

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 2,
            description = "How long to wait for requests after the delay. Default: 20s.")
    String timeout = "20s";

    XdsDrain(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        long delayMillis = Durations.parseMillis("--delay", delay);
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(Durations.parseMillis("--timeout", timeout));
        EnvoyAdmin envoy = EnvoyAdmin.of(bootstrap);
        envoy.failHealthCheck();
        pause(delayMillis);
        long start = System.nanoTime();
        boolean busy = envoy.isBusy();
        while (busy && System.nanoTime() - start < timeoutNanos) {
            pause(POLL_MILLIS);
            busy = envoy.isBusy();
        }
        envoy.quit();
        if (json()) {
            context.println(
                    new Json().object().field("drained", !busy).endObject().take());
        } else {
            context.println(
                    busy
                            ? "stopped the proxy with requests in flight after " + timeout
                            : "drained and stopped the proxy");
        }
        return busy ? ExitCode.NO : ExitCode.OK;
    }

    private static void pause(long millis) throws InterruptedIOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the proxy was draining");
        }
    }
}
