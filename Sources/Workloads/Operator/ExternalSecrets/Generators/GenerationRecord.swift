internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// What generators have made for a Secret. It is an annotation of the Secret, so it changes together with
/// the data, and the next leader knows it.
struct GenerationRecord {
  let credentials: [CurrentCredential]
  /// When to replace them, because the first one ends soon.
  let renewal: Timestamp?
  /// The keys that the resource has written, and their hash.
  private let keys: [String]
  private let hash: String
  /// The hash of what it has read from stores.
  let stored: String
  /// See `KeptValues.inputs`.
  var inputs: StringMap<String> = [:]

  /// Several resources can merge into one Secret.
  static func annotation(of resource: ExternalSecret) -> String {
    "generated.coffer.dev/" + DataHash.digest(resource.name.name).prefix(16)
  }

  init(_ sources: SourceReader.Result, written: SecretData, now: Timestamp) {
    credentials = sources.credentials
    renewal = Self.renewal(of: credentials, now: now)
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
    keys = json.texts("keys")
    hash = json.text("hash") ?? ""
    stored = json.text("stored") ?? ""
    inputs = json.textMap("inputs")
  }

  /// After two thirds of the shortest life.
  static func renewal(of credentials: [CurrentCredential], now: Timestamp) -> Timestamp? {
    credentials.compactMap(\.end).min().map { now + TimeSpan(nanoseconds: ($0 - now).nanoseconds / 3 * 2) }
  }

  var text: String {
    let json: JSONObject = [
      "credentials": .array(credentials.map(\.json)), "renewal": .string(renewal?.rfc3339 ?? ""),
      "keys": .strings(keys), "hash": .string(hash), "stored": .string(stored),
      "inputs": .object(JSONObject(inputs.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) })),
    ]
    return JSONText(json).string
  }

  /// Whether the keys of the resource are as it wrote them. Those of others do not count.
  func isIntact(in secret: KubernetesObject) -> Bool {
    DataHash.ofData(secret.secretData.filter { keys.contains($0.key) }) == hash
  }
}
