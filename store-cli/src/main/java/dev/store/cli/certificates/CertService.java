package dev.store.cli.certificates;

import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store cert service} command: issue a certificate for a service, valid for one year. */
@Command(
        name = "service",
        header = "Issue a certificate for a service, valid for one year.",
        description = {
            "The service's instances use it for mutual TLS, both as servers and as clients. Store"
                    + " authenticates them as the user SERVICE."
        },
        footer = {"", "Examples:", "  store cert service payments --address payments.example.com"})
final class CertService extends CertIssueCommand {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,64}");

    private static final String MEMBER = ".member.store";

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    String service = "";

    @Option(
            names = "--address",
            paramLabel = "HOST",
            split = ",",
            order = 1,
            description = "Additional host name or IP address, for callers that bypass Store; may be repeated.")
    List<String> hosts = List.of();

    CertService(Context context) {
        super(context);
    }

    @Override
    String issue(CertificateDirectory files) throws IOException {
        if (!NAME.matcher(service).matches()) {
            throw new IllegalArgumentException(
                    "SERVICE: \"" + service + "\" (expected: 1 to 64 of a-z, A-Z, 0-9 and . _ -)");
        }
        CertNode.checkHosts(hosts);
        if (Stream.concat(Stream.of(service), hosts.stream())
                .anyMatch(name -> name.toLowerCase(Locale.ROOT).endsWith(MEMBER))) {
            throw new IllegalArgumentException("a name that ends with " + MEMBER
                    + " (expected: another name; this suffix identifies cluster members, for which you use"
                    + " `store cert node`)");
        }
        files.issueService(service, hosts);
        return service;
    }
}
