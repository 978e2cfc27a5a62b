# Kafka and Redis are not in this chart: name yours.
image:
  repository: tallyworks
  tag: ""             # default: the chart's appVersion
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Options of docs/reference/configuration.md by their names; all workers, the dashboard and the job
# have them.
config:
  brokers: kafka:9092
  redis.url: redis://redis:6379
  # With Redis Sentinel, list the Sentinels in redis.url (redis://s1:26379,s2:26379), and add:
  # redis.mode: sentinel
  # redis.sentinel.master: mymaster

# Secrets that exist already, mounted as files: an option that ends in .file, the Secret and its key.
#   - option: redis.password.file
#     secret: tallyworks
#     key: redis-password
#   - option: kafka.sasl.password.file
#     secret: tallyworks
#     key: kafka-password
secretFiles: []

# Each worker has a Deployment. replicas applies while autoscaling is off. An entry can also set
# its own resources, affinity and lagThreshold.
workers:
  orders: {replicas: 2}
  commissions: {replicas: 2}
  scoreboard: {replicas: 2}
  alerts: {replicas: 2}
  leads: {replicas: 2}
  campaigns: {replicas: 2}
  balances: {replicas: 2}

# At 500 events/s, all seven workers together use 0.16 cores and 260 MB (docs/operations/sizing.md).
# A backlog needs about 130 MB per busy worker. For higher rates or autoscaling, request a whole
# core, because more processes help only if each has a free core.
resources:
  requests: {cpu: 50m, memory: 128Mi}
  limits: {memory: 512Mi}

# Number of partitions of the input topics. It can never change.
partitions: 8

# Creates the topics that are missing, whenever the image or the configuration changes.
topics:
  create: true
  # Deletes the finished Job after this many seconds. Leave it unset under Argo CD.
  ttlSecondsAfterFinished: null

# Moves orders without events for so long out of Redis, every night. Read
# docs/operations/retention.md first.
archive:
  enabled: false
  olderThan: 400d
  schedule: "30 3 * * *"
  activeDeadlineSeconds: 82800
  resources:
    requests: {cpu: 500m, memory: 256Mi}

# Runs tallyctl backup. See docs/operations/backup-and-restore.md.
backup:
  enabled: false
  claim: ""           # An existing PersistentVolumeClaim. Required.
  directory: backup   # On that volume.
  schedule: "15 * * * *"
  activeDeadlineSeconds: 21600   # Stops a stuck Job, which would block all later backups.
  resources:
    requests: {cpu: 500m, memory: 256Mi}

# Runs tallyctl verify. Its temporary files use the node's disk; see docs/operations/sizing.md.
verify:
  enabled: false
  schedule: "30 4 * * 0"
  activeDeadlineSeconds: 82800
  resources:
    requests: {cpu: 500m, memory: 512Mi}

# KEDA must be installed. A worker gets more processes while it lags, up to one a partition.
autoscaling:
  enabled: false
  minReplicas: 2
  # With a serverAddress, pods are added while records wait for longer than lagSeconds.
  prometheus: {serverAddress: "", authModes: ""}
  lagSeconds: 30
  # Otherwise, KEDA runs one pod for this many waiting Kafka records. The default is 2500 for
  # commissions and 700 for the scoreboard, whose records are blocks, and 50000 for the others.
  lagThreshold: null
  # Broker addresses for KEDA. Default: config.brokers, with the namespace added to short names.
  brokers: ""
  # The name of a TriggerAuthentication, if KEDA needs credentials for Prometheus or Kafka.
  authentication: ""

dashboard:
  enabled: true
  # An existing Secret with the key token. Required unless access.proxySecret is set.
  tokenSecret: ""
  # Single sign-on, links and event tokens; see docs/operations/dashboard-access.md. secret names
  # an existing Secret, which only the dashboard mounts. The other values name its keys.
  access: {secret: "", proxySecret: "", users: "", linkKey: "", hashKey: "", eventTokens: ""}
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 512Mi}

# Replicas that only accept events over HTTP. They mount only the key dashboard.access.eventTokens,
# and can set their own resources and affinity.
intake:
  enabled: false
  replicas: 2

# Routes /api/v1/events to intake, if that is enabled, and all other requests to the dashboard.
ingress:
  enabled: false
  host: ""
  className: ""
  tlsSecret: ""
  annotations: {}
  eventsOnly: false   # If this is true, no other path is exposed.

# Delivers alerts. See docs/guides/alerts.md, and set dashboard.url in config for the links.
notify:
  enabled: false
  # An existing Secret with the key notify.json. Required. All of its keys are mounted in
  # /run/secrets/tallyworks/notify. Restart the Deployment after changing it.
  secret: ""
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 512Mi}

# The Prometheus operator must be installed.
serviceMonitor: {enabled: false, interval: 15s, labels: {}}
# docs: the address of a copy of the folder docs, to which alerts link (runbook_url).
prometheusRule: {enabled: false, labels: {}, docs: ""}
# Boards as a ConfigMap that Grafana's sidecar finds by its label.
grafana: {enabled: false, labels: {grafana_dashboard: "1"}}

# The remaining values apply to all pods. A created account is named after the release by default.
serviceAccount: {create: false, name: "", annotations: {}}
podAnnotations: {}
userId: 65532             # With "platform", the cluster assigns the user, as OpenShift requires.
listenAddress: 0.0.0.0    # An IPv6-only cluster needs "::".
affinity: {}
nodeSelector: {}
tolerations: []
