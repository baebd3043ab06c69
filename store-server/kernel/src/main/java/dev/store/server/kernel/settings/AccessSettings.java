package dev.store.server.kernel.settings;

import dev.store.api.files.FileAccess;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import dev.store.server.kernel.settings.parsing.YamlFields;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The external identity providers that authenticate callers, and the first administrator.
 *
 * @param jwtIssuer a single issuer whose JWTs name stored users; empty for none
 * @param jwtAudience the audience that its JWTs must have
 * @param jwtKeys file or URL of its public keys
 * @param jwtUser the claim that names the user
 * @param providers those of the file {@code access.providers}
 * @param rootPassword the content of {@code access.root-password-file}
 */
public record AccessSettings(
        String jwtIssuer,
        String jwtAudience,
        String jwtKeys,
        String jwtUser,
        List<IdentityProvider> providers,
        Optional<RootPassword> rootPassword) {
    static final SettingsSection SECTION = new SettingsSection("access", AccessSettings::new);
    private static final SettingType<String> TEXT =
            SettingType.text("\\P{Cntrl}{0,1000}", "at most 1000 characters on one line");
    private static final Setting<Optional<Path>> PROVIDERS = SECTION.setting(
            "providers",
            SettingType.optional(SettingType.FILE),
            "",
            "YAML file with identity providers (OIDC, Kubernetes, SPIFFE) and the rules that map their"
                    + " callers to roles. It is read at startup. Default: none.");
    private static final Setting<Optional<Path>> ROOT_PASSWORD_FILE = SECTION.setting(
            "root-password-file",
            SettingType.optional(SettingType.FILE),
            "",
            "File with the first password of the administrator root. If the access control mode has never been set, the"
                    + " node creates that user and enforces access control from its first request on. Use it on all"
                    + " members. Requires tls.mode: require. Default: none.");
    private static final Setting<String> JWT_ISSUER = SECTION.setting(
            "jwt-issuer",
            TEXT,
            "",
            "The iss claim of an issuer whose JWTs authenticate stored users. Empty: none. For several issuers, a private"
                    + " CA or role mapping, use access.providers.");
    private static final Setting<String> JWT_AUDIENCE = SECTION.setting(
            "jwt-audience",
            TEXT,
            "",
            "The value that the aud claim of these JWTs must contain. Required with access.jwt-issuer.");
    private static final Setting<String> JWT_KEYS = SECTION.setting(
            "jwt-keys",
            TEXT,
            "",
            "File or http(s):// URL with the issuer's public keys, as a JWKS. It is reloaded every five minutes. Required"
                    + " with access.jwt-issuer.");
    private static final Setting<String> JWT_USER = SECTION.setting(
            "jwt-user",
            SettingType.text("[^\\p{Cntrl}\\s]{1,200}", "the name of a claim"),
            "sub",
            "The claim that names the user, who must exist. Dots separate the levels of a nested claim.");

    AccessSettings(SettingValues values) {
        this(
                values.get(JWT_ISSUER),
                values.get(JWT_AUDIENCE),
                values.get(JWT_KEYS),
                values.get(JWT_USER),
                providers(values),
                values.get(ROOT_PASSWORD_FILE).flatMap(file -> rootPassword(values, file)));
        Stream.of(JWT_AUDIENCE, JWT_KEYS)
                .forEach(setting -> values.check(
                        jwtIssuer.isEmpty() || !values.text(setting).isEmpty(),
                        setting,
                        "nothing",
                        "a value together with access.jwt-issuer"));
        values.check(
                svidAuthorities().isEmpty() || TlsSettings.asksForClientCertificates(values),
                PROVIDERS,
                "has svid-ca",
                "tls.mode other than off, and tls.client-certificates other than none");
    }

    private static Optional<RootPassword> rootPassword(SettingValues values, Path file) {
        // Without member certificates, a node that has no state cannot tell members from other callers.
        values.check(TlsSettings.isRequired(values), ROOT_PASSWORD_FILE, file, "tls.mode: require together with it");
        try {
            RootPassword password = RootPassword.read(file);
            values.check(
                    password.isValid(), ROOT_PASSWORD_FILE, file + " has no usable password", RootPassword.EXPECTED);
            return Optional.of(password);
        } catch (IOException e) {
            values.check(
                    false,
                    ROOT_PASSWORD_FILE,
                    file + " cannot be read: " + FileAccess.readFailure(e),
                    RootPassword.EXPECTED);
            return Optional.empty();
        }
    }

    private static List<IdentityProvider> providers(SettingValues values) {
        Optional<Path> file = values.get(PROVIDERS);
        try {
            return file.map(ProvidersFile::read).orElse(List.of());
        } catch (YamlFields.Invalid e) {
            values.check(false, PROVIDERS, file.orElseThrow() + ": " + e.getMessage(), e.expected());
            return List.of();
        }
    }

    /** The providers of the file, followed by the one that the {@code access.jwt-*} settings describe. */
    public List<IdentityProvider> allProviders() {
        List<IdentityProvider> all = new ArrayList<>(providers);
        if (!jwtIssuer.isEmpty()) {
            IdentityProvider.Jwt jwt = new IdentityProvider.Jwt(
                    jwtIssuer, List.of(jwtAudience), IdentityProvider.Keys.at(jwtKeys), jwtUser);
            all.add(new IdentityProvider(
                    JWT_ISSUER.name(), "", Optional.of(jwt), Optional.empty(), true, List.of(), Optional.empty()));
        }
        return all;
    }

    /** The CA files for X.509 SVIDs, by provider name. */
    public Map<String, Path> svidAuthorities() {
        Map<String, Path> files = new TreeMap<>();
        providers.forEach(provider -> provider.svidCa().ifPresent(file -> files.put(provider.name(), file)));
        return files;
    }
}
