internal import Client
internal import Commands
internal import ConfigurationAsCode
internal import FieldCopies
internal import JSONText
internal import Primitives

/// An entry in the plan of `config apply` for a KV field that is declared as a copy of another field, but is missing or
/// out of date.
struct CopyChange {
  let secret: ApplicationSecret
  let copy: FieldCopy
  /// Who can read a KV field's value once it is copied into the application's secret. Nil if the copy exists already.
  var readers: [String]?
  /// Why the KV field cannot be copied at present. Other changes that `config apply` plans may still create the source
  /// field.
  var obstacle: String?
  var replacesOwnValue: Bool = false

  static func all(_ declared: DeclaredConfiguration, _ client: APIClient, warn: (String) -> Void) -> [CopyChange] {
    let secrets = declared.secretsWithCopies
    if secrets.isEmpty { return [] }
    let readers = declared.applicationReaders
    return secrets.flatMap { secret in
      secret.copies.compactMap { copy in
        var change = CopyChange(secret: secret, copy: copy, readers: readers[secret.namespace + secret.app] ?? [])
        do throws(APIError) {
          if try change.isDone(client.forCopies(in: secret.namespace), warn) { return nil }
        } catch { change.obstacle = error.causeForCopy }
        return change
      }
    }
  }

  private mutating func isDone(_ client: APIClient, _ warn: (String) -> Void) throws(APIError) -> Bool {
    do throws(APIError) { return try isDone(in: "data", client) } catch {
      guard error.status == 403 else { throw error }
    }
    // If the token may not read the KV values, compare only field names, so that a configuration plan for a pull
    // request needs no permission to read values.
    guard try isDone(in: "subkeys", client) else { return false }
    warn("Unknown: whether \(copy.target) equals its source, because the token may not read both.")
    return true
  }

  private mutating func isDone(in area: String, _ client: APIClient) throws(APIError) -> Bool {
    let target = try CopiedSecret(copy.target.secret, area: area, client)
    if target.incoming.contains(copy) { readers = nil }
    replacesOwnValue = readers != nil && target.fields?[copy.target.field] != nil
    let source = try CopiedSecret(copy.source.secret, area: area, client)
    return try source.value(for: copy, client).sortedByName == target.fields?[copy.target.field]?.sortedByName
      && readers == nil && source.outgoing.contains(copy)
  }

  var lines: [String] {
    var lines: [String] = [
      "\(readers == nil ? "~" : "+") copy \(secret.namespace)\(copy.target)", "    from \(copy.source)",
    ]
    if let readers { lines += (["application \"\(secret.app)\""] + readers).map { "    gains the value: \($0)" } }
    if replacesOwnValue { lines.append("    replaces the value that the field has now") }
    if let obstacle { lines.append("    at present, \(obstacle)") }
    return lines
  }

  var json: JSONValue {
    [
      "secret": .string(secret.title), "key": .string(copy.target.field), "from": .string(copy.source.description),
      "new": .bool(readers != nil), "readers": .strings(readers ?? []), "obstacle": .string(obstacle ?? ""),
    ]
  }
}
