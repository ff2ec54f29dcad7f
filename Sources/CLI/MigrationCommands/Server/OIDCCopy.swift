internal import JSONText
internal import Primitives

/// Copies the settings of identity tokens and of the OIDC provider. Signing keys and the credentials of clients cannot
/// be set, so they are new.
struct OIDCCopy {
  private static let root = "identity/oidc/"
  let copy: ServerCopy

  func run() throws {
    try copy.copyRecord(Self.root + "config")
    var keys: [(name: String, record: JSONObject)] = []
    try copy.forEach(in: Self.root + "key") { name, record in
      try write("key/" + name, record)
      keys.append((name, record))
    }
    try copy.forEach(in: Self.root + "role") { name, record in
      try write("role/" + name, record)
      copy.log.note("\(Self.root)role/\(name) signs with a new key: those who verify its tokens must fetch that")
    }
    try copy.forEach(in: Self.root + "scope") { name, record in try write("scope/" + name, record) }
    try copy.forEach(in: Self.root + "assignment") { name, record in
      // It is built in, and cannot be changed.
      if name != "allow_all" { try write("assignment/" + name, record) }
    }
    try copy.forEach(in: Self.root + "client") { name, record in try copyClient(name, record) }
    // Keys name their clients, which needed the keys first.
    for (name, record) in keys {
      let clients = record.only("allowed_client_ids")
      let fields = copy.ids.replacing(inMembersOf: clients)
      if fields != clients { try copy.step { try copy.target.write(Self.root + "key/" + name, fields) } }
    }
    try copy.forEach(in: Self.root + "provider") { name, record in
      // A read returns the whole URL on the old server, also if no issuer is set.
      try write("provider/" + name, record.except("issuer"))
    }
  }

  private func copyClient(_ name: String, _ record: JSONObject) throws {
    let path = "client/" + name
    try write(path, record.except("client_id", "client_secret"))
    if let id = record["client_id"]?.stringValue {
      copy.ids[id] = try copy.target.read(Self.root + path)?["client_id"]?.stringValue
    }
    copy.log.note(
      "\(Self.root)\(path) has a new client_id and client_secret: give them to its application, and set the issuer of "
        + "its provider if it was set")
  }

  private func write(_ path: String, _ record: JSONObject) throws {
    try copy.write(Self.root + path, record, "OIDC settings")
  }
}
