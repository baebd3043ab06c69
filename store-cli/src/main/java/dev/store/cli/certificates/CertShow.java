package dev.store.cli.certificates;

import dev.store.api.tls.PemText;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.OfflineCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store cert show} command: show the subject, names and remaining validity of certificates. */
@Command(name = "show", header = "Show the subject, names and remaining validity of certificates.")
final class CertShow extends OfflineCommand {
    @Parameters(
            index = "0..*",
            arity = "1..*",
            paramLabel = "FILE",
            description = "PEM files. Key files among them are skipped.")
    List<Path> files = List.of();

    CertShow(Context context) {
        super(context);
    }

    @Override
    protected int run() throws IOException {
        List<CertificateRow> shown = new ArrayList<>();
        for (Path file : files) {
            if (files.size() > 1 && file.toString().endsWith("-key.pem")) {
                continue; // The glob *.pem also matches key files.
            }
            for (X509Certificate certificate : PemText.certificates(file)) {
                shown.add(new CertificateRow(file, certificate));
            }
        }
        Listing<CertificateRow> listing = new Listing<>(context, json(), "certificates", CertificateRow.COLUMNS);
        listing.add(shown);
        return listing.print("no certificates");
    }
}
