# The settings of the manual's web site, which bin/site builds. docs/README.md lists the same pages for readers of the checkout.
site_name: Store
docs_dir: ../target/site-source
site_dir: ../target/site
theme:
  name: material
  # The site loads nothing from other hosts.
  font: false
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy, search.highlight]
plugins:
  # Reads the search ranks that bin/site writes.
  - meta
  - search:
      # A word also ends at punctuation. A dot does not end it inside a version number.
      separator: '[\s\-,:;!?=\[\]()"`/]+|\.(?!\d)'
      fields:
        title: {boost: 10}
markdown_extensions:
  - pymdownx.superfences
  - toc:
      permalink: true
      # The anchors that GitHub gives the headings, so that a link works in both places.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
# With --strict, each warning fails the build.
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
not_in_nav: /docs/adr/0*.md
nav:
  - Start:
      - Overview: README.md
      - docs/README.md
      - docs/getting-started.md
      - docs/concepts.md
      - docs/guides/console.md
  - Guides:
      - Build an application:
          - docs/guides/spring.md
          - docs/guides/clients.md
          - docs/guides/java-client.md
          - docs/guides/python-client.md
          - docs/guides/go-client.md
          - docs/guides/any-program.md
          - docs/guides/services.md
          - docs/guides/locks.md
          - docs/guides/keys.md
          - docs/guides/events.md
          - docs/guides/testing.md
      - Manage configuration:
          - docs/guides/configuration.md
          - docs/guides/environments.md
          - docs/guides/secrets.md
          - docs/guides/approvals.md
          - docs/guides/production-example.md
      - Route traffic with Envoy:
          - docs/guides/traffic.md
          - docs/guides/xds.md
          - docs/guides/gateway.md
          - docs/guides/sidecar.md
          - docs/guides/teams.md
          - docs/guides/proxy-observability.md
          - docs/guides/payment-example.md
      - Use existing clients:
          - docs/guides/migration.md
          - docs/compatibility/consul.md
          - docs/compatibility/etcd.md
          - docs/compatibility/zookeeper.md
          - docs/compatibility/eureka.md
          - docs/compatibility/nacos.md
          - docs/compatibility/spring.md
          - docs/compatibility/dns.md
  - Operations:
      - Install:
          - docs/operations/install.md
          - docs/operations/packages.md
          - docs/operations/kubernetes.md
          - docs/operations/kubernetes-sync.md
          - docs/operations/checklist.md
      - Operate a cluster:
          - docs/operations/cluster.md
          - docs/operations/monitoring.md
          - docs/operations/on-call.md
          - docs/operations/backup.md
          - docs/operations/undo.md
          - docs/operations/upgrade.md
          - docs/operations/regions.md
          - docs/operations/read-replicas.md
          - docs/operations/overload.md
          - docs/operations/quotas.md
          - docs/operations/cleanup.md
          - docs/operations/troubleshooting.md
      - Secure a cluster:
          - SECURITY.md
          - docs/operations/tls.md
          - docs/operations/security.md
          - docs/operations/authentication.md
          - docs/operations/audit.md
  - Reference:
      - General:
          - docs/reference/cli.md
          - docs/reference/guarantees.md
          - docs/reference/limits.md
          - docs/reference/versions.md
          - docs/reference/console.md
      - Applications:
          - docs/reference/spring.md
          - docs/reference/clients.md
          - docs/reference/java-client.md
          - docs/reference/python-client.md
          - docs/reference/go-client.md
          - docs/reference/any-program.md
          - docs/reference/services.md
          - docs/reference/locks.md
          - docs/reference/events.md
          - docs/reference/testing.md
          - docs/reference/json-api.md
          - docs/reference/subscriptions.md
          - docs/reference/errors.md
      - Configuration:
          - docs/reference/configuration.md
          - docs/reference/apply.md
          - docs/reference/staged-releases.md
          - docs/reference/canary-releases.md
          - docs/reference/harmful-writes.md
          - docs/reference/references.md
          - docs/reference/secrets.md
          - docs/reference/approvals.md
          - docs/reference/ini-and-dotenv.md
      - Envoy:
          - docs/reference/traffic-policies.md
          - docs/reference/xds.md
          - docs/reference/gateway.md
          - docs/reference/service-security.md
      - Existing clients:
          - docs/reference/migration.md
          - docs/reference/consul.md
          - docs/reference/etcd.md
          - docs/reference/zookeeper.md
          - docs/reference/eureka.md
          - docs/reference/nacos.md
          - docs/reference/dns.md
      - Installation:
          - docs/reference/settings.md
          - docs/reference/sizing.md
          - docs/reference/packages.md
          - docs/reference/helm-chart.md
          - docs/reference/kubernetes-sync.md
          - docs/reference/autoscaling.md
      - Operations:
          - docs/reference/members.md
          - docs/reference/metrics.md
          - docs/reference/continuous-backup.md
          - docs/reference/object-stores.md
          - docs/reference/partial-restore.md
          - docs/reference/snapshots.md
          - docs/reference/upgrade-notes.md
          - docs/reference/regions.md
          - docs/reference/overload.md
          - docs/reference/quotas-and-cleanup.md
          - docs/reference/diagnostics.md
      - Security:
          - docs/reference/tls.md
          - docs/reference/access-control.md
          - docs/reference/authentication.md
          - docs/reference/identity-providers.md
          - docs/reference/audit-log.md
  - Internals:
      - ARCHITECTURE.md
      - docs/adr/README.md
      - docs/internals/performance.md
      - docs/internals/fleet-benchmark.md
      - docs/internals/soak-benchmark.md
      - docs/internals/reliability.md
      - CONTRIBUTING.md
      - docs/internals/releasing.md
      - CHANGELOG.md
      - clients/README.md
      - console/README.md
  - 中文:
      - 概览: README.zh-CN.md
      - docs/zh/getting-started.md
      - docs/zh/nacos.md
