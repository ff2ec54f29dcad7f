internal import KubernetesClient
internal import Primitives

/// Why a Secret stays as it is.
struct OmissionReason: Sendable, Equatable {
  let text: String
  /// A program goes on changing the Secret, so copies of it must follow.
  var isMaintained = false
}

/// Decides which Secrets stay in the cluster only: those that a program makes, renews or needs before Coffer runs.
struct SecretSelection: Sendable {
  /// Only these namespaces; all if empty.
  var namespaces: [String] = []
  /// Namespaces, and Secrets as NAMESPACE/NAME, that a person left out.
  var omitted: [String] = []
  /// Includes Secrets of Helm charts.
  var includesHelm = false

  /// Their Secrets are needed while nothing can be delivered. Coffer's own manifests use the last one.
  private static let early = ["kube-system", "kube-public", "kube-node-lease", "coffer"]

  func includes(namespace: String) -> Bool { namespaces.isEmpty || namespaces.contains { $0 == namespace } }

  /// Typing errors would migrate too many Secrets, or none.
  func check(_ names: [ObjectName]) throws(ClusterSecret.Invalid) {
    for namespace in namespaces where !names.contains(where: { $0.namespace == namespace }) {
      throw ClusterSecret.Invalid(description: "-from=\(namespace): there are no Secrets in this namespace")
    }
    for text in omitted where !names.contains(where: { $0.namespace == text || $0.description == text }) {
      throw ClusterSecret.Invalid(description: "-skip=\(text): there is no such Secret or namespace")
    }
  }

  /// Nil if the Secret is migrated.
  func reason(_ secret: ClusterSecret) -> OmissionReason? {
    let object = secret.object
    if omitted.contains(where: { $0 == object.name.namespace || $0 == object.name.description }) {
      return OmissionReason(text: "left out by -skip")
    }
    if let owner = Self.maintainer(secret) { return OmissionReason(text: owner, isMaintained: true) }
    if let text = Self.specialPurpose(secret) { return OmissionReason(text: text) }
    if namespaces.isEmpty, let early = Self.early.first(where: { $0 == object.name.namespace }) {
      return OmissionReason(text: "needed before Coffer runs (-from=\(early) includes them)")
    }
    if object.annotations["meta.helm.sh/release-name"] != nil, !includesHelm {
      return OmissionReason(text: "made by a Helm chart, which would write them again (-helm includes them)")
    }
    return nil
  }

  private static func maintainer(_ secret: ClusterSecret) -> String? {
    let object = secret.object
    if let owner = object.owners.first(where: { $0["kind"]?.stringValue != "SealedSecret" }) {
      return "made by their \(owner["kind"]?.stringValue ?? "owner")"
    }
    if object.labels["app.kubernetes.io/managed-by"] == "hashicorp-vso"
      || object.labels["reconcile.external-secrets.io/managed"] != nil
    {
      return "delivered by an operator already"
    }
    let isCertificate =
      object.annotations["cert-manager.io/certificate-name"] != nil
      || ManagedFields(object).writers.contains { $0.hasPrefix("cert-manager") }
    return isCertificate ? "made by cert-manager" : nil
  }

  private static func specialPurpose(_ secret: ClusterSecret) -> String? {
    let object = secret.object
    if secret.type == "kubernetes.io/service-account-token"
      || object.annotations["kubernetes.io/service-account.name"] != nil
    {
      return "tokens of ServiceAccounts"
    }
    if secret.type == "bootstrap.kubernetes.io/token" { return "tokens with which nodes join the cluster" }
    if secret.type == "helm.sh/release.v1" { return "Helm's records of releases" }
    if object.labels["sealedsecrets.bitnami.com/sealed-secrets-key"] != nil {
      return "keys that decrypt SealedSecrets"
    }
    if object.isBeingDeleted { return "being deleted" }
    return secret.data.isEmpty ? "without values" : nil
  }
}
