internal import ApplicationNotes
package import FieldCopies
internal import JSONText
package import Primitives

/// The keys of a stored secret, without values.
package struct StoredSecretKeys: Sendable {
  package var keys: StringSet = []
  /// 0 if there is none.
  package var version: Int64 = 0
  package var isDeleted = false
  var isDestroyed = false
  /// Whether `delete_version_after` will delete the newest version.
  package var expires = false
  /// As its metadata says.
  package var copies: [FieldCopy] = []
  /// The earlier versions that have a generated value which the newest one lacks, oldest first.
  var versionsWithLostValues: [Int64] = []

  package init(keys: StringSet = [], version: Int64 = 0, isDeleted: Bool = false) {
    self.keys = keys
    self.version = version
    self.isDeleted = isDeleted
  }
}

/// Values that are added to an application's secret. Existing values never change.
package struct SecretAddition: Sendable {
  package let secret: ApplicationSecret
  package let generated: [GeneratedValue]
  /// Values that a person would have to enter, and that get a placeholder instead.
  package let placeholders: [EnteredValue]
  /// The version to which the values are added.
  package let version: Int64
  package var refusal: String?

  package var keys: [String] { generated.map(\.key) + placeholders.map(\.key) }

  /// New values. All are texts, since programs get them in files and environment variables.
  func values(_ random: RandomSource) -> JSONObject {
    var values = JSONObject()
    for value in generated {
      let text: String =
        switch value.format {
        case .password: random.base62(value.length)
        case .hex: Hex.encode(random.bytes(value.length))
        case .base64: Base64.encode(random.bytes(value.length))
        case .uuid: random.uuid()
        }
      values[value.key] = .string(text)
    }
    for value in placeholders { values[value.key] = .string(value.kind.placeholder) }
    return values
  }
}

extension EnteredValue.Kind {
  /// A valid value that reaches nobody: names below `.invalid` never exist (RFC 2606).
  var placeholder: String {
    switch self {
    case .text: "placeholder"
    case .number: "1"
    case .port: "65535"
    case .url: "https://placeholder.invalid"
    case .email: "placeholder@placeholder.invalid"
    case .hostname: "placeholder.invalid"
    case .boolean: "false"
    case .json: "{}"
    }
  }
}

extension Comparison {
  /// The values that have to be generated or filled with placeholders.
  /// - Parameter ended: the policies of the applications that the files no longer declare.
  package func secretChanges(
    _ declared: DeclaredConfiguration, _ server: ServerState, ended: [ConfigurationObject] = []
  ) -> [SecretAddition] {
    let histories = StringMap(ValueHistory.all(in: declared, server, ended: ended).map { ($0.policy.app, $0) }) { $1 }
    var mountTypes = server.mountTypes
    for object in declared.objects where object.kind.name == "mount" { mountTypes[object.path] = object.type }
    return declared.secrets.compactMap { secret in
      let stored = server.secrets[secret.title] ?? StoredSecretKeys()
      let generated = secret.generated.filter { !stored.keys.contains($0.key) }
      let entered = fillsPlaceholders ? secret.entered.filter { !stored.keys.contains($0.key) } : []
      if generated.isEmpty && entered.isEmpty { return nil }
      var change = SecretAddition(
        secret: secret, generated: generated, placeholders: entered, version: stored.version)
      let origin = generated.compactMap {
        histories[secret.app]?.origin(of: .init(secret: secret.address, key: $0.key))
      }
      if mountTypes["sys/mounts/\(secret.mount)"] != ConfigurationObject.versionedKV {
        change.refusal = "there is no KV engine of version 2 at \"\(secret.mount)\". Declare it, too"
      } else {
        change.refusal = Self.refusal(toAddTo: secret, stored, origin: origin.first)
      }
      return change
    }
  }

  /// Data that was encrypted with an earlier value would become unreadable.
  /// - Parameter origin: where one of the values to generate has been.
  private static func refusal(
    toAddTo secret: ApplicationSecret, _ stored: StoredSecretKeys, origin: ApplicationNotes.Value?
  )
    -> String?
  {
    let anew = "For a new value, write one yourself"
    if stored.isDestroyed { return "its newest version is destroyed. \(anew)" }
    if stored.isDeleted {
      return "its newest version is deleted. Restore it with \"coffer kv undelete -versions=\(stored.version) "
        + "\(secret.title)\""
        + (origin == nil ? ", or delete the secret with \"coffer kv metadata delete \(secret.title)\"" : ". \(anew)")
    }
    if let newest = stored.versionsWithLostValues.last {
      return "a write has removed a generated value that version \(newest) still has. Add it again with \"coffer kv "
        + "patch\". \(anew)"
    }
    guard let origin else { return nil }
    guard origin.secret != secret.address else {
      return "its value \"\(origin.key)\" was generated once, and has been moved or deleted. Bring it back, if "
        + "necessary from a snapshot. To rename an application, set its \"slug\" instead of moving its secret. \(anew)"
    }
    let old = secret.namespace + origin.secret
    return "its value \"\(origin.key)\" was generated once, in \(old). If you have renamed the application, set its "
      + "\"slug\" to the old name. Otherwise run \"coffer kv mv \(old) \(secret.title)\". \(anew)"
  }
}
