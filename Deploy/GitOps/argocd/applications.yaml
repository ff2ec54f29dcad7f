# The workloads, with the output of `coffer app manifests` (docs/start/install-in-kubernetes.md#install-from-git-gitops). Change `repoURL` and the path.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: applications
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/lab/cluster.git
    targetRevision: HEAD
    path: applications
  destination:
    server: https://kubernetes.default.svc
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    # In a new cluster, the resources' definitions exist only after Coffer's operator has started.
    retry:
      limit: 60
      refresh: true
      backoff: {duration: 10s, factor: 2, maxDuration: 1m}
