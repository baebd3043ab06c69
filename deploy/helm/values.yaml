# The values of the chart. docs/operations/kubernetes.md has the commands.
# NAME below is the release's name, followed by "-store" unless it contains "store".

# Replaces NAME. It cannot be changed later, because the members' names and volumes contain it.
fullnameOverride: ""

image:
  # Build the image with the Dockerfile in Store's tarball, and push it to your registry. Store publishes no image, so the
  # default names no public registry: it only matches an image that you have loaded onto the nodes.
  repository: localhost/store
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets with registry credentials.
  pullSecrets: []

members:
  # false runs only the sync or the backup, against externalStore.
  enabled: true

externalStore:
  # For example: ["store-1.example.com:7400", "store-2.example.com:7400"]
  endpoints: []
  # Whether to use TLS, with the key ca.crt of the Secret tls.secretName.
  tls: true
  # true sends the token without TLS, although others on the network can read it.
  insecurePlaintext: false
  # A Secret whose key "token" is a Store token. Default: the pod's service-account token, if serviceAccountTokens.enabled.
  tokenSecretName: ""

# The number of pods. Changing it never changes the membership; `store member` does that.
replicas: 3
# The first this many pods form a new cluster, once all pods run and none has data. Further pods wait for `store member add`.
# In a running cluster, raise it only after these pods have become voters.
initialMembers: 3
# The setting cluster.name, which cannot be changed later. Default: NAME.
clusterName: ""
# The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

tls:
  # A Secret with the keys tls.crt, tls.key and ca.crt. Default: NAME-tls.
  secretName: ""
  # The DNS name that marks the certificate as that of a member. Default: NAME.member.store.
  memberName: ""

root:
  # A Secret whose key "password" is the first password of the administrator "root". Default: NAME-root.
  secretName: ""

masterKey:
  # A Secret whose key "master.key" is the key file of secret entries. Empty: the cluster cannot hold secret entries.
  # store config key add master.key; kubectl create secret generic store-master-key --from-file=master.key
  secretName: ""

# The members' service account.
serviceAccount:
  # For example, the role of a continuous backup: {eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/store-backup"}
  annotations: {}

# Authentication of pods by their service-account tokens. The backup and the sync need it.
serviceAccountTokens:
  enabled: true
  # While "issuer" has its default, members use the issuer of their own token instead.
  detectIssuer: true
  issuer: https://kubernetes.default.svc.cluster.local
  # The API server's signing keys. Members send their own token to this URL.
  keys: https://kubernetes.default.svc/openid/v1/jwks
  # true if "keys" is a public URL: members then trust the JVM's CAs instead of the cluster's, and send no token.
  publicKeys: false
  audience: store
  # For example: [{subject: "system:serviceaccount:shop:web", roles: [reader]}]
  rules: []

# Further identity providers, as in docs/reference/identity-providers.md. One with a client-id offers single sign-on;
# mount its client-secret-file with extraVolumes and extraVolumeMounts.
identityProviders: []

# Further settings, as in docs/reference/settings.md. For example: {history: {keep-time: 24h}}
settings: {}

# The volume of each member. Kubernetes does not allow changing these values later.
storage:
  size: 10Gi
  # Default: the cluster's default storage class.
  className: ""

# A member's heap may grow to half of its memory limit.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

# "required" runs at most one member on a node. "preferred" also works with fewer nodes than members.
spreadOverNodes: required

# These apply to the members.
podLabels: {}
podAnnotations: {}
# The chart adds the term for spreadOverNodes.
affinity: {}
priorityClassName: ""
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# These apply to all pods.
nodeSelector: {}
tolerations: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # "Always" would make the data files readable by the group at each start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# The Service for clients.
service:
  type: ClusterIP
  annotations: {}
  loadBalancerSourceRanges: []

# A NetworkPolicy that opens the Raft port to members only, and closes all other ports but the client port.
networkPolicy:
  enabled: false
  # The peers that may use the client port besides the release's pods, as in a NetworkPolicy's "from". Default: all.
  clients: []

# An Ingress for the console and its JSON API. The controller must connect to the members with HTTPS.
ingress:
  enabled: false
  host: ""
  className: ""
  # A Secret with the certificate of the host. Default: the controller's certificate.
  tlsSecretName: ""
  annotations:
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
    nginx.ingress.kubernetes.io/proxy-body-size: 4m

# ServiceMonitors for the Prometheus Operator.
serviceMonitor:
  enabled: false
  # A Secret whose key "token" is a Store token that may read the metrics. Default: NAME-metrics.
  secretName: ""
  interval: 15s
  labels: {}

# A PrometheusRule with the alerts of deploy/prometheus/alerts.yml and sync-alerts.yml.
alerts:
  enabled: false
  labels: {}

backup:
  enabled: false
  schedule: "17 3 * * *"
  # The number of backups to keep.
  keep: 14
  # An existing PersistentVolumeClaim. Default: the chart creates NAME-backup, which `helm uninstall` keeps.
  claimName: ""
  storage:
    size: 50Gi
    className: ""
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 512Mi}
  podLabels: {}
  podAnnotations: {}
  affinity: {}
  extraEnv: []

# Starts a new cluster of one member from a backup, unless the member's volume has data.
restore:
  # A file in the backup claim, such as store-20260131T031700Z.snapshot.
  file: ""
  # Or a moment of the continuous backup in settings.backup: the values of `store backup restore --at` and `--from`, as strings.
  at: ""
  from: ""
  # The value of --access-at, as a string; for a file, `snapshot`. It undoes the revocations after that moment. Default: the end of the backup.
  accessAt: ""

# `store kubernetes sync`
sync:
  enabled: false
  # Required: the name of this Kubernetes cluster. Clusters that share a Store need different names.
  clusterName: ""
  replicas: 2
  storeNamespace: default
  # The only Kubernetes namespace to watch. Default: all, with a ClusterRole.
  watchNamespace: ""
  # The namespace of exported objects. Default: watchNamespace, or else that of the release.
  targetNamespace: ""
  # Store services to export as Services, and as Istio ServiceEntry objects. "*" matches any characters.
  toKubernetes: []
  toIstio: []
  # Configuration groups that ConfigMaps may mirror.
  configGroups: []
  # Permissions that some annotations of a Service need: store.dev/version-label, and store.dev/address with node-port or ingress.
  watchPods: false
  watchNodes: false
  watchIngresses: false
  # For example: [--dry-run]
  extraArgs: []
  podLabels: {}
  podAnnotations: {}
  affinity: {}
  extraEnv: []
  # The Job that creates the sync's role has the labels and annotations above, and these.
  setup:
    podLabels: {}
    podAnnotations: {}
  # The heap may grow to half of the memory limit.
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 384Mi}
