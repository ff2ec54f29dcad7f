apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultPKISecret
metadata: {name: tls}
spec:
  mount: certificates
  role: billing
  commonName: billing.example.com
  vaultAuthRef: billing-certificates
  destination: {name: tls, create: true, type: kubernetes.io/tls}
