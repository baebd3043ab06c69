package dev.store.server.testing;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Mocks of Kubernetes, SPIRE, Keycloak and Auth0 with private CAs, and the providers file that describes them. */
public final class MockProviders implements AutoCloseable {
    private static final String FILE = """
            providers:
              - name: k8s
                issuer: KUBERNETES
                audience: store
                ca: FOLDER/kubernetes-ca.crt
                token-file: FOLDER/token
                rules:
                  - subject: system:serviceaccount:ops:admin
                    roles: [administrator]
                  - claims: {kubernetes.io.serviceaccount.name: [web, worker]}
                    roles: ["team-${kubernetes.io.namespace}"]
              - name: staging
                issuer: KUBERNETES
                audience: store
                keys: FOLDER/staging.json
              - name: spire
                trust-domain: example.org
                audience: store
                keys: FOLDER/bundle.json
                svid-ca: FOLDER/spire-ca.crt
                rules:
                  - subject: spiffe://example.org/ns/shop/*
                    roles: [team-shop]
              - name: keycloak
                issuer: LOGIN/realms/acme
                audience: store
                ca: FOLDER/login-ca.crt
                rules:
                  - group: /shop
                    claims: {realm_access.roles: developer}
                    roles: [team-shop]
                  - claims: {email: "*@example.com"}
                    roles: [reader]
                  - subject: "*"
                    roles: ["admin${suffix}"]
              - name: auth0
                issuer: LOGIN/
                audience: [https://store.example.com, store]
                ca: FOLDER/login-ca.crt
                rules:
                  - claims: {"https://example.com/roles": shop, scope: "store:write"}
                    roles: [team-shop]
              - name: people
                issuer: people
                audience: store
                keys: FOLDER/people.json
                subject-claim: user.name
                local-users: true
            """;

    public final JWK kubernetesKey = new RSAKeyGenerator(2048).keyID("same").generate();
    public final JWK stagingKey = ec();
    public final JWK spireKey = ec();
    public final JWK x509Key = new ECKeyGenerator(Curve.P_256).keyID("x509").generate();
    public final JWK keycloakKey = ec();
    public final JWK auth0Key = ec();
    public final TestCa spireCa;
    public final MockIssuer kubernetes;
    public final MockIssuer login;
    public final Path file;

    private final KeyPair peopleKey = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();

    public MockProviders(Path directory) throws Exception {
        spireCa = new TestCa(directory, "spire-ca");
        kubernetes = server(directory, "kubernetes-ca");
        kubernetes.serveIssuer("", kubernetesKey);
        kubernetes.requireToken("node-token");
        Files.writeString(directory.resolve("token"), "node-token");
        login = server(directory, "login-ca");
        login.serveIssuer("/realms/acme", keycloakKey);
        login.serveIssuer("/", auth0Key);
        write(directory.resolve("staging.json"), List.of(withUse(stagingKey, "sig")));
        write(directory.resolve("bundle.json"), List.of(withUse(x509Key, "x509-svid"), withUse(spireKey, "jwt-svid")));
        byte[] encoded = peopleKey.getPublic().getEncoded();
        Base64URL x = Base64URL.encode(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));
        write(
                directory.resolve("people.json"),
                List.of(withUse(new OctetKeyPair.Builder(Curve.Ed25519, x).build(), "sig")));
        file = Files.writeString(
                directory.resolve("providers.yaml"),
                FILE.replace("KUBERNETES", kubernetes.url())
                        .replace("LOGIN", login.url())
                        .replace("FOLDER", directory.toString()));
    }

    /** A projected service account token. */
    public String serviceAccount(JWK key, String namespace, String name) throws Exception {
        return MockIssuer.sign(
                key, "", """
                {"iss": "%s", "aud": ["store"], "sub": "system:serviceaccount:%s:%s", "nbf": 1700000000, "jti": "%d",
                 "kubernetes.io": {"namespace": "%s", "pod": {"name": "web-0"}, "serviceaccount": {"name": "%s", "uid": "a1"}}}
                """.formatted(kubernetes.url(), namespace, name, System.nanoTime(), namespace, name));
    }

    /** A Keycloak access token with further claims. */
    public String keycloak(JWK key, String subject, String claims) throws Exception {
        return MockIssuer.sign(key, "JWT", """
                {"iss": "%s/realms/acme", "aud": ["store", "account"], "sub": "%s", "typ": "Bearer", "azp": "cli", %s}
                """.formatted(login.url(), subject, claims));
    }

    /** An EdDSA token that names a stored user in a nested claim. */
    public String person(String user) throws GeneralSecurityException {
        String signed = Base64URL.encode("{\"alg\":\"EdDSA\"}") + "."
                + Base64URL.encode("{\"iss\":\"people\",\"aud\":\"store\",\"exp\":4000000000,\"user\":{\"name\":\""
                        + user + "\"}}");
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(peopleKey.getPrivate());
        signature.update(signed.getBytes(StandardCharsets.US_ASCII));
        return signed + "." + Base64URL.encode(signature.sign());
    }

    /** All have the same key id, so that only the signature tells them apart. */
    private static JWK ec() throws Exception {
        return new ECKeyGenerator(Curve.P_256).keyID("same").generate();
    }

    private static MockIssuer server(Path directory, String ca) throws Exception {
        return new MockIssuer(
                new TestCa(directory, ca).issue("CN=issuer", builder -> builder.addSanIpAddress("127.0.0.1")));
    }

    private static Map<String, Object> withUse(JWK key, String use) {
        Map<String, Object> json = new HashMap<>(key.toPublicJWK().toJSONObject());
        json.put("use", use);
        return json;
    }

    private static void write(Path file, List<Map<String, Object>> keys) throws Exception {
        Files.writeString(file, JSONObjectUtils.toJSONString(Map.of("keys", keys, "spiffe_sequence", 1)));
    }

    @Override
    public void close() {
        kubernetes.close();
        login.close();
    }
}
