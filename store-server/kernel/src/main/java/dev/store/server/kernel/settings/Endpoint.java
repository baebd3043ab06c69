package dev.store.server.kernel.settings;

import dev.store.api.text.HostPort;
import dev.store.server.kernel.settings.parsing.SettingType;
import org.jspecify.annotations.Nullable;

/**
 * A host and a TCP port.
 *
 * @param host a name, an IPv4 address, or an IPv6 address without brackets
 * @param port 0 to 65535; 0 lets the system choose a port, for tests
 */
public record Endpoint(String host, int port) {
    static final int MAX_PORT = 65_535;

    /** The type of a setting whose value is an endpoint. */
    public static final SettingType<Endpoint> TYPE = SettingType.any("host:port", Endpoint::parse);

    public Endpoint {
        if (host.isEmpty() || host.chars().anyMatch(c -> c <= ' ' || c == '/' || c == '=' || c == ',')) {
            throw new IllegalArgumentException("a host name or address before the port");
        }
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("a port from 0 to 65535");
        }
    }

    /**
     * Parses {@code host:port} or {@code [v6]:port}.
     *
     * @throws IllegalArgumentException whose message says what was expected
     */
    public static Endpoint parse(String text) {
        HostPort address = HostPort.parse(text, null);
        return new Endpoint(address.host(), address.port());
    }

    /** Whether the host is the wildcard address, which can be listened on but not connected to. */
    public boolean isWildcard() {
        return host.equals("0.0.0.0") || host.equals("::") || host.equals("0:0:0:0:0:0:0:0");
    }

    /**
     * Hand-written, because bootstrapping a record's generated method takes as much startup time as loading all other
     * settings.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Endpoint that && port == that.port && host.equals(that.host);
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
