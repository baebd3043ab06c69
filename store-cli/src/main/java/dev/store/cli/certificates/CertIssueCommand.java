package dev.store.cli.certificates;

import dev.store.cli.command.Context;
import dev.store.cli.command.OfflineCommand;
import dev.store.cli.error.ExitCode;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Base class of the commands that write a new certificate and its key. */
@Command
abstract class CertIssueCommand extends OfflineCommand {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = ".",
            order = 2,
            description = "Directory of ca.pem and ca-key.pem, and of the new files. Default: the current directory.")
    Path directory = Path.of(".");

    @Option(names = "--force", order = 3, description = "Overwrite existing files.")
    boolean force;

    CertIssueCommand(Context context) {
        super(context);
    }

    @Override
    protected final int run() throws IOException {
        CertificateDirectory files = new CertificateDirectory(directory, force);
        String name = issue(files);
        Path certificate = files.certificate(name).normalize();
        Path key = files.key(name).normalize();
        context.println(
                json()
                        ? new Json()
                                .object()
                                .field("certificate", certificate.toString())
                                .field("key", key.toString())
                                .endObject()
                                .take()
                        : certificate + "\n" + key);
        return ExitCode.OK;
    }

    /** Writes the files and returns their base name. */
    abstract String issue(CertificateDirectory files) throws IOException;
}
