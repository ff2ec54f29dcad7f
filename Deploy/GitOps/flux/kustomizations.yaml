# Applies Coffer first, and then the workloads with the output of `coffer app manifests` (docs/start/install-in-kubernetes.md#install-from-git-gitops).
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: coffer
  namespace: flux-system
spec:
  interval: 1h
  retryInterval: 1m
  timeout: 10m
  sourceRef: {kind: GitRepository, name: flux-system}
  path: coffer
  prune: true
  wait: true
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: applications
  namespace: flux-system
spec:
  # Coffer's operator creates the definitions of its resources.
  dependsOn: [{name: coffer}]
  interval: 1h
  retryInterval: 1m
  timeout: 5m
  sourceRef: {kind: GitRepository, name: flux-system}
  path: applications
  prune: true
  wait: true
  # A secret that does not arrive keeps this Kustomization from being ready. This needs Flux 2.5.
  healthCheckExprs:
    - apiVersion: secrets.hashicorp.com/v1beta1
      kind: VaultStaticSecret
      current: &ready status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
    - {apiVersion: secrets.hashicorp.com/v1beta1, kind: VaultDynamicSecret, current: *ready}
    - {apiVersion: secrets.hashicorp.com/v1beta1, kind: VaultPKISecret, current: *ready}
    - {apiVersion: secrets.hashicorp.com/v1beta1, kind: VaultAuth, current: *ready}
    - {apiVersion: secrets.hashicorp.com/v1beta1, kind: VaultConnection, current: *ready}
    - {apiVersion: secrets.hashicorp.com/v1beta1, kind: SecretTransformation, current: *ready}
