internal import Client
internal import Commands
internal import ConfigurationAsCode
internal import FieldCopies
internal import JSONText
internal import Primitives

/// An entry in a configuration plan for a copied field that is missing or differs from its declaration.
struct CopyChange {
  let secret: ApplicationSecret
  let copy: FieldCopy
  /// Who can read the value once the copy is made. Nil if the copy exists already.
  var readers: [String]?
  /// Why the copy cannot be made at present. Other changes of the plan may still create its source.
  var obstacle: String?
  var replacesOwnValue: Bool = false

  static func all(_ declared: DeclaredConfiguration, _ client: APIClient, warn: (String) -> Void) -> [CopyChange] {
    declared.secretsWithCopies.flatMap { secret in
      secret.copies.compactMap { copy in
        var change = CopyChange(secret: secret, copy: copy, readers: declared.readers(of: secret))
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
    // Fall back to comparing field names, so that a plan for a pull request needs no permission to read values.
    guard try isDone(in: "subkeys", client) else { return false }
    warn("Unknown: whether \(copy.target) equals its source, because the token may not read both.")
    return true
  }

  private mutating func isDone(in area: String, _ client: APIClient) throws(APIError) -> Bool {
    let target = try CopiedSecret(copy.target.secret, area: area, client)
    if target.incoming.contains(copy) { readers = nil }
    replacesOwnValue = readers != nil && target.fields?[copy.target.field] != nil
    let source = try CopiedSecret(copy.source.secret, area: area, client)
    return try source.value(for: copy).sortedByName == target.fields?[copy.target.field]?.sortedByName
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
