package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficTargetTls;
import dev.store.server.discovery.directory.HostAddress;
import java.util.regex.Pattern;

/** The values and defaults of a target's {@code tls}, with which a proxy calls instances over ordinary TLS. */
public final class TargetTls {
    /** Stands for the CAs of the proxy's operating system. */
    public static final String SYSTEM = "system";

    /** Stands for the CAs that members send to proxies. */
    public static final String STORE = "store";

    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._-]{1,253}");
    private static final Pattern FILE = Pattern.compile("/[A-Za-z0-9._/-]{1,250}\\.(pem|crt)");

    private TargetTls() {}

    static TrafficTargetTls withDefaults(TrafficTargetTls tls, String service) {
        return TrafficTargetTls.newBuilder()
                .setServerName(tls.getServerName().isEmpty() ? service : tls.getServerName())
                .setCa(tls.getCa().isEmpty() ? SYSTEM : tls.getCa())
                .build();
    }

    static boolean isServerName(String name) {
        return HOST.matcher(name).matches() || HostAddress.canonicalIp(name) != null;
    }

    static boolean isCa(String ca) {
        return ca.equals(SYSTEM) || ca.equals(STORE) || FILE.matcher(ca).matches();
    }
}
