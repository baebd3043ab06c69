package dev.store.server.kernel.auth;

import dev.store.api.text.PrintableText;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.kernel.tls.PeerCertificate;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/** Reads the names in the client certificate of a connection, once for all its calls. */
public final class ClientCertificateFilter extends ServerTransportFilter {
    /** The encoded {@link ClientCertificate} of a connection, if the client presented one. */
    public static final Attributes.Key<String> KEY = Attributes.Key.create("store-certificate");

    /** Carries the same value on an in-process call of a protocol adapter. Ignored on calls from the network. */
    public static final Metadata.Key<String> HEADER =
            Metadata.Key.of("store-certificate-bin", new Metadata.BinaryMarshaller<String>() {
                @Override
                public byte[] toBytes(String name) {
                    return name.getBytes(StandardCharsets.UTF_8);
                }

                @Override
                public String parseBytes(byte[] name) {
                    return new String(name, StandardCharsets.UTF_8);
                }
            });

    private static final int MAIL = 1;
    private static final int DNS = 2;
    private static final int URI = 6;
    private static final int MAX_CHARACTERS = 512;
    private static final int MAX_NAME_CHARACTERS = 256;
    private static final int MAX_NAMES = 16;

    private final Function<Attributes, @Nullable Channel> connections;

    /** @param connections finds a connection by its transport's attributes */
    public ClientCertificateFilter(Function<Attributes, @Nullable Channel> connections) {
        this.connections = connections;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        Channel connection = connections.apply(transport);
        if (connection == null || !NodeTls.isEncrypted(connection)) {
            return transport;
        }
        Attributes.Builder encrypted = transport.toBuilder().set(TlsIndicator.KEY, true);
        String name = of(connection);
        return name == null ? encrypted.build() : encrypted.set(KEY, name).build();
    }

    /** The encoded {@link ClientCertificate} of a connection; null if the client presented none. */
    public static @Nullable String of(Channel connection) {
        PeerCertificate peer = NodeTls.clientCertificate(connection);
        if (peer == null) {
            return null;
        }
        X509Certificate leaf = peer.certificate();
        List<String> names = userNames(leaf);
        String spiffeId = spiffeId(leaf);
        String shown = spiffeId.isEmpty() && !names.isEmpty() ? names.get(0) : spiffeId;
        return new ClientCertificate(
                        shown.isEmpty() ? "without a usable name" : PrintableText.of(shown),
                        peer.ofCluster() ? names : List.of(),
                        spiffeId,
                        peer.providers(),
                        leaf.getNotAfter().toInstant().toEpochMilli())
                .encode();
    }

    /**
     * The users that a certificate may stand for: its common name, or without one its first e-mail address or DNS name, and then all
     * its e-mail addresses and URIs. Further DNS names do not count, because they say which servers the certificate may be used for.
     */
    static List<String> userNames(X509Certificate certificate) {
        String common = commonName(certificate);
        Stream<String> first = common == null
                ? alternativeNames(certificate, MAIL, DNS).stream().limit(1)
                : Stream.of(common);
        return Stream.concat(first, alternativeNames(certificate, MAIL, URI).stream())
                .filter(name -> isUsable(name, MAX_NAME_CHARACTERS))
                .distinct()
                .limit(MAX_NAMES)
                .toList();
    }

    /** The SPIFFE ID of an X.509 SVID, which is no CA and has exactly one URI; otherwise empty. */
    static String spiffeId(X509Certificate certificate) {
        List<String> uris = alternativeNames(certificate, URI);
        boolean svid = uris.size() == 1
                && uris.get(0).startsWith("spiffe://")
                && isUsable(uris.get(0), MAX_CHARACTERS)
                && certificate.getBasicConstraints() < 0;
        return svid ? uris.get(0) : "";
    }

    private static boolean isUsable(String name, int maxCharacters) {
        return !name.isBlank() && name.length() <= maxCharacters && name.chars().noneMatch(Character::isISOControl);
    }

    private static @Nullable String commonName(X509Certificate certificate) {
        try {
            List<Rdn> parts = new LdapName(certificate.getSubjectX500Principal().getName()).getRdns();
            // The most specific RDN is the last one.
            for (int i = parts.size() - 1; i >= 0; i--) {
                if (parts.get(i).getType().equalsIgnoreCase("CN")
                        && parts.get(i).getValue() instanceof String name) {
                    return name;
                }
            }
            return null;
        } catch (InvalidNameException e) {
            return null;
        }
    }

    private static List<String> alternativeNames(X509Certificate certificate, Integer... types) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> List.of(types).contains((Integer) name.get(0)))
                            .map(name -> (String) name.get(1))
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }
}
