# The services of "store demo fill", with one instance for each item of versions.
- {name: storefront, team: web, protocol: http, port: 8080, versions: [5.12.0, 5.12.0, 5.12.0, 5.12.0]}
- {name: catalog, team: web, protocol: http, port: 8081, versions: [3.4.1, 3.4.1, 3.4.1, 3.4.0]}
- {name: cart, team: checkout, protocol: http, port: 8082, versions: [1.9.3, 1.9.3, 1.9.3]}
- {name: orders, team: checkout, protocol: grpc, port: 9090, versions: [4.0.2, 4.0.2, 4.0.2]}
- {name: payments, team: payments, protocol: http, port: 8443, versions: [2.7.0, 2.7.0, 2.7.0, 2.7.0, 2.8.0]}
- {name: fraud-check, team: payments, protocol: grpc, port: 9091, versions: [0.14.2, 0.14.2]}
- {name: inventory, team: logistics, protocol: grpc, port: 9092, versions: [2.2.5, 2.2.5, 2.2.5]}
- {name: notifications, team: platform, protocol: http, port: 8083, versions: [1.3.0, 1.3.0]}
