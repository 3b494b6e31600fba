# Gateways for the cluster of madang.yaml: they hold the connections, and their number follows the load. Write your image
# and address below, then point your Ingress at the service `madang-gateways` instead of `madang`:
#
#   kubectl apply -f gateways.yaml
#
# The autoscaler needs the metrics server.

# Clients.
apiVersion: v1
kind: Service
metadata:
  name: madang-gateways
  labels: { app: madang-gateway }
spec:
  selector: { app: madang-gateway }
  ports:
    - { name: http, port: 80, targetPort: http }
---
# The clients of a gateway that stops reconnect to the others.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: madang-gateways
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: madang-gateway }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: madang-gateways
  labels: { app: madang-gateway }
spec:
  strategy:
    rollingUpdate: { maxSurge: 25%, maxUnavailable: 0 }
  selector:
    matchLabels: { app: madang-gateway }
  template:
    metadata:
      # Not the label of the nodes: their disruption budget and their names must not count gateways.
      labels: { app: madang-gateway }
    spec:
      # Time to send the clients away: drain.limit_ms and node.shutdown_grace_ms, and some more.
      terminationGracePeriodSeconds: 60
      # Variables such as MADANG_PORT would look like settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7300
        runAsGroup: 7300
        fsGroup: 7300
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: madang-gateway }
      containers:
        - name: madang
          image: madang:0.4.0
          # Only what is this machine's own. Gateways take sign-up, single sign-on, limits and mail from the nodes.
          env:
            - { name: MADANG_GATEWAY__ENABLED, value: "true" }
            - name: MADANG_PEER__SEEDS
              value: madang-0.madang-nodes:7400,madang-1.madang-nodes:7400,madang-2.madang-nodes:7400
            - { name: MADANG_PEER__SECRET_FILE, value: /etc/madang/secret }
            - { name: MADANG_HTTP__ADVERTISE, value: "https://chat.example.org" }
            - { name: MADANG_HTTP__TRUSTED_PROXIES, value: 10.0.0.0/8 }
            - { name: MADANG_LOG__FORMAT, value: json }
          ports:
            - { name: http, containerPort: 7300 }
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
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
            - { name: scratch, mountPath: /var/lib/madang }
            - { name: secret, mountPath: /etc/madang, readOnly: true }
      volumes:
        # Uploads are prepared here, and stay for about an hour.
        - name: scratch
          emptyDir: {}
        - name: secret
          secret: { secretName: madang-secret, defaultMode: 0440 }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: madang-gateways
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: madang-gateways }
  # Idle connections use little CPU time: minReplicas times http.connections_max must hold them all, also with one less.
  minReplicas: 2
  # Less than peer.gateways_max, also during an update.
  maxReplicas: 64
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: 60 }
  behavior:
    # Each gateway that goes makes its clients reconnect.
    scaleDown:
      stabilizationWindowSeconds: 600
      policies:
        - { type: Pods, value: 1, periodSeconds: 120 }
