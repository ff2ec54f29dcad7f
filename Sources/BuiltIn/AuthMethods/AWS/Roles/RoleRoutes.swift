internal import EngineAPI
internal import Primitives
internal import SecretMemory
internal import StorageAPI

extension AWSMethod {
  static let roleRoutes: [Route<AWSMethod>] = [
    Route(
      "role/{name}", fields: [.name("The name of the role. Case-insensitive.")],
      summary: "Read, write and delete a role", help: "A write changes only the fields that it contains.",
      [.update: { engine, call in try engine.writeRole(call) }]
    ).storing(\.roles),
    Route("role/", otherNames: ["roles/"], summary: "List the roles").listing(\.roles, paged: true),
    Route("roles/", otherNames: ["role/"], summary: "List the roles").listing(\.roles, paged: true),
  ]

  private func writeRole(_ call: Call) throws -> Reply {
    let key = roles[call.capture("name")].key
    let stored = try storage.get(key)
    let previous = try stored.map { try AWSRole(encoded: $0.bytes) } ?? AWSRole()
    var role = previous
    try role.update(from: call, isNew: stored == nil)
    if stored == nil { role.id = context.random.uuid() }
    if previous.tag == nil { role.tag?.secret = SecretBytes(copying: context.random.uuid().utf8) }
    if role.principalARNs != previous.principalARNs || role.resolvesIDs != previous.resolvesIDs {
      role.principalIDs = role.resolvesIDs ? try ids(of: role.principalARNs.filter { !$0.hasSuffix("*") }) : []
    }
    // IAM took time to respond, so another request may have changed the role.
    var batch = WriteBatch()
    batch.put(key, role.encoded)
    batch.preconditions = [stored.map { .unchanged(key: key, since: $0.index) } ?? .absent(key: key)]
    _ = try storage.commit(batch)
    return .none
  }

  private func ids(of arns: [String]) throws -> [String] {
    try arns.map { arn in
      func failure(_ reason: String) -> EngineError {
        .invalid("unable to resolve ARN \"\(arn)\" to internal ID: \(reason)")
      }
      guard let (kind, name) = Self.principal(arn) else { throw failure("it names no user and no role") }
      let directory = try directory(for: arn)
      let entry: PrincipalDirectory.Entry
      do throws(EngineError) { entry = try directory.entry(kind, name) } catch { throw failure(error.description) }
      // IAM only knows the account that asks. In another one, the name can belong to somebody else.
      guard entry.arn == arn || Self.withoutPath(entry.arn) == arn else {
        throw failure("it belongs to another account than the server's credentials: write a role there to config/sts")
      }
      return entry.uniqueID
    }
  }

  /// The kind and name of the user or role with this ARN.
  static func principal(_ arn: String) -> (AWSPrincipal.Kind, String)? {
    let resource = arn.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false).last ?? "".utf8[...]
    let parts = resource.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
    guard parts.count >= 2, let kind = AWSPrincipal.Kind(rawValue: parts[0]), let name = parts.last else { return nil }
    return (kind, name)
  }

  /// `arn:aws:iam::ACCOUNT:role/PATH/NAME` as `arn:aws:iam::ACCOUNT:role/NAME`.
  private static func withoutPath(_ arn: String) -> String {
    let parts = arn.utf8.split(separator: UInt8(ascii: "/")).map { String(decoding: $0, as: UTF8.self) }
    guard parts.count > 2, let first = parts.first, let last = parts.last else { return arn }
    return first + "/" + last
  }
}
