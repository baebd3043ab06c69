package dev.store.cli.demo;

import dev.store.api.v1.ConfigType;
import dev.store.cli.demo.SampleEntries.Edit;
import dev.store.cli.demo.SampleEntries.Entry;
import java.util.List;

/** The traffic policies of the {@link SampleServices}, and the gateway in front of them. */
final class SampleTraffic {
    static final Entry PAYMENTS = new Entry(
            "store.traffic/payments",
            ConfigType.CONFIG_TYPE_YAML,
            "payments-team",
            "Canary of version 2.8.0",
            """
            service: payments
            timeout: 4s
            retry: {attempts: 2, on: [connect-failure]}
            tls: {mode: mutual}
            healthPaths: [/healthz]
            authorization:
              allow:
                - {from: [orders], methods: [GET, POST], paths: [/charges*, /refunds*]}
                - {from: [edge], methods: [POST], paths: [/charges]}
                - {from: [fraud-check], methods: [GET]}
            subsets:
              stable: {version: 2.7.0}
              canary: {version: 2.8.0}
            routes:
              - name: testers
                match: {headers: {x-canary: yes}}
                target: {subset: canary}
              - name: refunds
                match: {pathPrefix: /refunds}
                target: {subset: stable}
                timeout: 10s
              # Raise the canary only after an hour without errors.
              - name: all
                targets:
                  - {subset: stable, weight: 99}
                  - {subset: canary, weight: 1}
            """,
            List.of(new Edit(
                    "payments-team",
                    "No errors at 1 percent; raise the canary to 10",
                    "99}\n      - {subset: canary, weight: 1}",
                    "90}\n      - {subset: canary, weight: 10}")));

    static final Entry ORDERS = new Entry(
            "store.traffic/orders",
            ConfigType.CONFIG_TYPE_YAML,
            "checkout-team",
            "Authorization rules on trial",
            """
            service: orders
            timeout: 8s
            balancing: least-requests
            tls: {mode: permissive}
            authorization:
              mode: observe
              allow:
                - {from: [cart, storefront], paths: [/shop.Orders/*]}
            """,
            List.of());

    static final Entry GATEWAY = new Entry(
            "store.gateway/edge",
            ConfigType.CONFIG_TYPE_YAML,
            "platform-team",
            "The shop's public entry point",
            """
            gateway: edge
            certificate: self-signed
            listeners:
              - {address: 127.0.0.1, port: 8443, protocol: https}
              - {address: 127.0.0.1, port: 8080, redirectToHttps: true}
            maxRequestSize: 1MiB
            rateLimit: {requests: 100, byClientAddress: true}
            issuers:
              customers:
                issuer: https://login.shop.test
                audiences: [shop-api]
                jwksUrl: https://login.shop.test/jwks.json
                claimHeaders: {sub: x-customer}
            hosts:
              - names: [api.shop.test]
                jwt: customers
                cors: {origins: ["https://shop.test"]}
                routes:
                  - name: products
                    match: {pathPrefix: /products, methods: [GET]}
                    target: {service: catalog}
                    jwt: none
                  - name: cart
                    match: {pathPrefix: /cart}
                    target: {service: cart}
                  - name: charges
                    match: {pathPrefix: /charges}
                    target: {service: payments}
                    rateLimit: {requests: 60, per: 1m, byHeader: x-customer}
              - names: [shop.test]
                routes:
                  - name: sale
                    match: {path: /sale}
                    redirect: {path: /offers, status: 302}
                  - name: pages
                    target: {service: storefront}
            """,
            List.of(new Edit("risk-team", "Slow down repeated charges", "requests: 60", "requests: 10")));

    private SampleTraffic() {}
}
