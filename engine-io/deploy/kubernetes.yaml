apiVersion: v1
kind: Service
metadata:
  name: limits
spec:
  clusterIP: None                     # A headless service makes DNS return each pod's address.
  publishNotReadyAddresses: true      # Pods must discover each other before they can become ready.
  selector: {app: limits}
  ports:
    - {name: gossip, port: 7400, protocol: UDP}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: limits
spec:
  serviceName: limits
  replicas: 3
  podManagementPolicy: Parallel       # The pods of a new cluster start together.
  selector:
    matchLabels: {app: limits}
  template:
    metadata:
      labels: {app: limits}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 15   # Must exceed hearsay.closeTimeout (default 5 s).
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001              # The image does not need a passwd entry for this UID.
        runAsGroup: 10001
        fsGroup: 10001                # Makes the mounted key readable by the node.
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: limits
          image: registry.example.com/hearsay:1   # Built from the Dockerfile in this directory.
          args: [node, --discovery, 'dns:limits:7400', --key-file, /keys/cluster.key, --metrics, '0.0.0.0:9100']
          ports:
            - {name: gossip, containerPort: 7400, protocol: UDP}
            - {name: metrics, containerPort: 9100}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          readinessProbe:             # Succeeds while the node has the tables and is healthy.
            httpGet: {path: /ready, port: metrics}
          livenessProbe:              # Succeeds while the engine is running.
            httpGet: {path: /live, port: metrics}
            initialDelaySeconds: 30
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            limits: {memory: 512Mi}   # Includes the heap, the message log and /dev/shm.
          volumeMounts:
            - {name: shm, mountPath: /dev/shm}
            - {name: key, mountPath: /keys, readOnly: true}
      volumes:
        - name: shm
          emptyDir: {medium: Memory, sizeLimit: 64Mi}
        - name: key
          secret: {secretName: limits-key, defaultMode: 0440}
