package dev.store.server.mesh.xds.bootstrap;

import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.kernel.settings.Endpoint;
import java.util.LinkedHashMap;
import java.util.Map;

/** The addresses that a proxy and its application listen on. It refuses a second owner of a port. */
final class PortOwners {
    private final Map<String, Endpoint> owners = new LinkedHashMap<>();

    /** Records that the option {@code field} uses an address, and throws if another option uses it already. */
    void claim(String field, Endpoint given) {
        Endpoint address = given.host().equals("localhost") ? new Endpoint("127.0.0.1", given.port()) : given;
        owners.forEach((owner, other) -> {
            if (address.port() == other.port() && (covers(address, other) || covers(other, address))) {
                throw XdsBootstrapFile.invalid(
                        field, address + " is already used by " + owner + ", " + other, "another port");
            }
        });
        owners.put(field, address);
    }

    private static boolean covers(Endpoint first, Endpoint second) {
        boolean sameFamily = HostAddress.canonicalIp(second.host()) != null
                && first.host().contains(":") == second.host().contains(":");
        return first.host().equals(second.host()) || (first.isWildcard() && sameFamily);
    }
}
