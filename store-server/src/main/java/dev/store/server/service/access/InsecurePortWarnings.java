package dev.store.server.service.access;

import dev.store.api.v1.AccessMode;
import dev.store.server.settings.Endpoint;
import dev.store.server.settings.ServerSettings;
import dev.store.server.settings.TlsMode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns about ports that other machines can reach while access control or TLS is off. */
final class InsecurePortWarnings implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(InsecurePortWarnings.class);

    private final String ports;
    private final TlsMode tls;
    private final Supplier<AccessMode> mode;
    private List<String> logged = List.of();

    InsecurePortWarnings(ServerSettings settings, Supplier<AccessMode> mode) {
        this.ports = Stream.concat(
                        Stream.of(settings.client().listen(), settings.raft().listen()),
                        settings.http().listen().stream())
                .filter(InsecurePortWarnings::isExposed)
                .map(Endpoint::toString)
                .collect(Collectors.joining(", "));
        this.tls = settings.tls().mode();
        this.mode = mode;
    }

    private static boolean isExposed(Endpoint port) {
        try {
            return !InetAddress.getByName(port.host()).isLoopbackAddress();
        } catch (UnknownHostException e) {
            // The node cannot listen on such an address either.
            return false;
        }
    }

    /** The warnings; empty if the node listens on loopback only. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (ports.isEmpty()) {
            return problems;
        }
        if (mode.get() != AccessMode.ACCESS_MODE_ENFORCE) {
            problems.add("OPEN: any client that can reach " + ports
                    + " can read and write all data (expected: enforced access control; run store"
                    + " access mode enforce)");
        }
        if (tls == TlsMode.OFF) {
            problems.add("NOT ENCRYPTED: passwords, tokens and data are sent in plain text to " + ports
                    + " (expected: tls.mode accept, then prefer, then require)");
        }
        return problems;
    }

    /** Logs new warnings. */
    @Override
    public void run() {
        List<String> present = problems();
        present.stream().filter(problem -> !logged.contains(problem)).forEach(LOG::warn);
        logged = present;
    }
}
