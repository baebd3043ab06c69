package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import java.util.Optional;

/** The settings of a port other than the client port and the Raft port. The node checks all such ports alike before it starts. */
public interface OptionalPort {
    /** The setting that names the address. */
    Setting<?> listenSetting();

    /** The address; empty for no port. */
    Optional<Endpoint> listen();

    /** Whether the address was set explicitly, in which case the node does not start without the port. */
    boolean chosen();

    /** Whether the port also serves UDP, and so has no TLS. */
    default boolean hasUdp() {
        return false;
    }
}
