package dev.store.server.kernel.http;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.server.kernel.auth.ClientCertificateFilter;
import dev.store.server.kernel.tls.NodeTls;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The client of an HTTP connection. Armeria runs behind the TLS handler, and does not see certificates itself.
 *
 * @param address the client's IP address
 * @param certificateName its encoded client certificate; null if it presented none
 * @param encrypted whether the connection uses TLS
 */
record HttpClientInfo(String address, @Nullable String certificateName, boolean encrypted) {
    private static final AttributeKey<HttpClientInfo> KNOWN = AttributeKey.valueOf("store-origin");

    /** Returns the client of a request. The result is cached per connection. */
    static HttpClientInfo of(ServiceRequestContext request) {
        Channel connection = connection(request);
        Attribute<HttpClientInfo> known = connection.attr(KNOWN);
        HttpClientInfo origin = known.get();
        if (origin == null) {
            String address = request.remoteAddress().getAddress().getHostAddress();
            // The zone of an IPv6 address only names a network interface of this machine.
            int zone = address.indexOf('%');
            origin = new HttpClientInfo(
                    zone < 0 ? address : address.substring(0, zone),
                    ClientCertificateFilter.of(connection),
                    NodeTls.isEncrypted(connection));
            known.set(origin);
        }
        return origin;
    }

    /** The connection on which a request arrived. */
    static Channel connection(ServiceRequestContext request) {
        return Objects.requireNonNull(request.log().partial().channel(), "connection");
    }
}
