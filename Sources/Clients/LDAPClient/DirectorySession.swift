internal import Primitives
package import SecretMemory

/// A connection to a directory. One thread uses it at a time.
package protocol DirectorySession {
  /// Authenticates this connection. An empty name and password make it anonymous.
  func bind(_ name: String, password: SecretBytes) throws(LDAPError)

  func search(_ search: DirectorySearch) throws(LDAPError) -> [DirectoryEntry]

  /// Adds an entry.
  func add(_ name: String, _ attributes: [AttributeChange]) throws(LDAPError)

  /// Changes an entry: with all changes, or with none if one of them fails.
  func modify(_ name: String, _ changes: [AttributeChange]) throws(LDAPError)

  func delete(_ name: String) throws(LDAPError)
}

/// A change of one attribute (RFC 4511, section 4.6). In a new entry, all are of the kind `.add`.
package struct AttributeChange: Sendable, Equatable {
  package enum Kind: Int32, Sendable {
    case add, delete, replace
  }

  package var kind: Kind
  package var attribute: String
  /// Without values, `delete` and `replace` remove the attribute.
  package var values: [SecretBytes]

  package init(_ kind: Kind, _ attribute: String, _ values: [SecretBytes]) {
    self.kind = kind
    self.attribute = attribute
    self.values = values
  }
}

package struct DirectorySearch: Sendable, Equatable {
  package enum Scope: Int32, Sendable {
    // RFC 4511, section 4.5.1.2.
    case entry, children, subtree
  }

  package var base: String
  package var scope: Scope
  package var filter: String
  /// The attribute to return.
  package var attribute: String
  /// A search that finds more fails with `.tooMany`.
  package var maxEntries: Int32

  package init(
    _ base: String, _ scope: Scope, filter: String = "(objectClass=*)", attribute: String, maxEntries: Int32 = 10_000
  ) {
    self.base = base
    self.scope = scope
    self.filter = filter
    self.attribute = attribute
    self.maxEntries = maxEntries
  }
}

package struct DirectoryEntry: Sendable, Equatable {
  package var name: String
  /// The values of the requested attribute.
  package var values: [[UInt8]]

  package init(name: String, values: [[UInt8]]) {
    self.name = name
    self.values = values
  }

  /// The values that are text.
  package var texts: [String] {
    values.compactMap { value in value.withUnsafeBufferPointer { String(utf8Bytes: $0) } }
  }
}
