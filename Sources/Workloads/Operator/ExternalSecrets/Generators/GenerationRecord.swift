internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// The record of what an ExternalSecret's generators have made for a Secret. It is stored in an annotation of the
/// Secret, so it changes atomically with the data, and the operator's next leader can read it.
struct GenerationRecord {
  let credentials: [CurrentCredential]
  /// When to replace the generated credentials, ahead of the earliest expiry. Nil if none of them expires.
  let renewal: Timestamp?
  /// When each of the credentials ends, if it does, and if the record tells.
  let ends: [Timestamp?]
  /// The keys that the ExternalSecret has written to the Secret. `hash` is the hash of these keys and their values.
  private let keys: [String]
  private let hash: String
  /// The hash of the data that the ExternalSecret has read from secret stores, as opposed to generators.
  let stored: String
  /// For each key of the Secret whose template reads a generated value, such as a password, the digest of everything
  /// else that it has read.
  var reads: StringMap<String> = [:]
  /// What a record can have instead: digests of these keys with a placeholder for the generated values.
  private(set) var placeholderResults: StringMap<String> = [:]

  /// Returns the name of the annotation with an ExternalSecret's record. Each resource has its own, because several can
  /// merge into one Secret.
  static func annotation(of resource: ExternalSecret) -> String {
    "generated.coffer.dev/" + DataHash.digest(resource.name.name).prefix(16)
  }

  init(_ sources: SourceReader.Result, written: SecretData, now: Timestamp) {
    credentials = sources.credentials
    renewal = Self.renewal(of: credentials, now: now)
    ends = credentials.map(\.end)
    keys = written.keys.sorted(by: <)
    hash = DataHash.ofData(written)
    stored = DataHash.ofData(sources.stored)
  }

  init?(in secret: KubernetesObject, of resource: ExternalSecret) {
    guard let text = secret.annotations[Self.annotation(of: resource)],
      let json = (try? JSONParser.parse(text))?.objectValue
    else { return nil }
    credentials = (json["credentials"]?.arrayValue ?? []).map(CurrentCredential.init(json:))
    renewal = json.text("renewal").flatMap { Timestamp(rfc3339: $0) }
    let texts = json["ends"]?.arrayValue ?? credentials.map { _ in json["leaseEnd"] ?? .null }
    ends = texts.map { $0.stringValue.flatMap { Timestamp(rfc3339: $0) } }
    keys = json.texts("keys")
    hash = json.text("hash") ?? ""
    stored = json.text("stored") ?? ""
    reads = json.textMap("reads")
    placeholderResults = json.textMap("inputs")
  }

  /// Returns when to replace new credentials: after two thirds of the shortest lifetime among them.
  static func renewal(of credentials: [CurrentCredential], now: Timestamp) -> Timestamp? {
    credentials.compactMap(\.end).min().map { now + TimeSpan(nanoseconds: ($0 - now).nanoseconds / 3 * 2) }
  }

  var text: String {
    var json: JSONObject = [
      "credentials": .array(credentials.map(\.json)), "renewal": .string(renewal?.rfc3339 ?? ""),
      "keys": .strings(keys), "hash": .string(hash), "stored": .string(stored),
      "reads": .object(JSONObject(reads.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) })),
    ]
    if ends.contains(where: { $0 != nil }) { json["ends"] = .strings(ends.map { $0?.rfc3339 ?? "" }) }
    return JSONText(json).string
  }

  /// Whether the keys that the ExternalSecret wrote to the Secret are unchanged. Keys of other writers are ignored.
  func isIntact(in secret: KubernetesObject) -> Bool {
    DataHash.ofData(secret.secretData.filter { keys.contains($0.key) }) == hash
  }
}
