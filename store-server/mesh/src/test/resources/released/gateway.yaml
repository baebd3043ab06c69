# A gateway that 3d4bafe04 accepts. Add to it for a later release, but change nothing.
gateway: edge
identity: front-door
listeners:
  - {port: 8443, protocol: HTTPS, address: "::1"}
  - {port: 8080, redirectToHttps: true, redirectPort: 443}
certificate: self-signed
issuers:
  login:
    issuer: https://login.test
    audiences: [shop]
    jwksUrl: https://login.test/jwks.json
    jwksCacheDuration: 10m
    claimHeaders: {sub: x-user}
    forwardToken: true
  local:
    issuer: local
    audience: shop
    jwks: {keys: [{kty: OKP, crv: Ed25519, x: WGZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmY}]}
jwt: login
cors: {origins: ["https://shop.test"], methods: [GET], headers: [x-cart], exposeHeaders: [x-page], credentials: true, maxAge: 10m}
rateLimit: {requests: 100, per: 1m, burst: 200, byClientAddress: true}
maxRequestSize: 1MiB
idle-timeout: 30s
connection_idle_timeout: 5m
trustedHops: 1
allowEscapedSlashes: true
keepDoubleSlashes: true
hosts:
  - names: [Shop.test, "*.shop.test"]
    certificate: self-signed
    jwt: [login, local]
    cors: {origin: "https://*.shop.test"}
    rateLimits: [{requests: 50}]
    maxRequestSize: 2MiB
    idleTimeout: 1m
    routes:
      - {match: {path: /health}, jwt: none, response: {status: 200, body: ok, contentType: text/plain}}
      - {match: {pathRegex: "/old/[0-9]+"}, redirect: {path: /new}}
      - name: cart
        match: {pathPrefix: /cart/, method: post, headers: {x-track: beta}}
        namespace: shop
        targets: [{service: cart, weight: 90%}, {service: cart-next, weight: 10}]
        rewrite: {path: /}
        mirror: {service: audit, percent: 5}
        requestHeaders: {set: {x-edge: "1"}, add: {x-via: edge}, remove: [x-debug]}
        responseHeaders: {remove: [x-internal]}
        timeout: 2s
        retry: {attempts: 3, on: [5xx, reset], perTryTimeout: 500ms}
        fault: {delay: 100ms, delayPercent: 1}
        cors: {origin: "https://cart.test"}
        rateLimit: {requests: 5, byHeader: x-user}
        maxRequestSize: 64KiB
        idleTimeout: 10s
  - {name: "*", route: {target: {service: web}}}
