package import JSONText
package import Primitives

/// What an entry contains about a response. Empty values are omitted.
///
/// A class, because copying its many members would be slow.
package final class AuditResponse {
  package struct WrapInfo: Sendable {
    package var token: String
    package var accessor: String
    package var ttl: TimeSpan
    package var creationTime: Timestamp
    package var creationPath: String
    package var wrappedAccessor: String

    package init(
      token: String, accessor: String, ttl: TimeSpan, creationTime: Timestamp, creationPath: String,
      wrappedAccessor: String = ""
    ) {
      self.token = token
      self.accessor = accessor
      self.ttl = ttl
      self.creationTime = creationTime
      self.creationPath = creationPath
      self.wrappedAccessor = wrappedAccessor
    }
  }

  package var mount: AuditMount?
  /// A JSON object. Its strings are hashed. Nil for a response without data, and for a wrapped one.
  package var data: JSONText?
  /// True if all of `data` is a secret. Otherwise numbers are hashed only below a member with the name `data`.
  package var isSecret = false
  /// True for a write whose object does not exist. It has no error, and would look like a success.
  package var isNotFound: Bool = false
  /// What a write has changed. It is not hashed.
  package var changes: JSONText?
  /// The token that the response contains.
  package var auth: AuditAuth?
  package var leaseID = ""
  package var wrapInfo: WrapInfo?
  package var redirect = ""
  package var warnings: [String] = []
  package var headers: [(name: String, value: String)] = []

  package init(mount: AuditMount?) { self.mount = mount }
}
