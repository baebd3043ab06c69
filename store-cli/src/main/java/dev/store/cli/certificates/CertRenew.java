package dev.store.cli.certificates;

import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.OfflineCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store cert renew} command: renew certificates for their original validity period. */
@Command(
        name = "renew",
        header = "Renew certificates for their original validity period.",
        description = "Keys and names do not change. Running nodes and clients reload the file.")
final class CertRenew extends OfflineCommand {
    @Parameters(index = "0..*", arity = "1..*", paramLabel = "FILE", description = "Certificate files.")
    List<Path> files = List.of();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            order = 1,
            description = "Directory of ca.pem and ca-key.pem. Default: the directory of the certificate.")
    @Nullable
    Path directory;

    CertRenew(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        List<CertificateRow> renewed = new ArrayList<>();
        for (Path file : files) {
            Path beside = file.toAbsolutePath().getParent();
            Path caDirectory = directory != null ? directory : beside != null ? beside : Path.of(".");
            renewed.add(new CertificateRow(file, new CertificateDirectory(caDirectory, true).renew(file)));
        }
        Listing<CertificateRow> listing = new Listing<>(context, json(), "certificates", CertificateRow.COLUMNS);
        listing.add(renewed);
        return listing.print("no certificates");
    }
}
