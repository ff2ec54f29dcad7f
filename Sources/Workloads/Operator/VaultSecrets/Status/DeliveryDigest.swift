internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// The value of `status.secretMAC` for a resource that requests credentials: a digest of the request, and one of the
/// delivered data. They share the field, because the Vault Secrets Operator's CRDs have no other one for the request.
struct DeliveryDigest {
  /// The spec fields of a VaultDynamicSecret or VaultPKISecret whose change needs no new credential.
  private static let bookkeeping: [String] = [
    "allowStaticCreds", "clear", "expiryOffset", "refreshAfter", "renewalPercent", "revoke", "rolloutRestartTargets",
    "syncConfig",
  ]
  /// The lengths of the request's digest and the data's digest, in characters of Base64.
  private static let requestLength: Int = 8
  private static let dataLength: Int = 44

  let request: String
  let data: String
  /// Of the SecretTransformations that the resource names. Empty if it names none, or the digest lacks this part.
  var shared: String
  private let mark: String

  /// Computes the digests of a resource's request for a credential, and of the data that was written to its Secret.
  /// - Parameter spec: the resource's spec, or nil if the data was delivered for an earlier spec.
  init(_ data: StringMap<[UInt8]>, spec: JSONObject?, shared: String, _ key: ContentDigestKey) {
    self.shared = shared
    request = Self.request(spec ?? [:], key)
    self.data = key.digest(data)
    mark = key.mark
  }

  /// Parses a resource's `status.secretMAC`. Returns nil before the first sync, and for digests of another form, such as
  /// those of other operators.
  init?(of object: KubernetesObject, _ key: ContentDigestKey) {
    guard let rest = object.status.text("secretMAC").after(prefix: key.mark),
      [0, Self.requestLength].contains(rest.utf8.count - Self.requestLength - Self.dataLength)
    else { return nil }
    request = String(rest.prefix(Self.requestLength))
    shared = String(rest.dropFirst(Self.requestLength).dropLast(Self.dataLength))
    data = String(rest.suffix(Self.dataLength))
    mark = key.mark
  }

  /// `data` comes last, because it ends with padding. The Vault Secrets Operator stops checking a Secret whose digest is
  /// not valid Base64.
  var text: JSONValue { .string(mark + request + shared + data) }

  /// Returns the value of `shared` for the specs of these SecretTransformations.
  static func shared(_ specs: [JSONValue], _ key: ContentDigestKey) -> String {
    specs.isEmpty ? "" : String(key.digest(["shared": JSONText(sorting: .array(specs)).bytes]).prefix(requestLength))
  }

  /// Whether the spec still requests the same credential as when this digest was made.
  func isFor(_ spec: JSONObject, _ key: ContentDigestKey) -> Bool { request == Self.request(spec, key) }

  private static func request(_ spec: JSONObject, _ key: ContentDigestKey) -> String {
    var asked = JSONObject(members: spec.members.filter { !bookkeeping.contains($0.name) })
    var destination = spec.object("destination")
    for name in ["annotations", "labels", "overwrite"] { destination[name] = nil }
    asked["destination"] = .object(destination)
    return String(key.digest(["spec": JSONText(sorting: .object(asked)).bytes]).prefix(requestLength))
  }
}
