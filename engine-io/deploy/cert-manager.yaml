# A CA for one cluster, and a certificate that its replicas share. If you already have an issuer that provides ca.crt,
# keep only the last object.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: limits-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: limits-ca
spec:
  isCA: true
  commonName: limits-ca
  secretName: limits-ca
  duration: 87600h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}   # A new CA key needs an overlap in ca.crt.
  issuerRef: {name: limits-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: limits-ca
spec:
  ca: {secretName: limits-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: limits
spec:
  secretName: limits-tls
  duration: 720h
  uris: ['spiffe://cluster.local/ns/default/sa/limits']   # By default, only this identity may join.
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {name: limits-ca}
