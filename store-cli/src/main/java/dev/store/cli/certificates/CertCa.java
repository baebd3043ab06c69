package dev.store.cli.certificates;

import dev.store.cli.command.Context;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code store cert ca} command: create a certificate authority (CA): ca.pem and ca-key.pem. */
@Command(
        name = "ca",
        header = "Create a certificate authority (CA): ca.pem and ca-key.pem.",
        description = "The CA is valid for 10 years. Anyone who has its key can issue certificates, so keep the key"
                + " off the nodes.")
final class CertCa extends CertIssueCommand {
    @Option(
            names = "--subject",
            paramLabel = "NAME",
            defaultValue = "Store CA",
            order = 1,
            description = "Common name of the CA. Default: ${DEFAULT-VALUE}.")
    String subject = "Store CA";

    CertCa(Context context) {
        super(context);
    }

    @Override
    String issue(CertificateDirectory files) throws IOException {
        files.createCa(subject);
        return "ca";
    }
}
