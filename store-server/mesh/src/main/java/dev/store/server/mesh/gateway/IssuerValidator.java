package dev.store.server.mesh.gateway;

import dev.store.api.Limits;
import dev.store.api.text.PrintableText;
import dev.store.api.tls.PemFile;
import dev.store.api.v1.GatewayIssuer;
import dev.store.api.v1.GatewaySpec;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.mesh.policy.PolicyDocument;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Validates the JWT issuers of a gateway. */
final class IssuerValidator {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,63}");

    /** Each dash doubles the spellings that a proxy must remove from requests. */
    private static final Pattern CLAIM_HEADER = Pattern.compile("(?=.{1,128}$)[A-Za-z0-9]+(-[A-Za-z0-9]+){0,4}");

    /** Headers that HTTP or the gateway itself depends on, and that therefore cannot be replaced with a claim. */
    private static final Pattern RESERVED = Pattern.compile(
            "host|authorization|connection|upgrade|te|transfer-encoding|content-.*|origin|access-control-.*"
                    + "|x-forwarded-(for|proto|client-cert)|x-request-id|x-envoy-.*",
            Pattern.CASE_INSENSITIVE);

    private final PolicyDocument document;
    private final Set<String> names = new HashSet<>();

    IssuerValidator(PolicyDocument document) {
        this.document = document;
    }

    void run(GatewaySpec spec) {
        if (!document.between("issuers", spec.getIssuersCount(), 0, Limits.GATEWAY_ISSUERS)) {
            return;
        }
        for (GatewayIssuer issuer : spec.getIssuersList()) {
            String name = issuer.getName();
            if (!NAME.matcher(name).matches() || name.equals(EffectiveRoute.NO_TOKEN) || !names.add(name)) {
                document.problem(
                        "issuers",
                        PrintableText.of(name) + " (expected: a unique name of 1 to 63 characters of A-Z a-z 0-9 . _ -,"
                                + " other than " + EffectiveRoute.NO_TOKEN + ")");
            } else {
                issuer("issuers." + name, issuer);
            }
        }
    }

    private void issuer(String position, GatewayIssuer issuer) {
        if (issuer.getIssuer().isEmpty()) {
            document.problem(position + ".issuer", "is missing (expected: the iss claim of the tokens)");
        }
        if (issuer.getAudiencesCount() == 0 || issuer.getAudiencesList().contains("")) {
            document.problem(position + ".audiences", "is missing or empty (expected: the aud claim of the tokens)");
        }
        document.between(position + ".audiences", issuer.getAudiencesCount(), 0, Limits.GATEWAY_LIST_ITEMS);
        if (issuer.getJwks().isEmpty() == issuer.getJwksUrl().isEmpty()) {
            document.problem(position, "needs one source of keys (expected: either jwks or jwksUrl)");
        } else if (issuer.getJwks().isEmpty()) {
            url(position + ".jwksUrl", issuer.getJwksUrl());
        } else {
            try {
                var _ = KeySets.canonical(issuer.getJwks());
            } catch (IllegalArgumentException e) {
                document.problem(position + ".jwks", String.valueOf(e.getMessage()));
            }
        }
        if (issuer.hasJwksCacheDurationMs()) {
            cacheDuration(position + ".jwksCacheDuration", issuer);
        }
        if (!issuer.getJwksCa().isEmpty()) {
            authorities(position + ".jwksCa", issuer);
        }
        document.between(position + ".claimHeaders", issuer.getClaimHeadersCount(), 0, Limits.GATEWAY_LIST_ITEMS);
        Set<String> headers = new HashSet<>();
        issuer.getClaimHeadersMap().forEach((claim, header) -> {
            if (claim.isEmpty()
                    || !CLAIM_HEADER.matcher(header).matches()
                    || RESERVED.matcher(header).matches()
                    || !headers.add(header.toLowerCase(Locale.ROOT))) {
                document.problem(
                        position + ".claimHeaders",
                        PrintableText.of(claim) + ": " + PrintableText.of(header)
                                + " (expected: a claim and a header of its own with at most 4 dashes, such as sub: x-user)");
            }
        });
    }

    private void cacheDuration(String position, GatewayIssuer issuer) {
        long millis = issuer.getJwksCacheDurationMs();
        if (issuer.getJwksUrl().isEmpty()) {
            document.problem(position, "has no effect (expected: a jwksUrl)");
        } else if (millis < TimeUnit.SECONDS.toMillis(1) || millis > TimeUnit.DAYS.toMillis(1)) {
            document.problem(position, millis + "ms (expected: 1s to 24h)");
        }
    }

    private void url(String position, String text) {
        try {
            URI url = new URI(text);
            if (("https".equals(url.getScheme()) || "http".equals(url.getScheme()))
                    && text.chars().allMatch(c -> c < 0x80)
                    && url.getHost() != null
                    && HostAddress.isUsable(KeySets.host(url))
                    && url.getUserInfo() == null
                    && url.getFragment() == null
                    && url.getPort() != 0
                    && url.getPort() <= 65_535) {
                return;
            }
        } catch (URISyntaxException | NumberFormatException e) {
            // Reported below, like any other unusable URL.
        }
        document.problem(
                position,
                PrintableText.of(text)
                        + " (expected: a URL without credentials, such as https://login.example.com/jwks.json)");
    }

    private void authorities(String position, GatewayIssuer issuer) {
        if (!issuer.getJwksUrl().startsWith("https:")) {
            document.problem(position, "has no effect (expected: a jwksUrl with https)");
        } else if (issuer.getJwksCa().contains("PRIVATE KEY")) {
            document.problem(position, "contains a private key (expected: only certificates)");
        } else {
            try {
                var _ = PemFile.parse(
                                issuer.getJwksCaBytes().toByteArray(),
                                (problem, expected) ->
                                        new IllegalArgumentException(problem + " (expected: " + expected + ")"))
                        .certificates();
            } catch (IllegalArgumentException e) {
                document.problem(position, String.valueOf(e.getMessage()));
            }
        }
    }
}
