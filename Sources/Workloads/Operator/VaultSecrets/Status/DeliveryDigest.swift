internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// `status.secretMAC` of a resource whose request makes a credential: what was asked for, and what was delivered. The
/// definitions of the Vault Secrets Operator have no other place for the first.
struct DeliveryDigest {
  /// Fields of the resource whose change needs no new credential.
  private static let bookkeeping: [String] = [
    "allowStaticCreds", "clear", "expiryOffset", "refreshAfter", "renewalPercent", "revoke", "rolloutRestartTargets",
    "syncConfig",
  ]
  /// Characters of Base64 without padding.
  private static let requestLength: Int = 8
  private static let dataLength: Int = 44

  let request: String
  let data: String
  private let mark: String

  /// - Parameter spec: nil if the data is for an earlier one.
  init(_ data: StringMap<[UInt8]>, spec: JSONObject?, _ key: ContentDigestKey) {
    request = Self.request(spec ?? [:], key)
    self.data = key.digest(data)
    mark = key.mark
  }

  /// Nil before the first sync, and for the digests of other operators and of Coffer 0.2.
  init?(of object: KubernetesObject, _ key: ContentDigestKey) {
    guard let rest = object.status.text("secretMAC").after(prefix: key.mark),
      rest.utf8.count == Self.requestLength + Self.dataLength
    else { return nil }
    request = String(rest.prefix(Self.requestLength))
    data = String(rest.dropFirst(Self.requestLength))
    mark = key.mark
  }

  var text: JSONValue { .string(mark + request + data) }

  /// Whether the resource still asks for the same.
  func isFor(_ spec: JSONObject, _ key: ContentDigestKey) -> Bool { request == Self.request(spec, key) }

  private static func request(_ spec: JSONObject, _ key: ContentDigestKey) -> String {
    var asked = JSONObject(members: spec.members.filter { !bookkeeping.contains($0.name) })
    var destination = spec.object("destination")
    for name in ["annotations", "labels", "overwrite"] { destination[name] = nil }
    asked["destination"] = .object(destination)
    return String(key.digest(["spec": JSONText(sorting: .object(asked)).bytes]).prefix(requestLength))
  }
}
