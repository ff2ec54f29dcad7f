# Coffer under Argo CD (docs/start/install-in-kubernetes.md#install-from-git-gitops). Change `repoURL` and the paths.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: coffer
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example.com/lab/cluster.git
    targetRevision: HEAD
    # A copy of Deploy/Helm/coffer.
    path: charts/coffer
    helm:
      # The volumes, the seal key and the snapshots are named after the release. By default, it has the Application's name.
      releaseName: coffer
      valueFiles: [/coffer/values.yaml]
  destination:
    server: https://kubernetes.default.svc
    namespace: coffer
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    syncOptions: [CreateNamespace=true]
    # Argo CD repeats a refused commit before it takes the correction: five times by default.
    retry:
      limit: 1
      backoff: {duration: 10s}
