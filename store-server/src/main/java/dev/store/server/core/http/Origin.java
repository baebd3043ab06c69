package dev.store.server.core.http;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.server.core.grpc.CertificateName;
import dev.store.server.core.tls.NodeTls;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Who is at the far end of a connection. Armeria, behind what encrypts, sees no certificates.
 *
 * @param address its IP address
 * @param certificateName whom its certificate vouches for; null if it has shown none
 * @param encrypted whether the connection uses TLS
 */
record Origin(String address, @Nullable String certificateName, boolean encrypted) {
    private static final AttributeKey<Origin> KNOWN = AttributeKey.valueOf("store-origin");

    /** That of a request; found out once for all of its connection. */
    static Origin of(ServiceRequestContext request) {
        Channel connection = connection(request);
        Attribute<Origin> known = connection.attr(KNOWN);
        Origin origin = known.get();
        if (origin == null) {
            String address = request.remoteAddress().getAddress().getHostAddress();
            // The zone of an address names a network card of this machine.
            int zone = address.indexOf('%');
            origin = new Origin(
                    zone < 0 ? address : address.substring(0, zone),
                    CertificateName.of(connection),
                    NodeTls.isEncrypted(connection));
            known.set(origin);
        }
        return origin;
    }

    /** What a request came by. */
    static Channel connection(ServiceRequestContext request) {
        return Objects.requireNonNull(request.log().partial().channel(), "connection");
    }
}
