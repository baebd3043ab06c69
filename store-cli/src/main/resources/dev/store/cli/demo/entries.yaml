# The configuration entries of "store demo fill", in the order of their publication.
# Each edit publishes a version that replaces one string of the version before it.

- path: payments/fees.yaml
  type: CONFIG_TYPE_YAML
  author: payments-team
  description: Fees and limits for each payment method
  content: |
    # Amounts are in cents.
    currency: EUR
    methods:
      card:
        percent: 2.9
        fixed: 30
      sepa:
        percent: 0.8
        fixed: 0
      wallet:
        percent: 2.5
        fixed: 10
    limits:
      perPayment: 500000
      perDay: 2000000
    refunds:
      windowDays: 14
      returnFee: false
  edits:
    - {author: finance-team, reason: Apply the new card processor contract, from: "percent: 2.9", to: "percent: 2.4"}
    - {author: support-team, reason: Extend refunds for the holidays, from: "windowDays: 14", to: "windowDays: 30"}
    - {author: risk-team, reason: Lower the daily limit after chargebacks, from: "2000000", to: "1500000"}
  schema: |
    {
      "type": "object",
      "required": ["currency", "methods", "limits"],
      "properties": {
        "currency": {"enum": ["EUR", "GBP", "USD"]},
        "methods": {
          "type": "object",
          "additionalProperties": {
            "type": "object",
            "required": ["percent", "fixed"],
            "properties": {
              "percent": {"type": "number", "minimum": 0, "maximum": 10},
              "fixed": {"type": "integer", "minimum": 0}
            }
          }
        },
        "limits": {"type": "object", "additionalProperties": {"type": "integer", "minimum": 1}}
      }
    }

- path: payments/processor.json
  type: CONFIG_TYPE_JSON
  author: payments-team
  description: Connection to the card processor
  content: |
    {
      "endpoint": "https://cards.example.com/v2",
      "timeoutMillis": 2000,
      "retries": 2,
      "threeDSecure": {"enabled": true, "aboveCents": 3000}
    }
  edits:
    - {author: on-call, reason: The processor is slow at peak hours, from: "2000", to: "3500"}
  canary: {author: payments-team, reason: Try version 3 of the processor's API, from: "/v2", to: "/v3"}

- path: storefront/features.json
  type: CONFIG_TYPE_JSON
  author: web-team
  description: Feature flags
  content: |
    {
      "oneClickCheckout": false,
      "recommendations": true,
      "searchSuggestions": {"enabled": true, "maxItems": 8}
    }
  edits:
    - {author: web-team, reason: Launch one-click checkout, from: "false", to: "true"}

- path: storefront/banner.txt
  type: CONFIG_TYPE_TEXT
  author: marketing-team
  description: The banner above every page
  content: |
    Free shipping on orders over 50 €
  edits:
    - {author: marketing-team, reason: Winter sale, from: "50", to: "25"}

- path: orders/application.properties
  type: CONFIG_TYPE_PROPERTIES
  author: checkout-team
  description: Database and timeouts
  content: |
    db.url=jdbc:postgresql://198.51.100.200:5432/orders
    db.pool.size=10
    payments.timeout=4s
    reservation.expiry=15m
  edits:
    - {author: on-call, reason: Requests waited for connections, from: "size=10", to: "size=20"}

- path: orders/logback.xml
  type: CONFIG_TYPE_XML
  author: checkout-team
  description: Log levels
  content: |
    <configuration>
      <logger name="com.example.orders" level="INFO"/>
      <root level="WARN"/>
    </configuration>
  edits: []

- path: inventory/warehouses.toml
  type: CONFIG_TYPE_TOML
  author: logistics-team
  description: Warehouses and their cut-off times
  content: |
    reorder_below = 25

    [north]
    cutoff = "16:00"
    countries = ["DE", "DK", "NL"]

    [south]
    cutoff = "14:30"
    countries = ["ES", "FR", "IT"]
  edits: []

- path: store.traffic/payments
  type: CONFIG_TYPE_YAML
  author: payments-team
  description: Canary of version 2.8.0
  content: |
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
  edits:
    - {author: payments-team, reason: No errors at 1 percent; raise the canary to 10,
       from: "99}\n      - {subset: canary, weight: 1}", to: "90}\n      - {subset: canary, weight: 10}"}

- path: store.traffic/orders
  type: CONFIG_TYPE_YAML
  author: checkout-team
  description: Authorization rules on trial
  content: |
    service: orders
    timeout: 8s
    balancing: least-requests
    tls: {mode: permissive}
    authorization:
      mode: observe
      allow:
        - {from: [cart, storefront], paths: [/shop.Orders/*]}
  edits: []

- path: store.gateway/edge
  type: CONFIG_TYPE_YAML
  author: platform-team
  description: The shop's public entry point
  content: |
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
  edits:
    - {author: risk-team, reason: Slow down repeated charges, from: "requests: 60", to: "requests: 10"}
