# Makes the StatefulSet in kubernetes.yaml use the certificate from cert-manager.yaml instead of a shared key.
spec:
  template:
    spec:
      containers:
        - name: limits
          args: [node, --discovery, 'dns:limits:7400', --certificates, /keys, --metrics, '0.0.0.0:9100']
      volumes:
        - name: key
          secret: {secretName: limits-tls, defaultMode: 0440}
