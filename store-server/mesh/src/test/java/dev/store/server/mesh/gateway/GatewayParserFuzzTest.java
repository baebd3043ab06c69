package dev.store.server.mesh.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.GatewaySpec;
import dev.store.server.configuration.ConfigModule;
import dev.store.server.testing.Fuzz;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes the parser of gateways. Members parse stored gateways too, so an unexpected exception would break their view. */
class GatewayParserFuzzTest {
    private static final List<String> SAMPLES = List.of("""
            listeners:
            - port: 443
              protocol: https
              address: "::1"
            - {port: 80, redirectToHttps: true}
            certificate: self-signed
            trustedHops: 1
            maxRequestSize: 1MiB
            hosts:
            - names: [shop.test, "*.shop.test", "*"]
              cors:
                origin: https://*.app.test:8443
              routes:
              - match:
                  pathRegex: /a/[0-9]+
                namespace: bank
                target:
                  service: web
                rateLimit: {requests: 5, per: 1m, byHeader: x-key}
              - response:
                  body: not found
            """, """
            listener: {port: 80}
            host: {name: a, route: {redirect: {path: /b}}}
            jwt: [remote, local, none]
            issuers:
              remote:
                issuer: https://login.test
                audience: shop
                jwksUrl: https://[::1]:8443/keys?a=b
                claimHeaders:
                  sub: x-user
              local:
                issuer: local
                audience: shop
                jwks:
                  keys:
                  - kty: OKP
                    crv: Ed25519
                    x: WGZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmY
            """);

    private final GatewayParser parser = new GatewayParser(ConfigModule.trees());

    private void readAndResolve(String text) {
        GatewaySpec spec = parser.read("edge", ConfigType.CONFIG_TYPE_YAML, ByteString.copyFromUtf8(text));
        assertThat(EffectiveRoute.of(spec))
                .isNotEmpty()
                .allSatisfy(route -> assertThat(
                                route.resolve("default", service -> null).routes())
                        .isNotEmpty());
    }

    @Test
    void damagedTextIsRefusedOrHasRoutesThatResolve() {
        SAMPLES.forEach(this::readAndResolve);
        Fuzz.damage(SAMPLES, text -> {
            try {
                readAndResolve(text);
            } catch (StoreException e) {
                assertThat(e.code()).isIn(ErrorCode.SCHEMA_VIOLATED, ErrorCode.CONTENT_MALFORMED);
            }
        });
    }
}
