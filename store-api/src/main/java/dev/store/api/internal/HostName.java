package dev.store.api.internal;

import dev.store.api.Internal;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The name of this machine. */
@Internal
public final class HostName {
    private static final Path KERNEL_FILE = Path.of("/proc/sys/kernel/hostname");

    private HostName() {}

    /** Returns $HOSTNAME, which shells do not export by default, or else the system's host name. */
    public static String of(Map<String, String> environment) throws IOException {
        String exported = environment.getOrDefault("HOSTNAME", "");
        if (!exported.isEmpty()) {
            return exported;
        }
        return Files.isReadable(KERNEL_FILE)
                ? Files.readString(KERNEL_FILE).strip()
                : InetAddress.getLocalHost().getHostName();
    }
}
