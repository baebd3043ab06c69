package dev.store.server.kernel.settings;

import com.nimbusds.jwt.SignedJWT;
import dev.store.api.files.FileAccess;
import dev.store.api.text.PrintableText;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.YamlFields;
import dev.store.server.kernel.settings.parsing.YamlFields.Invalid;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Parses and validates the file that {@code access.providers} names. */
final class ProvidersFile {
    private static final long MAX_BYTES = 1 << 20;
    private static final int MAX_PROVIDERS = 32;
    private static final Pattern TRUST_DOMAIN = Pattern.compile("[a-z0-9._-]{1,255}");
    private static final Pattern ROLE = Pattern.compile("([\\w.@+-]{1,64})(?:\\$\\{([^{}]+)}([\\w.@+-]{0,64}))?");
    private static final Pattern SCOPE = Pattern.compile("[!#-\\[\\]-~]+");
    private static final List<String> JWT_KEYS = List.of(
            "issuer",
            "issuer-from",
            "audience",
            "keys",
            "ca",
            "token-file",
            "subject-claim",
            "groups-claim",
            "local-users",
            "client-id",
            "client-secret-file",
            "scopes");

    private ProvidersFile() {}

    /**
     * @throws Invalid with the first error
     */
    static List<IdentityProvider> read(Path file) {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new Invalid(Files.size(file) + " bytes", "at most " + MAX_BYTES);
            }
            return parse(Files.readString(file));
        } catch (IOException e) {
            throw new Invalid("cannot be read: " + FileAccess.readFailure(e), "a YAML file in UTF-8");
        }
    }

    static List<IdentityProvider> parse(String yaml) {
        YamlFields root = new YamlFields(compose(yaml)).only("providers");
        List<IdentityProvider> providers = new ArrayList<>();
        for (YamlFields fields : root.mappings("providers")) {
            IdentityProvider provider = provider(fields);
            fields.check(
                    providers.stream().noneMatch(other -> other.name().equals(provider.name())),
                    "name",
                    provider.name() + " is used twice",
                    "a different name for each provider");
            providers.add(provider);
        }
        root.check(providers.size() <= MAX_PROVIDERS, "providers", "has too many items", "at most " + MAX_PROVIDERS);
        return List.copyOf(providers);
    }

    private static Node compose(String yaml) {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new CoreSchema())
                .setMaxAliasesForCollections(0)
                .build();
        try {
            return new Compose(settings)
                    .composeString(yaml)
                    .orElseThrow(() -> new Invalid("is empty", "a list under providers:"));
        } catch (MarkedYamlEngineException e) {
            String line = e.getProblemMark()
                    .map(mark -> "line " + (mark.getLine() + 1) + ": ")
                    .orElse("");
            throw new Invalid(line + e.getProblem(), "YAML; quote values that contain * or ${");
        } catch (YamlEngineException | IllegalArgumentException e) {
            throw new Invalid(String.valueOf(e.getMessage()), "YAML");
        } catch (StackOverflowError e) {
            throw new Invalid("is nested too deeply", "a list under providers:");
        }
    }

    private static IdentityProvider provider(YamlFields fields) {
        List<String> known = new ArrayList<>(List.of("name", "rules", "trust-domain", "svid-ca"));
        known.addAll(JWT_KEYS);
        String name = fields.only(known.toArray(String[]::new)).text("name", "");
        fields.check(
                SettingType.NAME.allowed().test(name),
                "name",
                "is " + PrintableText.of(name),
                SettingType.NAME.range());
        String domain = fields.text("trust-domain", "");
        fields.check(
                domain.isEmpty() || TRUST_DOMAIN.matcher(domain).matches(),
                "trust-domain",
                "is " + PrintableText.of(domain),
                "a name such as example.org, without spiffe://");
        Optional<Path> svidCa = path(fields, "svid-ca");
        fields.check(svidCa.isEmpty() || !domain.isEmpty(), "svid-ca", "is set", "trust-domain together with it");
        boolean jwts = svidCa.isEmpty() || JWT_KEYS.stream().anyMatch(fields::has);
        String local = fields.text("local-users", "false");
        fields.check(local.matches("true|false"), "local-users", "is " + PrintableText.of(local), "true or false");
        boolean localUsers = Boolean.parseBoolean(local);
        fields.check(
                !localUsers || (!fields.has("rules") && svidCa.isEmpty()),
                "local-users",
                "is true",
                "neither rules nor svid-ca together with it, because stored users have their own roles");
        List<RoleRule> rules = fields.mappings("rules").stream()
                .map(rule -> rule(rule, fields.text("subject-claim", "sub"), fields.text("groups-claim", "groups")))
                .toList();
        return new IdentityProvider(
                name,
                domain,
                jwts ? Optional.of(jwt(fields, !domain.isEmpty())) : Optional.empty(),
                svidCa,
                localUsers,
                rules,
                client(fields));
    }

    private static Optional<IdentityProvider.Client> client(YamlFields fields) {
        if (!fields.has("client-id")) {
            for (String key : List.of("client-secret-file", "scopes")) {
                fields.check(!fields.has(key), key, "is set", "client-id together with it");
            }
            return Optional.empty();
        }
        fields.check(
                isUrl(fields.text("issuer", ""), "https?") && !fields.has("trust-domain"),
                "client-id",
                "is set",
                "an issuer URL for OIDC discovery together with it, and no trust-domain");
        List<String> scopes = fields.strings("scopes");
        for (String scope : scopes) {
            fields.check(
                    SCOPE.matcher(scope).matches(),
                    "scopes",
                    "contains " + PrintableText.of(scope),
                    "a list such as [openid, email, groups]");
        }
        return Optional.of(
                new IdentityProvider.Client(fields.text("client-id", ""), path(fields, "client-secret-file"), scopes));
    }

    private static IdentityProvider.Jwt jwt(YamlFields fields, boolean spiffe) {
        fields.check(
                !fields.has("issuer") || !fields.has("issuer-from"), "issuer-from", "is set", "either it or issuer");
        String issuer =
                path(fields, "issuer-from").map(ProvidersFile::issuerOf).orElseGet(() -> fields.text("issuer", ""));
        fields.check(
                spiffe || !issuer.isEmpty(), "issuer", "is missing", "the iss claim of the tokens, or trust-domain");
        // The audience of an ID token is the client that requested it.
        List<String> audiences = Stream.concat(
                        fields.strings("audience").stream(),
                        Stream.of(fields.text("client-id", "")).filter(id -> !id.isEmpty()))
                .toList();
        fields.check(!audiences.isEmpty(), "audience", "is missing", "the aud claim of tokens for this cluster");
        fields.check(
                !spiffe || !fields.has("subject-claim"),
                "subject-claim",
                "is set",
                "none, because a SPIFFE ID is in sub");
        String keys = fields.text("keys", "");
        String source = keys.isEmpty() ? issuer : keys;
        fields.check(
                isUrl(source, "https?") || (!keys.isEmpty() && !keys.contains("://")),
                "keys",
                keys.isEmpty() ? "is missing" : "is " + PrintableText.of(keys),
                "a file or an http(s) URL with a JWKS, or an issuer URL for OIDC discovery");
        for (String key : List.of("ca", "token-file")) {
            fields.check(!fields.has(key) || isUrl(source, "https"), key, "is set", "keys that are fetched over https");
        }
        return new IdentityProvider.Jwt(
                issuer,
                audiences,
                new IdentityProvider.Keys(keys, path(fields, "ca"), path(fields, "token-file")),
                fields.text("subject-claim", "sub"));
    }

    /** The token is not verified, because the file is as trusted as the settings. No message quotes it. */
    private static String issuerOf(Path token) {
        String expected = "a file with a JWT that has an iss claim";
        try (InputStream in = Files.newInputStream(token)) {
            String text = new String(in.readNBytes((int) MAX_BYTES), StandardCharsets.UTF_8);
            String issuer = SignedJWT.parse(text.strip()).getJWTClaimsSet().getIssuer();
            if (issuer == null || issuer.isEmpty()) {
                throw new Invalid("issuer-from: " + token + " names no issuer", expected);
            }
            return issuer;
        } catch (IOException e) {
            throw new Invalid("issuer-from: " + token + " cannot be read: " + FileAccess.readFailure(e), expected);
        } catch (ParseException e) {
            throw new Invalid("issuer-from: " + token + " is not a JWT", expected);
        }
    }

    private static RoleRule rule(YamlFields fields, String subjectClaim, String groupsClaim) {
        fields.only("subject", "group", "claims", "roles");
        List<RoleRule.Condition> conditions = new ArrayList<>();
        if (fields.has("subject")) {
            conditions.add(new RoleRule.Condition(subjectClaim, fields.strings("subject")));
        }
        if (fields.has("group")) {
            conditions.add(new RoleRule.Condition(groupsClaim, fields.strings("group")));
        }
        if (fields.has("claims")) {
            YamlFields claims = fields.mapping("claims");
            claims.keys().forEach(claim -> conditions.add(new RoleRule.Condition(claim, claims.strings(claim))));
        }
        fields.check(
                !conditions.isEmpty(),
                "subject",
                "is missing",
                "subject, group or claims; subject: \"*\" matches every caller");
        fields.check(fields.has("roles"), "roles", "is missing", "the roles that this rule gives");
        return new RoleRule(
                List.copyOf(conditions),
                fields.strings("roles").stream().map(role -> role(fields, role)).toList());
    }

    private static RoleRule.Role role(YamlFields fields, String text) {
        Matcher parts = ROLE.matcher(text);
        fields.check(
                parts.matches(),
                "roles",
                "contains " + PrintableText.of(text),
                "a role name, or a fixed prefix and one claim, such as team-${groups}");
        return parts.group(2) == null
                ? new RoleRule.Role(text, "", "")
                : new RoleRule.Role(parts.group(1), parts.group(2), parts.group(3));
    }

    private static Optional<Path> path(YamlFields fields, String key) {
        try {
            return fields.has(key) ? Optional.of(Path.of(fields.text(key, ""))) : Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new Invalid(key + ": " + e.getMessage(), "a file");
        }
    }

    private static boolean isUrl(String text, String scheme) {
        try {
            URI uri = new URI(text);
            return uri.getScheme() != null && uri.getScheme().matches(scheme) && uri.getRawAuthority() != null;
        } catch (URISyntaxException | NumberFormatException e) {
            return false;
        }
    }
}
