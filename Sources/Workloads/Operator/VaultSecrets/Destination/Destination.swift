internal import JSONText
internal import KubernetesClient
internal import Primitives

/// The field `destination`: which Secret to write, and how.
struct Destination {
  let name: ObjectName
  let isCreated: Bool
  let overwrites: Bool
  let type: String
  let labels: StringMap<String>
  let annotations: StringMap<String>

  init(_ owner: KubernetesObject) {
    let spec = owner.spec.object("destination")
    name = ObjectName(namespace: owner.name.namespace, name: spec.text("name"))
    isCreated = spec.flag("create")
    overwrites = spec.flag("overwrite")
    type = spec.text("type").isEmpty ? "Opaque" : spec.text("type")
    labels = spec.textMap("labels").merging(OwnerLabels.labels(owner)) { $1 }
    annotations = spec.textMap("annotations")
  }
}

/// The labels that mark a Secret as written for a resource.
package enum OwnerLabels {
  /// Has the uid of the resource.
  package static let uid = "secrets.hashicorp.com/vso-ownerRefUID"
  /// Selects all Secrets that were written for resources of this group.
  package static let selector = "app.kubernetes.io/managed-by=hashicorp-vso"

  private static let common: StringMap<String> = [
    "app.kubernetes.io/name": "vault-secrets-operator", "app.kubernetes.io/managed-by": "hashicorp-vso",
    "app.kubernetes.io/component": "secret-sync",
  ]

  static func labels(_ owner: KubernetesObject) -> StringMap<String> {
    var labels = common
    labels[uid] = owner.uid
    return labels
  }

  /// Whether the Secret belongs to any resource.
  static func isOwned(_ secret: KubernetesObject) -> Bool {
    let labels = secret.labels
    return labels[uid] != nil && common.allSatisfy { labels[$0.key] == $0.value }
  }

  static func isOwned(_ secret: KubernetesObject, by owner: KubernetesObject) -> Bool {
    isOwned(secret) && secret.labels[uid] == owner.uid && secret.owners.count == 1
      && secret.owners[0]["uid"] == .string(owner.uid)
  }
}
