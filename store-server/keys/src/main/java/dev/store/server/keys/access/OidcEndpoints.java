package dev.store.server.keys.access;

import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.files.FileAccess;
import dev.store.api.text.PrintableText;
import dev.store.api.tls.TlsFiles;
import dev.store.server.kernel.settings.IdentityProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Sends the HTTP requests of an {@link OidcClient} to its provider, and turns failures into errors that say what to do. The
 * requests go only to the issuer and to the URLs of its discovery document, and follow no redirects.
 */
final class OidcEndpoints {
    private final String name;
    private final IdentityProvider.Jwt jwt;
    private final IdentityProvider.Client client;
    private final ClientID clientId;
    private final KeyFetcher fetcher;

    OidcEndpoints(IdentityProvider provider) {
        this.name = provider.name();
        this.jwt = provider.jwt().orElseThrow();
        this.client = provider.client().orElseThrow();
        this.clientId = new ClientID(client.id());
        this.fetcher = new KeyFetcher(jwt);
    }

    /** The document is not cached, so that a user is never sent to a provider that is down. */
    OIDCProviderMetadata discover() {
        try {
            Map<String, Object> document = fetcher.discover();
            fetcher.endpoint(document, "authorization_endpoint");
            fetcher.endpoint(document, "token_endpoint");
            if (document.get("revocation_endpoint") != null) {
                fetcher.endpoint(document, "revocation_endpoint");
            }
            return OIDCProviderMetadata.parse(JSONObjectUtils.toJSONString(document));
        } catch (IOException | ParseException | java.text.ParseException | RuntimeException e) {
            throw unavailable(fetcher.discoveryUrl() + ": " + describe(e));
        }
    }

    OIDCTokens requestTokens(OIDCProviderMetadata provider, AuthorizationGrant grant) {
        URI endpoint = provider.getTokenEndpointURI();
        TokenRequest.Builder request = client.secretFile().isPresent()
                ? new TokenRequest.Builder(endpoint, authentication(provider), grant)
                : new TokenRequest.Builder(endpoint, clientId, grant);
        HTTPResponse response = send(request.build().toHTTPRequest());
        try {
            return OIDCTokenResponse.parse(response).getOIDCTokens();
        } catch (ParseException | RuntimeException e) {
            // The parser's message may quote a token.
            throw unavailable(endpoint + ": the response has no usable tokens");
        }
    }

    /** RFC 7009. */
    void revoke(OIDCProviderMetadata provider, RefreshToken token) {
        URI endpoint = provider.getRevocationEndpointURI();
        if (endpoint != null) {
            TokenRevocationRequest request = client.secretFile().isPresent()
                    ? new TokenRevocationRequest(endpoint, authentication(provider), token)
                    : new TokenRevocationRequest(endpoint, clientId, token);
            send(request.toHTTPRequest());
        }
    }

    /** The file is read for every request, so the secret can be rotated without a restart. */
    private ClientAuthentication authentication(OIDCProviderMetadata provider) {
        Path file = client.secretFile().orElseThrow();
        String secret;
        try {
            secret = KeyFetcher.read(file).strip();
        } catch (IOException e) {
            throw unavailable("its client-secret-file cannot be read: " + FileAccess.readFailure(e));
        }
        if (secret.isEmpty()) {
            throw unavailable("its client-secret-file is empty");
        }
        List<ClientAuthenticationMethod> methods = provider.getTokenEndpointAuthMethods();
        return methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
                ? new ClientSecretBasic(clientId, new Secret(secret))
                : new ClientSecretPost(clientId, new Secret(secret));
    }

    /** Returns a successful response. */
    private HTTPResponse send(HTTPRequest request) {
        HTTPResponse response;
        try {
            response = exchange(request);
        } catch (IOException | RuntimeException e) {
            throw unavailable(request.getURI() + ": " + describe(e));
        }
        if (response.indicatesSuccess()) {
            return response;
        }
        ErrorObject error = ErrorObject.parse(response);
        int status = response.getStatusCode();
        throw error.getCode() == null || status >= 500 || status == 429
                ? unavailable(request.getURI() + ": HTTP " + status)
                : refusal(error);
    }

    /** Like {@link HTTPRequest#send()}, which has no limit for the size of a response. */
    private HTTPResponse exchange(HTTPRequest request) throws IOException {
        request.setConnectTimeout(KeyFetcher.TIMEOUT_MS);
        request.setReadTimeout(KeyFetcher.TIMEOUT_MS);
        request.setFollowRedirects(false);
        request.setAccept("application/json");
        jwt.keys()
                .ca()
                .ifPresent(ca -> request.setSSLSocketFactory(
                        TlsFiles.read(ca, null, null).context().getSocketFactory()));
        HttpURLConnection connection = request.toHttpURLConnection();
        try {
            HTTPResponse response = new HTTPResponse(connection.getResponseCode());
            try (InputStream in =
                    response.getStatusCode() < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                byte[] body = in == null ? new byte[0] : in.readNBytes(KeyFetcher.MAX_BYTES + 1);
                if (body.length > KeyFetcher.MAX_BYTES) {
                    throw new IOException("the response has more than " + KeyFetcher.MAX_BYTES + " bytes");
                }
                response.setHeader("Content-Type", "application/json");
                response.setBody(new String(body, StandardCharsets.UTF_8));
            }
            return response;
        } finally {
            connection.disconnect();
        }
    }

    /** Explains an error of RFC 6749, section 4.1.2.1 or 5.2. */
    StoreException refusal(ErrorObject error) {
        String code = String.valueOf(error.getCode());
        String said = PrintableText.of(error.getDescription() == null ? code : code + ": " + error.getDescription());
        return switch (code) {
            case "server_error", "temporarily_unavailable" -> unavailable("it reports " + said);
            // The user's refresh token stays valid, and works again once an operator has corrected the client.
            case "invalid_client", "unauthorized_client" ->
                unavailable("it does not accept the client " + PrintableText.of(client.id()) + ": " + said
                        + "; an operator must check client-id and client-secret-file");
            case "access_denied" -> refused("denied access: " + said);
            case "invalid_grant" -> refused("reports that the login has expired or was revoked: " + said);
            // Keycloak's response to a user without the role offline_access.
            case "not_allowed" ->
                refused("refused the login: " + said
                        + "; an operator must give you the role offline_access there, or set"
                        + " scopes: [profile, email] for this provider in access.providers");
            case "invalid_scope" -> refused("refused the scopes: " + said + "; an operator must check scopes");
            default -> refused("refused the login: " + said);
        };
    }

    private StoreException refused(String what) {
        return new StoreException(ErrorCode.UNAUTHENTICATED, "identity provider " + name + " " + what);
    }

    StoreException unavailable(String why) {
        return new StoreException(
                ErrorCode.PROVIDER_UNAVAILABLE, "identity provider " + name + " is not available: " + why);
    }

    private static String describe(Exception e) {
        // For a missing document or host, the message is only its name.
        String message = String.valueOf(e.getMessage());
        return (message.contains(" ") ? message : e.toString()).replaceAll("\\p{C}", " ");
    }
}
