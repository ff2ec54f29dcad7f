package import JSONText
package import Primitives

/// A client's account (RFC 8555, section 7.1.2). It belongs to the directory in which it was created.
package struct Account: Sendable {
  package enum Status: String, Sendable {
    case valid
    /// Closed by its owner.
    case deactivated
    /// Closed by an administrator.
    case revoked
  }

  package let id: String
  package let key: AccountKey
  /// The path of the directory below the mount, such as `acme/`.
  package let directory: String
  package let created: Timestamp
  package private(set) var status = Status.valid
  /// Since when it is not valid.
  package private(set) var closed: Timestamp?
  package private(set) var contacts: [String] = []
  /// The external account that it is bound to.
  package private(set) var binding: Binding?

  /// An external account key that was used up.
  package struct Binding: Sendable {
    package let external: ExternalAccount
    /// The signed object that the client has sent, which the account shows.
    package let jws: JSONObject

    package init(_ external: ExternalAccount, jws: JSONObject) {
      self.external = external
      self.jws = jws
    }
  }

  private static let maxContacts = 16

  package init(id: String, key: AccountKey, directory: String, binding: Binding?, now: Timestamp) {
    self.id = id
    self.key = key
    self.directory = directory
    self.binding = binding
    created = now
  }

  package mutating func change(_ status: Status, now: Timestamp) {
    guard status != self.status else { return }
    self.status = status
    closed = status == .valid ? nil : now
  }

  /// Applies what a client has sent in a request to create or change its account.
  package mutating func update(_ payload: JSONValue, now: Timestamp) throws(ACMEProblem) {
    if let contact = payload["contact"], !contact.isNull {
      guard let list = contact.arrayValue, list.count <= Self.maxContacts else {
        throw ACMEProblem(.malformed, "contact must be a list of at most \(Self.maxContacts) URLs")
      }
      contacts = try list.map { value throws(ACMEProblem) in
        guard let text = value.stringValue, text.contains(":"), text.utf8.count <= 1024,
          text.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F })
        else { throw ACMEProblem(.invalidContact, "a contact must be a URL, such as mailto:admin@example.com") }
        return text
      }
    }
    if let status = payload["status"]?.stringValue {
      switch status {
      case Status.deactivated.rawValue: change(.deactivated, now: now)
      case self.status.rawValue: break
      default: throw ACMEProblem(.malformed, "clients can only set the status deactivated")
      }
    }
  }

  // MARK: Stored form

  package var record: JSONObject {
    var record: JSONObject = [
      "id": .string(id), "key": .object(key.jwk), "directory": .string(directory), "created": .string(created.rfc3339),
      "status": .string(status.rawValue), "contacts": .strings(contacts),
    ]
    if let closed { record["closed"] = .string(closed.rfc3339) }
    if let binding {
      record["external_account"] = .object(binding.external.description)
      record["external_account_proof"] = .object(binding.jws)
    }
    return record
  }

  /// Nil for anything but the stored form.
  package init?(record: JSONValue) {
    guard let id = record["id"]?.stringValue, let jwk = record["key"]?.objectValue, let key = try? AccountKey(jwk: jwk),
      let directory = record["directory"]?.stringValue,
      let created = record["created"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) }),
      let status = record["status"]?.stringValue.flatMap(Status.init)
    else { return nil }
    self.id = id
    self.key = key
    self.directory = directory
    self.created = created
    self.status = status
    contacts = record["contacts"]?.arrayValue?.compactMap(\.stringValue) ?? []
    closed = record["closed"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
    if let external = record["external_account"].flatMap({ ExternalAccount(description: $0) }) {
      binding = Binding(external, jws: record["external_account_proof"]?.objectValue ?? [:])
    }
  }
}
