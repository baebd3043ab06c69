package dev.store.cli.certificates;

import dev.store.cli.command.Context;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code store cert node} command: issue a certificate for a node, valid for one year. */
@Command(
        name = "node",
        header = "Issue a certificate for a node, valid for one year.",
        description = "The certificate includes the names localhost and NAME.member.store, which identifies the node"
                + " to other members.",
        footer = {"", "Examples:", "  store cert node n1 --address 10.0.0.1,store-1.example.com"})
final class CertNode extends CertIssueCommand {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?");
    private static final Pattern HOST =
            Pattern.compile("[a-zA-Z0-9*]([a-zA-Z0-9.-]{0,251}[a-zA-Z0-9])?|[0-9a-fA-F:.]+");

    @Parameters(index = "0", paramLabel = "NAME", description = "Node name, as in the setting node.name.")
    String name = "";

    @Option(
            names = "--address",
            paramLabel = "HOST",
            split = ",",
            order = 1,
            description = "Host name or IP address at which clients and members reach the node; may be repeated.")
    List<String> hosts = List.of();

    CertNode(Context context) {
        super(context);
    }

    @Override
    String issue(CertificateDirectory files) throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "NAME: \"" + name + "\" (expected: a DNS label of 1 to 63 letters, digits and '-')");
        }
        checkHosts(hosts);
        files.issueNode(name, hosts);
        return name;
    }

    static void checkHosts(List<String> hosts) {
        for (String host : hosts) {
            if (!HOST.matcher(host).matches()) {
                throw new IllegalArgumentException(
                        "--address: \"" + host + "\" (expected: a host name or an address, without a port)");
            }
        }
    }
}
