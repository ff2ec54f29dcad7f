# Coffer under Flux (docs/start/install-in-kubernetes.md#install-from-git-gitops). Change the image, and put this file into the folder `coffer`.
apiVersion: v1
kind: Namespace
metadata:
  name: coffer
  annotations:
    # Deleting the namespace deletes the volumes and the seal key.
    kustomize.toolkit.fluxcd.io/prune: disabled
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: coffer
  namespace: coffer
spec:
  # The volumes, the seal key and the snapshots are named after the release.
  releaseName: coffer
  interval: 1h
  # Enough for a restore, and for restarting three nodes.
  timeout: 10m
  chart:
    spec:
      # A copy of Deploy/Helm/coffer.
      chart: charts/coffer
      sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}
  # Flux takes a correction at once, also after the last retry.
  install:
    remediation: {retries: 3}
  upgrade:
    remediation: {retries: 1}
  values:
    preset: {enabled: true}
    server:
      image: {repository: registry.example.com/coffer}
    configuration:
      files:
        shop.hcl: |
          app "shop" {
            generate "session_key" { format = "hex" }
          }
