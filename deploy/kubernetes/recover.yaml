# Begins a new cluster on the claim of a stopped node: with the data on that claim, or with a backup. The old data is moved into
# a folder old-TIME on the claim. Write your image below, and the claim of the node that is left:
#
#   kubectl scale statefulset madang --replicas=0
#   kubectl wait --for=delete pod -l app=madang --timeout=5m
#   kubectl apply -f recover.yaml
#   kubectl logs -f job/madang-recover --pod-running-timeout=5m
#
# The Job also counts as failed if it has saved all but damaged data (exit code 3).
# Once the log says that the new cluster is written, give the other nodes empty claims and start all:
#
#   kubectl delete -f recover.yaml
#   kubectl delete pvc data-madang-1 data-madang-2
#   kubectl scale statefulset madang --replicas=3
apiVersion: batch/v1
kind: Job
metadata:
  name: madang-recover
  labels: { app: madang }
spec:
  # A failure needs a person. The log names the folder with the old data: give that to the next try.
  backoffLimit: 0
  template:
    metadata:
      # Not the label of the nodes: the services would send clients here.
      labels: { app: madang-recover }
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7300
        runAsGroup: 7300
        fsGroup: 7300
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: recover
          image: madang:0.4.0
          # If the nodes keep uploaded files in a store, copy their MADANG_FILES__… variables here.
          # For a backup, copy those of the CronJob in madang.yaml, and write:
          #   args: [restore, "s3://chat-backups/madang", --set-aside]
          args: [recover, /var/lib/madang, --set-aside]
          resources:
            requests: { cpu: "1", memory: 1Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/madang }
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: data-madang-0 }
