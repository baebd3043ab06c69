package dev.store.server.kernel.auth;

import java.util.List;

/**
 * The identity information in a verified client certificate. No field contains a control character.
 *
 * @param description names the certificate in error messages
 * @param userNames the users that it may stand for, in order of precedence; empty unless a CA of
 *     {@code tls.authorities} signed it
 * @param spiffeId its SPIFFE ID; empty if it is not an X.509 SVID
 * @param providers the identity providers whose CAs signed it
 * @param expiresAtMs when it expires, in ms since 1970
 */
public record ClientCertificate(
        String description, List<String> userNames, String spiffeId, List<String> providers, long expiresAtMs) {

    /** Encodes it as a string, for a connection attribute or the header of an in-process call. */
    String encode() {
        return String.join(
                "\n",
                description,
                String.join("\t", userNames),
                spiffeId,
                String.join("\t", providers),
                String.valueOf(expiresAtMs));
    }

    /** The reverse of {@link #encode}. */
    public static ClientCertificate decode(String encoded) {
        String[] fields = encoded.split("\n", -1);
        return new ClientCertificate(fields[0], list(fields[1]), fields[2], list(fields[3]), Long.parseLong(fields[4]));
    }

    private static List<String> list(String field) {
        return field.isEmpty() ? List.of() : List.of(field.split("\t"));
    }
}
