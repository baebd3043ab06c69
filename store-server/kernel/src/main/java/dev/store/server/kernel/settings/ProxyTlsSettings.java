package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;

/**
 * The settings of the section {@code tls} that say how proxies verify certificates.
 *
 * @param instanceCa the CAs of instances whose first port is a TLS port
 * @param hardFail whether proxies refuse the certificates of a CA that lacks a current revocation list
 */
public record ProxyTlsSettings(String instanceCa, boolean hardFail) {
    /** The value of {@code tls.instance-ca} that turns the verification off. */
    public static final String NO_CA = "none";

    /** The defaults, which trust the CAs of the proxies' own certificates if there are any. */
    static ProxyTlsSettings defaults(boolean hasProxyCertificates) {
        return new ProxyTlsSettings(hasProxyCertificates ? "store" : "system", /* hardFail= */ true);
    }

    /** Whether proxies verify the certificates of instances. */
    public boolean verifiesInstances() {
        return !instanceCa.equals(NO_CA);
    }

    /** The declarations, which follow the other settings of their section. */
    record Declared(Setting<String> instanceCa, Setting<String> revocations) {
        Declared(SettingsSection section) {
            this(
                    section.setting(
                            "instance-ca",
                            SettingType.text(
                                    "|none|system|store|/[A-Za-z0-9._/-]{1,250}\\.(pem|crt)",
                                    "system, store, none, or the absolute path of a .pem or .crt file"),
                            "",
                            "CAs with which proxies verify an instance whose first port is https or grpcs, unless a"
                                    + " traffic policy sets up TLS. system: those of the proxy's operating system."
                                    + " store: ca.pem of tls.proxy-certificates. A path names a file on the proxy's"
                                    + " machine. none: proxies accept any certificate. Default: store if"
                                    + " tls.proxy-certificates is set, otherwise system."),
                    section.setting(
                            "proxy-revocations",
                            SettingType.oneOf("soft-fail", "hard-fail"),
                            "hard-fail",
                            "What proxies do while a CA lacks a current list in tls.revocations. hard-fail: they refuse"
                                    + " all certificates of that CA. soft-fail: they accept revoked certificates of all"
                                    + " CAs."));
        }

        ProxyTlsSettings read(SettingValues values, boolean hasProxyCertificates) {
            String ca = values.get(instanceCa);
            return new ProxyTlsSettings(
                    ca.isEmpty() ? defaults(hasProxyCertificates).instanceCa() : ca,
                    values.get(revocations).equalsIgnoreCase("hard-fail"));
        }
    }
}
