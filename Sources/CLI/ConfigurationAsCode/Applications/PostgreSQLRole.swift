internal import Primitives

/// The PostgreSQL role that holds the rights of an application. Its database users are members of it.
struct PostgreSQLRole {
  let name: String

  /// The part of the name that PostgreSQL compares. It ignores all after 63 bytes.
  var significantName: String { String(decoding: name.utf8.prefix(63), as: UTF8.self) }

  var identifier: String { "\"\(name.replacing("\"", with: "\"\""))\"" }

  /// Creates the role without any rights, and leaves an existing one as it is. If two logins do this at once, the
  /// second waits for the first one's commit, and gets `unique_violation` instead of `duplicate_object`.
  var creation: String {
    // The name must not end the quoted block.
    var tag = "$role$"
    while identifier.contains(tag) { tag = "$_" + tag.dropFirst() }
    return "DO \(tag) BEGIN CREATE ROLE \(identifier) NOLOGIN; "
      + "EXCEPTION WHEN duplicate_object OR unique_violation THEN NULL; END \(tag);"
  }
}
