package dev.store.server.settings;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * Encryption on all ports.
 *
 * @param mode how far it goes; the first three files are there unless it is off
 * @param certificate PEM file with this node's certificate, and those between it and its CA
 * @param key PEM file with its private key
 * @param authorities PEM file with the CAs whose certificates are believed
 * @param revocations file with lists of revoked certificates
 * @param clientCertificates whether clients show theirs
 * @param proxyCertificates folder with those that proxies are handed
 * @param memberName DNS name in the certificate of a member, with {@code {name}} for its own name
 */
public record TlsSettings(
        TlsMode mode,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<Path> authorities,
        Optional<Path> revocations,
        ClientCertificates clientCertificates,
        Optional<Path> proxyCertificates,
        String memberName) {

    static final Section SECTION = new Section("tls");
    private static final Setting<String> MODE = SECTION.setting(
            "mode",
            Kind.oneOf("off", "accept", "prefer", "require"),
            "off",
            "Encryption on all ports. accept: TLS is served beside plain text; prefer: members also dial each other with"
                    + " TLS; require: plain text is refused. A running cluster goes through them in this order.");
    private static final Setting<Optional<Path>> CERTIFICATE = SECTION.setting(
            "certificate",
            Kind.optional(Kind.FILE),
            "",
            "PEM file with the certificate of this node, followed by those between it and its CA. This file and the next"
                    + " three are looked at every two seconds, and taken over while the node runs.");
    private static final Setting<Optional<Path>> KEY = SECTION.setting(
            "key",
            Kind.optional(Kind.FILE),
            "",
            "PEM file with the private key of that certificate, without a password.");
    private static final Setting<Optional<Path>> AUTHORITIES = SECTION.setting(
            "authorities",
            Kind.optional(Kind.FILE),
            "",
            "PEM file with the CAs that vouch for members and clients; several while one replaces another.");
    private static final Setting<Optional<Path>> REVOCATIONS = SECTION.setting(
            "revocations",
            Kind.optional(Kind.FILE),
            "",
            "PEM or DER file with certificate revocation lists (CRLs) of these CAs. Default: none.");
    private static final Setting<String> CLIENT_CERTIFICATES = SECTION.setting(
            "client-certificates",
            Kind.oneOf("none", "optional", "require"),
            "optional",
            "Whether clients that speak TLS show a certificate. Who shows one is known by its name.");
    private static final Setting<Optional<Path>> PROXY_CERTIFICATES = SECTION.setting(
            "proxy-certificates",
            Kind.optional(Kind.FILE),
            "",
            "Folder with certificates that Envoy is handed: USER.pem and USER-key.pem for the user that it proves to be, and"
                    + " ca.pem. Looked at every two seconds. Needs tls.mode: require. Default: none.");
    private static final Setting<String> MEMBER_NAME = SECTION.setting(
            "member-name",
            Kind.text(
                    "(?=.{1,253})[a-zA-Z0-9.-]*(\\{name\\})?[a-zA-Z0-9.-]*",
                    "a DNS name, in which {name} may stand for that of the member"),
            "{name}.member.store",
            "DNS name that makes a certificate one of a member; {name} stands for its node.name. In YAML it needs quotes.");

    TlsSettings(Values values) {
        this(
                TlsMode.valueOf(values.get(MODE).toUpperCase(Locale.ROOT)),
                values.get(CERTIFICATE),
                values.get(KEY),
                values.get(AUTHORITIES),
                values.get(REVOCATIONS),
                ClientCertificates.valueOf(values.get(CLIENT_CERTIFICATES).toUpperCase(Locale.ROOT)),
                values.get(PROXY_CERTIFICATES),
                values.get(MEMBER_NAME));
        // Keys go over the client port, and there must be no other way to ask for them.
        values.check(
                proxyCertificates.isEmpty() || mode == TlsMode.REQUIRE,
                PROXY_CERTIFICATES,
                proxyCertificates.map(Path::toString).orElse(""),
                "tls.mode: require beside it");
        if (mode == TlsMode.OFF) {
            // Else somebody might think that his certificate is in use.
            values.check(
                    certificate.isEmpty() || values.isSet(MODE),
                    MODE,
                    "not set",
                    "accept, prefer or require, as tls.certificate is set; off if that is meant");
        } else {
            checkFile(values, CERTIFICATE);
            checkFile(values, KEY);
            checkFile(values, AUTHORITIES);
        }
    }

    /** Whether a client can authenticate with a certificate. */
    static boolean asksForClientCertificates(Values values) {
        return !values.text(MODE).equalsIgnoreCase("off")
                && !values.text(CLIENT_CERTIFICATES).equalsIgnoreCase("none");
    }

    private void checkFile(Values values, Setting<Optional<Path>> setting) {
        values.check(
                values.get(setting).isPresent(),
                setting,
                "not set",
                "a PEM file, as tls.mode is " + mode.name().toLowerCase(Locale.ROOT));
    }
}
