internal import JSONText
internal import KubernetesClient
internal import Primitives

extension KubernetesObject {
  /// A workload with only what the operator needs of it. A cluster can have thousands of workloads, and whole ones would
  /// need much memory.
  var workloadSummary: KubernetesObject {
    var summary = KubernetesObject(["apiVersion": .string(apiVersion), "kind": .string(kind)])
    summary.metadata = metadata
    let template = spec["template"]
    let annotations = (template?["metadata"]?["annotations"]?.objectValue?.members ?? []).filter {
      $0.name.hasPrefix("vault.hashicorp.com/")
    }
    if annotations.isEmpty { return summary }
    summary["spec"] = [
      "selector": spec["selector"] ?? [:],
      "template": [
        "metadata": ["annotations": .object(JSONObject(members: annotations))],
        "spec": ["serviceAccountName": template?["spec"]?["serviceAccountName"] ?? .null],
      ],
    ]
    return summary
  }
}
