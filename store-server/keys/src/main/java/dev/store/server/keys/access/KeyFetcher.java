package dev.store.server.keys.access;

import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import dev.store.api.text.FileText;
import dev.store.api.text.PrintableText;
import dev.store.api.text.TokenText;
import dev.store.api.tls.TlsFiles;
import dev.store.server.kernel.settings.IdentityProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.Map;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;

/**
 * Fetches the JWKS of an identity provider from a file, from a URL, or by OIDC discovery. Blocks for seconds. The CA file and the
 * token file are read for every request, because Kubernetes rotates both.
 */
final class KeyFetcher {
    private static final Pattern HTTP = Pattern.compile("(?i)https?://.*");
    private static final Pattern HTTPS = Pattern.compile("(?i)https://.*");
    static final int TIMEOUT_MS = 5_000;
    static final int MAX_BYTES = 512 * 1024;

    private final String issuer;
    private final IdentityProvider.Keys keys;

    KeyFetcher(IdentityProvider.Jwt jwt) {
        this.issuer = jwt.issuer();
        this.keys = jwt.keys();
    }

    /** The first file or URL that is read. */
    String location() {
        return keys.location().isEmpty() ? discoveryUrl() : keys.location();
    }

    String discoveryUrl() {
        return issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration";
    }

    String fetch() throws IOException, ParseException {
        if (keys.location().isEmpty()) {
            return get(endpoint(discover(), "jwks_uri"));
        }
        return HTTP.matcher(keys.location()).matches() ? get(keys.location()) : read(Path.of(keys.location()));
    }

    /** The provider's discovery document: OpenID Connect Discovery 1.0, section 4. */
    Map<String, Object> discover() throws IOException, ParseException {
        Map<String, Object> document = JSONObjectUtils.parse(get(discoveryUrl()));
        String named = String.valueOf(JSONObjectUtils.getString(document, "issuer"));
        if (!named.equals(issuer)) {
            throw new IOException(
                    "the discovery document names the issuer " + PrintableText.of(named) + ", not " + issuer);
        }
        return document;
    }

    /** A URL in the discovery document, which must be as secure as the issuer's. */
    String endpoint(Map<String, Object> document, String name) throws IOException, ParseException {
        String uri = String.valueOf(JSONObjectUtils.getString(document, name));
        if (!(HTTPS.matcher(issuer).matches() ? HTTPS : HTTP).matcher(uri).matches()) {
            throw new IOException(
                    "the discovery document has the " + name + " " + PrintableText.of(uri) + ", which is not https");
        }
        return uri;
    }

    private String get(String url) throws IOException {
        return new Retriever().retrieveResource(URI.create(url).toURL()).getContent();
    }

    static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException(file + " has more than " + MAX_BYTES + " bytes");
            }
            return FileText.decodeSecret(bytes);
        }
    }

    /** Follows no redirect, which could carry the bearer token to another server. */
    private final class Retriever extends DefaultResourceRetriever {
        Retriever() {
            super(TIMEOUT_MS, TIMEOUT_MS, MAX_BYTES);
        }

        @Override
        protected HttpURLConnection openHTTPConnection(URL url) throws IOException {
            HttpURLConnection connection = super.openHTTPConnection(url);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "application/json, application/jwk-set+json, */*");
            if (connection instanceof HttpsURLConnection https) {
                keys.ca()
                        .ifPresent(ca -> https.setSSLSocketFactory(
                                TlsFiles.read(ca, null, null).context().getSocketFactory()));
                if (keys.tokenFile().isPresent()) {
                    Path file = keys.tokenFile().get();
                    https.setRequestProperty(
                            "Authorization",
                            "Bearer " + TokenText.checked(read(file).strip(), file.toString()));
                }
            }
            return connection;
        }
    }
}
