package dev.store.server.testing;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;

/** An identity provider on loopback that serves documents over HTTPS. */
public final class MockIssuer implements AutoCloseable {
    private final HttpsServer server;
    private final Map<String, Map<String, ?>> documents = new ConcurrentHashMap<>();
    private volatile String requiredToken = "";

    public MockIssuer(X509Bundle certificate) throws IOException, GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", this::respond);
        server.start();
    }

    public String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Responds with 401 to every request without this bearer token, as the Kubernetes API server does. */
    public void requireToken(String token) {
        requiredToken = token;
    }

    public void serve(String path, Map<String, ?> document) {
        documents.put(path, document);
    }

    /** Serves the discovery document and the keys of the issuer at a path, and returns its name. */
    public String serveIssuer(String path, JWK key) {
        String base = path.replaceFirst("/$", "");
        serve(
                base + "/.well-known/openid-configuration",
                Map.of("issuer", url() + path, "jwks_uri", url() + base + "/jwks"));
        serve(base + "/jwks", Map.of("keys", List.of(key.toPublicJWK().toJSONObject())));
        return url() + path;
    }

    /** Signs claims, which expire in ten minutes unless they say otherwise. */
    public static String sign(JWK key, String type, String json) throws JOSEException, ParseException {
        Map<String, Object> claims = new HashMap<>(JSONObjectUtils.parse(json));
        claims.putIfAbsent("exp", Instant.now().getEpochSecond() + 600);
        JWSAlgorithm algorithm = key instanceof ECKey ? JWSAlgorithm.ES256 : JWSAlgorithm.RS256;
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(algorithm)
                        .keyID(key.getKeyID())
                        .type(type.isEmpty() ? null : new JOSEObjectType(type))
                        .build(),
                new Payload(claims));
        token.sign(new DefaultJWSSignerFactory().createJWSSigner(key, algorithm));
        return token.serialize();
    }

    private void respond(HttpExchange exchange) throws IOException {
        Map<String, ?> document = documents.get(exchange.getRequestURI().getPath());
        String presented = exchange.getRequestHeaders().getFirst("Authorization");
        if (!requiredToken.isEmpty() && !("Bearer " + requiredToken).equals(presented)) {
            exchange.sendResponseHeaders(401, -1);
        } else if (document == null) {
            exchange.sendResponseHeaders(404, -1);
        } else {
            byte[] body = JSONObjectUtils.toJSONString(document).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
