internal import JSONText
package import KubernetesClient
internal import Primitives
internal import ResourceDefinitions

/// Decides which resource may write a Secret, because two writers would erase each other's keys.
///
/// The rule covers the resources of both the Vault Secrets Operator and the External Secrets Operator. An owner
/// reference on the Secret decides first. Without one, a resource that has written the Secret wins, and then the
/// oldest.
package enum SecretClaims {
  private struct Claim {
    let object: KubernetesObject
    let kind: String
    let secret: String
    /// Whether the resource's status shows that it has written the Secret before.
    let isWriter: Bool

    init?(_ type: ResourceType, _ object: KubernetesObject) {
      self.object = object
      kind = type.kind
      guard !object.isBeingDeleted else { return nil }
      guard type == .externalSecret else {
        secret = object.spec["destination"]?["name"]?.stringValue ?? ""
        isWriter = object.status["lastGeneration"]?.int64Value == object.generation
        return
      }
      if object.spec["target"]?["creationPolicy"] == "None" { return nil }
      secret = object.spec["target"]?["name"]?.stringValue.flatMap { $0.isEmpty ? nil : $0 } ?? object.name.name
      isWriter = object.status["binding"]?["name"] == .string(secret)
    }

    func precedes(_ other: Claim) -> Bool {
      if isWriter != other.isWriter { return isWriter }
      let epoch = Timestamp(seconds: 0)
      return (object.creationTime ?? epoch, object.uid) < (other.object.creationTime ?? epoch, other.object.uid)
    }
  }

  private static let writers: [ResourceType] = ResourceKind.types(.writesSecret)

  /// Returns the kind and name of another resource that has the right to the Secret, or nil if `object` may write it.
  /// ExternalSecrets are not rivals of each other here: they can merge into one Secret, and have their own rules.
  package static func rival(
    of object: KubernetesObject, _ type: ResourceType, for secret: KubernetesObject, _ attempt: Attempt
  ) -> String? {
    let types = writers.filter { $0 != .externalSecret || $0 != type }
    let owners = secret.owners.filter { owner in types.contains { owner["kind"] == .string($0.kind) } }
    // An ExternalSecret also takes over Secrets whose owner is not a controller, so its own owner reference does not
    // settle the claim if a rival has one, too.
    let isOwn = secret.owners.contains { $0["uid"] == .string(object.uid) }
    if isOwn, type != .externalSecret || owners.isEmpty { return nil }
    if let owner = owners.first {
      return "\(owner["kind"]?.stringValue ?? "") \(owner["name"]?.stringValue ?? "")"
    }
    guard let own = Claim(type, object) else { return nil }
    let others = types.flatMap { other in
      attempt.objects(other, namespace: object.name.namespace).compactMap { Claim(other, $0) }
    }
    let earlier = others.filter { $0.object.uid != object.uid && $0.secret == own.secret && $0.precedes(own) }
    return earlier.min { $0.precedes($1) }.map { "\($0.kind) \($0.object.name.name)" }
  }
}
