# Three nodes that are one cluster. Before the first start make their secret, and write your image and address below:
#
#   kubectl create secret generic madang-secret --from-literal=secret="$(openssl rand -hex 32)"
#   kubectl apply -f madang.yaml
#
# docs/operating/cluster.md, "Kubernetes", tells how to change it.

# The names of the nodes: madang-0.madang-nodes and so on.
apiVersion: v1
kind: Service
metadata:
  name: madang-nodes
  labels: { app: madang }
spec:
  clusterIP: None
  # Nodes find each other before they are ready: none is until a majority is there.
  publishNotReadyAddresses: true
  selector: { app: madang }
  ports:
    - { name: peer, port: 7400, targetPort: peer }
---
# Clients, through your Ingress or Gateway.
apiVersion: v1
kind: Service
metadata:
  name: madang
  labels: { app: madang }
spec:
  selector: { app: madang }
  ports:
    - { name: http, port: 80, targetPort: http }
---
# Draining machines takes one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: madang
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: madang }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: madang
  labels: { app: madang }
spec:
  serviceName: madang-nodes
  replicas: 3
  # One after the other they would wait for each other for ever.
  podManagementPolicy: Parallel
  # Time for leadership to come back before the next node stops.
  minReadySeconds: 10
  selector:
    matchLabels: { app: madang }
  template:
    metadata:
      labels: { app: madang }
    spec:
      # Time to hand over leadership and send the clients away: drain.limit_ms and node.shutdown_grace_ms, and some more.
      terminationGracePeriodSeconds: 60
      # Variables such as MADANG_PORT would look like settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7300
        runAsGroup: 7300
        fsGroup: 7300
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app: madang }
      containers:
        - name: madang
          image: madang:0.4.0
          # The image sets the data folder and the address for clients.
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: MADANG_PEER__LISTEN, value: "0.0.0.0:7400" }
            - { name: MADANG_PEER__ADVERTISE, value: "$(POD_NAME).madang-nodes:7400" }
            - name: MADANG_PEER__SEEDS
              value: madang-0.madang-nodes:7400,madang-1.madang-nodes:7400,madang-2.madang-nodes:7400
            - { name: MADANG_PEER__SECRET_FILE, value: /etc/madang/secret }
            # Where clients reach all nodes, and from where the proxy before them calls.
            - { name: MADANG_HTTP__ADVERTISE, value: "https://chat.example.org" }
            - { name: MADANG_HTTP__PUBLIC_URL, value: "https://chat.example.org" }
            - { name: MADANG_HTTP__TRUSTED_PROXIES, value: 10.0.0.0/8 }
            - { name: MADANG_LOG__FORMAT, value: json }
          ports:
            - { name: http, containerPort: 7300 }
            - { name: peer, containerPort: 7400 }
          # A start reads the log: up to an hour.
          startupProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready, and has caught up in all its groups since its start: only then may an update stop the next node.
          readinessProbe:
            httpGet: { path: "/readyz?replicas", port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests: { cpu: "1", memory: 1Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/madang }
            - { name: secret, mountPath: /etc/madang, readOnly: true }
      volumes:
        - name: secret
          secret: { secretName: madang-secret, defaultMode: 0440 }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
---
# A backup every night, into an S3-compatible store. Write your store below, make its secret, and remove `suspend`:
#
#   kubectl create secret generic madang-backup --from-literal=access-key=… --from-literal=secret-key=…
apiVersion: batch/v1
kind: CronJob
metadata:
  name: madang-backup
  labels: { app: madang }
spec:
  suspend: true
  schedule: "17 3 * * *"
  # A store has no locks.
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # Each try goes on where the one before has stopped.
      backoffLimit: 3
      template:
        metadata:
          # Not the label of the nodes: the services would send clients here.
          labels: { app: madang-backup }
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 7300
            runAsGroup: 7300
            fsGroup: 7300
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: backup
              image: madang:0.4.0
              args: [backup, "s3://chat-backups/madang", --keep, "14"]
              env:
                - name: MADANG_PEER__SEEDS
                  value: madang-0.madang-nodes:7400,madang-1.madang-nodes:7400,madang-2.madang-nodes:7400
                - { name: MADANG_PEER__SECRET_FILE, value: /etc/madang/secret }
                - { name: MADANG_FILES__S3_ENDPOINT, value: "https://s3.eu-central-1.amazonaws.com" }
                - { name: MADANG_FILES__S3_REGION, value: eu-central-1 }
                - { name: MADANG_FILES__S3_BUCKET, value: chat-backups }
                - name: MADANG_FILES__S3_ACCESS_KEY
                  valueFrom: { secretKeyRef: { name: madang-backup, key: access-key } }
                - name: MADANG_FILES__S3_SECRET_KEY
                  valueFrom: { secretKeyRef: { name: madang-backup, key: secret-key } }
              resources:
                requests: { cpu: 200m, memory: 256Mi }
                limits: { memory: 1Gi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: secret, mountPath: /etc/madang, readOnly: true }
          volumes:
            - name: secret
              secret: { secretName: madang-secret, defaultMode: 0440 }
