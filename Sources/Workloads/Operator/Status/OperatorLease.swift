internal import JSONText
internal import KubernetesClient
package import Primitives
package import ResourceDefinitions

/// The Lease of an installation of the operator. Its leader renews it every two seconds.
package struct OperatorLease: Sendable, Equatable {
  package static let name: String = "coffer-operator"
  private static let annotation: String = "coffer.dev/serves"
  /// An operator that restarts takes its Lease again well within this time.
  private static let maxSilence: TimeSpan = .seconds(45)

  let name: ObjectName
  let lastRenewal: Timestamp
  /// Empty for all, also if the Lease does not say.
  private let namespaces: [String]
  private let families: [String]

  /// What an operator writes into its Lease, so that readers can tell several installations apart.
  package static func annotations(namespaces: [String], families: [ResourceFamily]) -> StringMap<String> {
    let scope: JSONObject = ["namespaces": .strings(namespaces), "families": .strings(families.map(\.rawValue))]
    return [annotation: JSONText(scope).string]
  }

  /// Nil for the Lease of another program. Under the chart of the Vault Secrets Operator, Coffer has that one's name.
  init?(_ lease: KubernetesObject) {
    guard lease.name.name == Self.name || lease.annotations[Self.annotation] != nil,
      let time = lease.spec["renewTime"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) })
    else { return nil }
    let scope = lease.annotations[Self.annotation].flatMap { try? JSONParser.parse($0) }
    name = lease.name
    lastRenewal = time
    namespaces = scope?["namespaces"]?.arrayValue?.compactMap(\.stringValue) ?? []
    families = scope?["families"]?.arrayValue?.compactMap(\.stringValue) ?? []
  }

  func isStale(now: Timestamp) -> Bool { now - lastRenewal > Self.maxSilence }

  func serves(_ family: ResourceFamily, in namespace: String) -> Bool {
    (families.isEmpty || families.contains(family.rawValue)) && (namespaces.isEmpty || namespaces.contains(namespace))
  }

  /// Those of the whole cluster. Nil without the right to list them.
  static func all(_ api: any KubernetesAPI) throws(KubernetesError) -> [OperatorLease]? {
    try unlessForbidden { () throws(KubernetesError) in
      try api.list(.lease, namespace: nil) { OperatorLease($0) != nil }.compactMap(OperatorLease.init)
    }
  }

  /// Empty if the namespace has none. Nil without the right to read it.
  static func read(in namespace: String, _ api: any KubernetesAPI) throws(KubernetesError) -> [OperatorLease]? {
    try unlessForbidden { () throws(KubernetesError) in
      try api.get(.lease, ObjectName(namespace: namespace, name: name)).flatMap(OperatorLease.init).map { [$0] } ?? []
    }
  }
}

/// Nil if the API server refuses the caller.
func unlessForbidden<Value>(_ read: () throws(KubernetesError) -> Value) throws(KubernetesError) -> Value? {
  do throws(KubernetesError) { return try read() } catch {
    guard error.status == 403 else { throw error }
    return nil
  }
}
