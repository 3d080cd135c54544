# A program in any language that joins the cluster of kubernetes.yaml through a gateway in its own pod.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
spec:
  replicas: 2
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001                # Makes the mounted key and token readable.
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: gateway
          restartPolicy: Always       # A sidecar starts before the program, and stops after it.
          image: registry.example.com/hearsay:1
          args: [gateway, --token-file, /token/token, --discovery, 'dns:limits:7400', --key-file, /keys/cluster.key, --metrics, '0.0.0.0:9100']
          ports:
            - {name: gossip, containerPort: 7400, protocol: UDP}
            - {name: metrics, containerPort: 9100}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          startupProbe:               # The program starts when the gateway has the tables.
            httpGet: {path: /ready, port: metrics}
            periodSeconds: 1
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /live, port: metrics}
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: shm, mountPath: /dev/shm}
            - {name: key, mountPath: /keys, readOnly: true}
            - {name: token, mountPath: /token, readOnly: true}
      containers:
        - name: worker
          image: registry.example.com/worker:1   # Calls http://127.0.0.1:7480 with the token in /token/token.
          volumeMounts:
            - {name: token, mountPath: /token, readOnly: true}
      volumes:
        - name: shm
          emptyDir: {medium: Memory, sizeLimit: 64Mi}
        - name: key
          secret: {secretName: limits-key, defaultMode: 0440}
        - name: token
          secret: {secretName: worker-token, defaultMode: 0440}
