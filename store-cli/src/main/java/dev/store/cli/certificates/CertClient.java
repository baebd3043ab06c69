package dev.store.cli.certificates;

import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code store cert client} command: issue a client certificate for a user, valid for one year. */
@Command(
        name = "client",
        header = "Issue a client certificate for a user, valid for one year.",
        description = "A client that presents the certificate is authenticated as USER.")
final class CertClient extends CertIssueCommand {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._@+-]{1,64}");

    @Parameters(index = "0", paramLabel = "USER", description = "User name.")
    String user = "";

    CertClient(Context context) {
        super(context);
    }

    @Override
    String issue(CertificateDirectory files) throws IOException {
        if (!NAME.matcher(user).matches()) {
            throw new IllegalArgumentException(
                    "USER: \"" + user + "\" (expected: 1 to 64 of a-z, A-Z, 0-9 and . _ - @ +)");
        }
        files.issueClient(user);
        return user;
    }
}
