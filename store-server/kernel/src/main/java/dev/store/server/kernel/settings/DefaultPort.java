package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.SettingValues;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the default address of an {@link OptionalPort}: on loopback, at a fixed offset from the client port, unless a
 * member of the cluster needs that port.
 */
public final class DefaultPort {
    private DefaultPort() {}

    /**
     * Returns the default address, or empty if there is none.
     *
     * @param offset the offset from the client port; each node of a local cluster has ten ports
     */
    public static Optional<Endpoint> above(SettingValues values, int offset) {
        int clients = values.get(ClientSettings.LISTEN).port();
        int port = clients + offset;
        // Leave the ports free that other members on this machine may open later.
        IntStream taken = Stream.concat(
                        Stream.of(values.get(RaftSettings.LISTEN)),
                        values.get(ClusterSettings.MEMBERS).stream()
                                .flatMap(member -> Stream.of(member.raft(), member.client())))
                .mapToInt(Endpoint::port);
        return clients == 0 || port > Endpoint.MAX_PORT || taken.anyMatch(other -> other == port)
                ? Optional.empty()
                : Optional.of(new Endpoint("127.0.0.1", port));
    }
}
