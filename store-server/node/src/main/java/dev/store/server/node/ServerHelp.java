package dev.store.server.node;

import dev.store.server.kernel.node.ExitCode;
import dev.store.server.kernel.settings.SettingsReference;

/** The text of {@code store server --help}. */
public final class ServerHelp {
    private static final String HEAD = """
            Usage: store server [--config FILE] [--KEY=VALUE ...]

            Runs one node of a Store cluster until it is stopped by SIGTERM or ^C.

            Examples:
              store server                                a single-node cluster on 127.0.0.1:7400, data in ./store-data
              store server --config /etc/store/store.yaml --log.level=debug
              store server --print-config                 show the effective settings and the source of each
              store server --node.name=n2 --client.listen=127.0.0.1:7410 --raft.listen=127.0.0.1:7411 \\
                --cluster.join                            a node that waits to be added: store member add n2 …

            Options:
              --config FILE      read settings from FILE (default: the file named by STORE_CONFIG, if set)
              --print-config     print the effective configuration and exit; -o json for JSON
              --version          print the version and exit
              -h, --help         print this help and exit

            Every key of store.yaml is also a flag and an environment variable STORE_…. Flags override the environment,
            and the environment overrides the file:
            """;

    private ServerHelp() {}

    public static String text() {
        StringBuilder text = new StringBuilder(HEAD);
        SettingsReference.flags(Features.ALL.catalog())
                .forEach(line -> text.append(line).append('\n'));
        text.append("\nExit codes:\n");
        for (ExitCode code : ExitCode.values()) {
            text.append(String.format("  %-3d %s%n", code.code(), code.meaning()));
        }
        return text.toString();
    }
}
