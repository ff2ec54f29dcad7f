internal import Client
internal import Commands
internal import ConfigurationAsCode
internal import FieldCopies
internal import JSONText
internal import Primitives

/// One pass over the KV fields that configuration files declare as copies, which makes each equal to its source field.
///
/// Each target secret gets at most one new version, so that its pods restart once. A mark in the custom metadata of
/// both secrets records each copy: the source is marked before the value is written, and the target after it is read
/// back. Writes use check-and-set, so concurrent runs are safe.
struct CopyRun {
  /// How often a check-and-set write is tried, because other clients can change the secret after it was read.
  private static let attempts: Int = 3

  /// The paths, including the namespace, of the KV secrets into which this run has written copied fields.
  private(set) var written: [String] = []
  /// The error messages for KV fields that could not be updated from the fields that they copy. They keep their last
  /// value.
  private(set) var failures: [String] = []

  init(_ secrets: [ApplicationSecret], _ client: APIClient) {
    for secret in secrets {
      let client = client.forCopies(in: secret.namespace)
      do throws(APIError) { try update(secret, client) } catch {
        failures.append("The copies in \(secret.title) were not updated: \(error.causeForCopy)")
        if case .unreachable = error { return }
      }
    }
  }

  /// Removes the custom metadata that marks one KV field as a copy of another, from both secrets, once the
  /// configuration files no longer declare the copy. The copied value stays.
  static func release(_ copy: FieldCopy, _ client: APIClient) throws(APIError) {
    // The source's mark counts for nothing without the target's, and the source may not exist.
    try set([copy.markOfTarget.name: .null], at: CopiedSecret.locate(copy.target.secret, client), client)
    guard (try? CopiedSecret.confirms(copy, at: copy.source, area: "data", client)) != false else { return }
    try? set([copy.markOfSource.name: .null], at: CopiedSecret.locate(copy.source.secret, client), client)
  }

  private mutating func update(_ secret: ApplicationSecret, _ client: APIClient) throws(APIError) {
    var failure: APIError = .malformed("the secret does not keep what is written")
    for attempt in 0...Self.attempts {
      // Read the target secret before the secrets whose fields are copied into it, so that check-and-set keeps a slow
      // run from undoing a faster one.
      let target = try CopiedSecret(secret.address, client)
      if target.fields == nil, target.version > 0 { throw .malformed("its newest version is deleted") }
      let (values, refusals) = Self.values(of: secret, client)
      var fields = target.fields ?? [:]
      if values.members.allSatisfy({ fields[$0.name]?.sortedByName == $0.value.sortedByName }) {
        failures += refusals
        let marks = secret.copies.filter { values[$0.target.field] != nil && !target.incoming.contains($0) }.map(
          \.markOfTarget)
        return try Self.set(JSONObject(marks.map { ($0.name, .string($0.value)) }), at: target.path, client)
      }
      if attempt == Self.attempts { break }
      for member in values.members { fields[member.name] = member.value }
      let body: JSONObject = ["data": .object(fields), "options": ["cas": .int(target.version)]]
      do throws(APIError) {
        try client.sendVerified(APIRequest("POST", target.path.api("data"), body: body))
        if written.last != secret.title { written.append(secret.title) }
      } catch {
        guard error.status == 400 else { throw error }
        failure = error
      }
    }
    throw failure
  }

  /// Reads the KV fields that are to be copied into a secret. Each copy is first recorded in the source secret's custom
  /// metadata, so that this names every place that has the value.
  private static func values(of secret: ApplicationSecret, _ client: APIClient) -> (JSONObject, refusals: [String]) {
    var values: JSONObject = [:]
    var refusals: [String] = []
    // Read each source secret once, so that related fields, such as a user name and its password, are of one version.
    var sources: StringMap<CopiedSecret> = [:]
    for copy in secret.copies {
      do throws(APIError) {
        if sources[copy.source.secret] == nil {
          sources[copy.source.secret] = try CopiedSecret(copy.source.secret, client)
        }
        guard let source = sources[copy.source.secret] else { continue }
        let value = try source.value(for: copy, client)
        if !source.outgoing.contains(copy) {
          try set([copy.markOfSource.name: .string(copy.markOfSource.value)], at: source.path, client)
        }
        values[copy.target.field] = value
      } catch { refusals.append("\(copy.source) was not copied to \(secret.title): \(error.causeForCopy)") }
    }
    return (values, refusals)
  }

  private static func set(_ marks: JSONObject, at path: KVPath, _ client: APIClient) throws(APIError) {
    if !marks.isEmpty { _ = try client.patch(path.api("metadata"), ["custom_metadata": .object(marks)]) }
  }
}

extension CopiedSecret {
  func value(for copy: FieldCopy, _ client: APIClient) throws(APIError) -> JSONValue {
    if let first = incoming.first(where: { $0.target == copy.source }),
      (try? Self.confirms(first, at: first.source, area: "data", client)) != false
    {
      throw .malformed("the source is a copy itself, of \(first.source)")
    }
    guard let fields else { throw .malformed(version > 0 ? "the source is deleted" : "the source does not exist") }
    guard let value = fields[copy.source.field] else { throw .malformed("the source has no such field") }
    // An empty value is a placeholder or a mistake, and would replace a working one in every copy.
    if value == "" { throw .malformed("the source is empty") }
    return value
  }
}

extension APIClient {
  /// Returns an API client for copying fields between KV secrets. It cannot leave the namespace, and never reads
  /// secrets that need another person's approval, because readers of the copy would get the value without one.
  func forCopies(in namespace: String) -> APIClient {
    var client = entering(namespace).withUntrustedPaths
    client.pendingRequests = nil
    client.announce = { _ in }
    return client
  }
}

extension APIError {
  var causeForCopy: String {
    if case .needsApproval = self { return "secrets that need approval cannot be copied" }
    return status == 403 ? "\(summary). Check the mount's name, and the rights of config apply -output-policy" : summary
  }
}
