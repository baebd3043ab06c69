package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * TLS settings for the client, Raft and HTTP ports.
 *
 * @param mode the TLS mode; unless it is off, the certificate, key and CA files are present
 * @param certificate PEM file with this node's certificate, followed by any intermediate certificates
 * @param key PEM file with its private key
 * @param authorities PEM file with the trusted CAs
 * @param revocations file with certificate revocation lists
 * @param clientCertificates whether clients present certificates
 * @param proxyCertificates directory with the certificates that are distributed to proxies
 * @param memberName the DNS name in a member certificate, with {@code {name}} for the member's name
 * @param provider the TLS implementation that serves clients
 * @param proxies how proxies verify certificates
 */
public record TlsSettings(
        TlsMode mode,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<Path> authorities,
        Optional<Path> revocations,
        ClientCertificates clientCertificates,
        Optional<Path> proxyCertificates,
        String memberName,
        TlsProvider provider,
        ProxyTlsSettings proxies) {

    static final SettingsSection SECTION = new SettingsSection("tls", TlsSettings::new);
    private static final Setting<String> MODE = SECTION.setting(
            "mode",
            SettingType.oneOf("off", "accept", "prefer", "require"),
            "off",
            "TLS on the client, Raft and HTTP ports; DNS is never encrypted. accept: both TLS and plain"
                    + " text are accepted. prefer: members also connect to each other with TLS. require: plain"
                    + " text is rejected. Take a running cluster through the modes in this order.");
    private static final Setting<Optional<Path>> CERTIFICATE = SECTION.setting(
            "certificate",
            SettingType.optional(SettingType.FILE),
            "",
            "PEM file with this node's certificate, followed by any intermediate certificates. This file"
                    + " and those of tls.key, tls.authorities and tls.revocations are checked every two seconds,"
                    + " and reloaded without a restart.");
    private static final Setting<Optional<Path>> KEY = SECTION.setting(
            "key",
            SettingType.optional(SettingType.FILE),
            "",
            "PEM file with the private key of that certificate. The key must not be encrypted.");
    private static final Setting<Optional<Path>> AUTHORITIES = SECTION.setting(
            "authorities",
            SettingType.optional(SettingType.FILE),
            "",
            "PEM file with the CAs that sign member and client certificates. It holds several during a"
                    + " CA rotation.");
    private static final Setting<Optional<Path>> REVOCATIONS = SECTION.setting(
            "revocations",
            SettingType.optional(SettingType.FILE),
            "",
            "PEM or DER file with certificate revocation lists (CRLs) of these CAs. Default: none.");
    private static final Setting<String> CLIENT_CERTIFICATES = SECTION.setting(
            "client-certificates",
            SettingType.oneOf("none", "optional", "require"),
            "optional",
            "Whether TLS clients present a certificate (mutual TLS). A client that presents one is"
                    + " authenticated by the name in it.");
    private static final Setting<Optional<Path>> PROXY_CERTIFICATES = SECTION.setting(
            "proxy-certificates",
            SettingType.optional(SettingType.FILE),
            "",
            "Directory with certificates to distribute to Envoy: ca.pem, and USER.pem and USER-key.pem"
                    + " for the user that a proxy authenticates as. It is checked every two seconds. Requires"
                    + " tls.mode: require. Default: none.");
    private static final Setting<String> MEMBER_NAME = SECTION.setting(
            "member-name",
            SettingType.text(
                    "(?=.{1,253})[a-zA-Z0-9.-]*(\\{name\\})?[a-zA-Z0-9.-]*",
                    "a DNS name, in which {name} may stand for the member's name"),
            "{name}.member.store",
            "DNS name that marks a certificate as a member certificate. {name} stands for the member's"
                    + " node.name. Quote the value in YAML.");
    private static final Setting<String> PROVIDER = SECTION.setting(
            "provider",
            SettingType.oneOf("jdk", "boringssl"),
            "jdk",
            "TLS implementation that serves clients. boringssl needs much less CPU time for a new connection, but"
                    + " accepts only client certificates with an RSA, P-256 or P-384 key.");
    private static final ProxyTlsSettings.Declared PROXIES = new ProxyTlsSettings.Declared(SECTION);

    TlsSettings(SettingValues values) {
        this(
                TlsMode.valueOf(values.get(MODE).toUpperCase(Locale.ROOT)),
                values.get(CERTIFICATE),
                values.get(KEY),
                values.get(AUTHORITIES),
                values.get(REVOCATIONS),
                ClientCertificates.valueOf(values.get(CLIENT_CERTIFICATES).toUpperCase(Locale.ROOT)),
                values.get(PROXY_CERTIFICATES),
                values.get(MEMBER_NAME),
                TlsProvider.valueOf(values.get(PROVIDER).toUpperCase(Locale.ROOT)),
                PROXIES.read(values, values.get(PROXY_CERTIFICATES).isPresent()));
        // Private keys are sent over the client port, so that port must not accept plain text.
        values.check(
                proxyCertificates.isEmpty() || mode == TlsMode.REQUIRE,
                PROXY_CERTIFICATES,
                proxyCertificates.map(Path::toString).orElse(""),
                "tls.mode: require together with it");
        values.check(
                proxyCertificates.isPresent() || !proxies.instanceCa().equals("store"),
                PROXIES.instanceCa(),
                "store",
                "tls.proxy-certificates together with it");
        if (mode == TlsMode.OFF) {
            // Otherwise an operator might believe that the certificate is in use.
            values.check(
                    certificate.isEmpty() || values.isSet(MODE),
                    MODE,
                    "not set",
                    "accept, prefer or require, because tls.certificate is set; or an explicit off");
        } else {
            checkFile(values, CERTIFICATE);
            checkFile(values, KEY);
            checkFile(values, AUTHORITIES);
        }
    }

    /** Whether a client can authenticate with a certificate. */
    static boolean asksForClientCertificates(SettingValues values) {
        return !values.text(MODE).equalsIgnoreCase("off")
                && !values.text(CLIENT_CERTIFICATES).equalsIgnoreCase("none");
    }

    static boolean isRequired(SettingValues values) {
        return values.text(MODE).equalsIgnoreCase("require");
    }

    private void checkFile(SettingValues values, Setting<Optional<Path>> setting) {
        values.check(
                values.get(setting).isPresent(),
                setting,
                "not set",
                "a PEM file, because tls.mode is " + mode.name().toLowerCase(Locale.ROOT));
    }
}
