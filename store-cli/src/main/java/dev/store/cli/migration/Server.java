package dev.store.cli.migration;

import dev.store.api.text.HostPort;
import dev.store.api.tls.TlsFiles;
import dev.store.cli.command.Input;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.EOFException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The address and credentials of a source, or of Store's ZooKeeper port, and the errors that name it.
 *
 * @param system the name of the system in messages
 * @param tlsName the name to expect in the server's certificate
 * @param credential supplies an empty string if there is none
 */
record Server(
        String system,
        HostPort address,
        @Nullable TlsFiles tls,
        String tlsName,
        Supplier<String> credential,
        int timeoutMillis) {
    private static final int BULK_TIMEOUT_MILLIS = 60_000;

    /** An error does not quote the text, which may be a URL with a password. */
    static HostPort parse(String argument, String text, int defaultPort) {
        try {
            HostPort address = HostPort.parse(text, defaultPort);
            if (address.host().matches("[\\w.:%-]+")) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            // Reported below, together with the invalid host names.
        }
        throw new IllegalArgumentException(argument
                + ": invalid (expected: one HOST:PORT, without a path or credentials; give a path as --prefix)");
    }

    /** The timeout of large requests. The first request has the shorter one, so that a wrong address fails quickly. */
    int bulkTimeoutMillis() {
        return Math.max(timeoutMillis, BULK_TIMEOUT_MILLIS);
    }

    LocalFailure unavailable(Throwable cause) {
        return unavailable(
                cause instanceof EOFException
                        ? "the connection was closed"
                        : cause instanceof UnknownHostException
                                ? "unknown host"
                                : Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }

    LocalFailure unavailable(String reason) {
        return new LocalFailure(
                "UNREACHABLE",
                describe(reason),
                "Check the address, the protocol of that port, and the TLS options. The same command resumes the migration.",
                ExitCode.UNAVAILABLE);
    }

    LocalFailure denied(String reason) {
        return new LocalFailure(
                "PERMISSION_DENIED",
                describe(reason),
                "Use a credential that has access to all the data, or select a part with --prefix.",
                ExitCode.DENIED);
    }

    private String describe(String reason) {
        return system + " at " + address + ": " + Report.printable(Input.bytes(reason));
    }
}
