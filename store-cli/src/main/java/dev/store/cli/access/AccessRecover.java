package dev.store.cli.access;

import dev.store.api.access.RecoveryFiles;
import dev.store.cli.command.Context;
import dev.store.cli.command.Durations;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store access recover} command: get an administrator token when every administrator is locked out. */
@Command(
        name = "recover",
        header = "Get an administrator token when every administrator is locked out.",
        description = {
            "Run it on the machine of a running member, as the owner of its data directory. It prints a token",
            "that is valid for one hour. No data changes, and the member logs and audits the recovery."
        },
        footer = {"", "Examples:", "  export STORE_TOKEN=$(store access recover /var/lib/store)"})
final class AccessRecover extends OfflineCommand {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Every data directory has this file. */
    private static final String IDENTITY = "IDENTITY";

    @Parameters(index = "0", paramLabel = "DIRECTORY", description = "The member's data directory (node.data).")
    Path directory = Path.of("");

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 1,
            description = "How long to wait for the member. Default: 30s.")
    String timeout = "30s";

    AccessRecover(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        long timeoutMillis = Durations.parseMillis("--timeout", timeout);
        if (!Files.isWritable(directory) || !Files.isReadable(directory.resolve(IDENTITY))) {
            throw new LocalFailure(
                    "NO_DATA_DIRECTORY",
                    directory + ": not a data directory that this user owns (expected: the node.data of a member)",
                    "Run the command as the user that runs the member, or as root.",
                    ExitCode.USAGE);
        }
        String token = request(timeoutMillis);
        context.println(
                json() ? new Json().object().field("token", token).endObject().take() : token);
        return ExitCode.OK;
    }

    private String request(long timeoutMillis) throws IOException {
        Path request = directory.resolve(RecoveryFiles.REQUEST);
        Path tokenFile = directory.resolve(RecoveryFiles.TOKEN);
        Files.deleteIfExists(tokenFile);
        try {
            Files.createFile(request);
        } catch (FileAlreadyExistsException e) {
            // An earlier request is still pending, and its token can be used too.
        }
        long start = System.nanoTime();
        while (!Files.exists(tokenFile)) {
            if (System.nanoTime() - start > TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
                Files.deleteIfExists(request);
                throw new LocalFailure(
                        "NO_ANSWER",
                        directory + ": the member issued no token within " + timeout,
                        "The member must be running this version or a later one, and the cluster must have a leader. See its log.",
                        ExitCode.UNAVAILABLE);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        String token = Files.readString(tokenFile).strip();
        Files.deleteIfExists(tokenFile);
        return token;
    }
}
