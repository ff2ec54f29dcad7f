internal import Client
internal import CommandFramework
internal import Commands
internal import FieldCopies
internal import JSONText
internal import Primitives

/// Finds the KV fields that copy a leaked secret's fields or that those are copied from, and destroys the copies'
/// leaked versions. Marks in the custom metadata of both secrets record each copy. They can be forged, so a mark is
/// ignored if the other secret lacks the matching one.
struct LeakedCopies {
  private(set) var copies: [(link: FieldCopy, path: KVPath, leaked: LeakedVersions)] = []
  private(set) var sources: [FieldCopy] = []
  /// Messages about other KV fields that may still have the leaked value, because they copy the leaked field or are its
  /// source. A person has to replace or destroy those values.
  private(set) var failures: [String] = []
  private let call: Invocation
  private let client: APIClient

  /// Looks up the KV fields that copy the leaked fields, and those that the leaked fields are copied from.
  /// - Parameter field: the name of the leaked field, or empty if all fields have leaked.
  init(of target: KVPath, _ leaked: LeakedVersions, field: String, _ call: Invocation, _ client: APIClient) {
    self.call = call
    self.client = client.withUntrustedPaths
    for link in FieldCopy.into(target.address, metadata: leaked.metadata)
    where field.isEmpty || link.target.field == field {
      let command =
        "coffer emergency revoke \(namespaceFlag)-field=\(PlainText.shellWord(link.source.field)) "
        + "\(PlainText.shellWord(link.source.secret)) -- COMMAND"
      switch try? CopiedSecret.confirms(link, at: link.source, area: "metadata", client) {
      case true?:
        sources.append(link)
        failures.append("\(link.target) is a copy. Replace it at its source, with all other copies: \(command)")
      case nil: failures.append("Unknown: whether \(link.target) is a copy. If so, replace its source: \(command)")
      case false?: break
      }
    }
    for link in FieldCopy.from(target.address, metadata: leaked.metadata)
    where field.isEmpty || link.source.field == field {
      do throws(CommandFailure) { try add(link, value: leaked.value) } catch {
        failures.append("Unknown: whether the copy \(link.target) has the leaked value: \(error.message)")
      }
    }
  }

  private var namespaceFlag: String {
    client.configuration.namespace.isEmpty ? "" : "-namespace=\(PlainText.shellWord(client.configuration.namespace)) "
  }

  private mutating func add(_ link: FieldCopy, value: JSONValue?) throws(CommandFailure) {
    let path: KVPath? = try call.attempt { () throws(APIError) in
      guard try CopiedSecret.confirms(link, at: link.target, area: "metadata", client) else { return nil }
      return try CopiedSecret.locate(link.target.secret, client)
    }
    guard let path else { return }
    let leaked = try LeakedVersions(call, client, path, field: link.target.field) { value == nil || $0 == value }
    if !leaked.numbers.isEmpty { return copies.append((link, path, leaked)) }
    failures.append(
      "The copy \(link.target) is behind. Run \"coffer config apply\". If an older value has leaked, leave out -field")
  }

  /// Destroys the leaked versions of each KV secret that copies a leaked field and has received the new value. The
  /// leaked secret itself must already have it.
  mutating func destroy(source: KVPath) {
    if copies.isEmpty { return }
    let new = (try? CopiedSecret(source.address, client))?.fields
    let lagging = CopiedSecret.lagging(copies.map(\.link), client, sleep: call.environment.sleep) {
      $1.fields?[$0.target.field]?.sortedByName != new?[$0.source.field]?.sortedByName
    }
    for (link, path, leaked) in copies {
      // Never destroy the newest version of a KV secret that copies the leaked field, because that version also has the
      // application's other fields.
      let isReplaced =
        (try? CopiedSecret(path.address, client)).map { !leaked.numbers.contains($0.version) } ?? false
      guard isReplaced, !lagging.contains(link) else {
        failures.append(
          "The copy \(link.target) has no new value. Run \"coffer config apply\", and then: coffer kv destroy "
            + namespaceFlag + "-versions=\(leaked.numbers.map(String.init).joined(separator: ",")) "
            + PlainText.shellWord(path.address))
        continue
      }
      do throws(CommandFailure) {
        try leaked.destroy(at: path, call, client)
        call.print("Destroyed \(leaked.text) of the copy \(link.target).")
      } catch { failures.append("\(link.target): \(error.message)") }
    }
  }
}
