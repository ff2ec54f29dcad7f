internal import Client
internal import CommandFramework
internal import FieldCopies
internal import JSONText
internal import Primitives

extension RotatingSecret {
  /// The fields of other KV secrets that are kept as copies of the fields that this rotation has replaced.
  var copies: [FieldCopy] {
    FieldCopy.from(settings.target.address, metadata: metadata).filter { copy in
      replaced[copy.source.field].map { $0 != data[copy.source.field] } ?? false
    }
  }

  /// Returns an error message if one of the fields to rotate is a copy of another secret's field. `config apply -watch`
  /// would overwrite that field with the old value again, after the old value was revoked.
  func refusal(ofCopyAmong fields: [String]) -> String? {
    if settings.ignoresCopies { return nil }
    return FieldCopy.into(settings.target.address, metadata: metadata).first { fields.contains($0.target.field) }
      .map { "\($0.target) is a copy of \($0.source). Rotate that" }
  }

  /// Updates the KV fields that copy the rotated fields, or waits for `config apply -watch` to do so. Returns an error
  /// message, or nil if no copy has the old value any more.
  func lagOfCopies() -> String? {
    if settings.ignoresCopies { return nil }
    if let failure = settings.updateCopies().first { return "The new value is published. " + failure }
    if copies.isEmpty { return nil }
    let client: APIClient
    do throws(APIError) { client = try settings.target.inOwnNamespace(settings.client).client } catch {
      return "The new value is published, but its copies cannot be checked: \(error.summary)"
    }
    let lagging = CopiedSecret.lagging(copies, client, sleep: settings.call.environment.sleep) {
      $1.fields?[$0.target.field]?.sortedByName == replaced[$0.source.field]?.sortedByName
    }
    guard let first = lagging.first else { return nil }
    return "The new value is published, but these copies have the old one or the token may not read them: "
      + lagging.map(\.target.description).joined(separator: ", ")
      + ". Run \"coffer config apply\". If one is not in use, remove its mark at the source: "
      + "coffer kv metadata patch -remove-custom-metadata=\(first.markOfSource.name) \(settings.target.address)"
  }
}
