# Coffer under the Helm controller of k3s (docs/start/install-in-kubernetes.md#install-from-git-gitops). Change `chart` and the image.
apiVersion: helm.cattle.io/v1
kind: HelmChart
metadata:
  # This is the name of the release. The volumes, the seal key and the snapshots are named after it.
  name: coffer
  namespace: kube-system
spec:
  chart: oci://registry.example.com/charts/coffer
  # Without it, a change of the values can also upgrade Coffer.
  version: 0.6.0
  targetNamespace: coffer
  createNamespace: true
  # After a refused change, the default `reinstall` uninstalls the running server, and `abort` refuses the correction.
  failurePolicy: retry
  valuesContent: |
    preset: {enabled: true}
    server:
      image: {repository: registry.example.com/coffer}
    configuration:
      files:
        shop.hcl: |
          app "shop" {
            generate "session_key" { format = "hex" }
          }
