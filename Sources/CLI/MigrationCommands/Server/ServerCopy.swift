internal import Client
package import CommandFramework
internal import Commands
package import JSONText
internal import Primitives

/// Copies what the API of another server returns: policies, mounts, secrets, roles and identities. It can be repeated:
/// settings are written again, and secrets get the versions that they lack.
package struct ServerCopy {
  let call: Invocation
  private(set) var source: CopiedServer
  private(set) var target: CopiedServer
  /// Replaces secrets and keys that differ on the new server.
  let replaces: Bool
  let log = CopyLog()
  let ids = NewIDs()

  /// - Parameters:
  ///   - address: of the other server. The usual settings name the server that gets the copy.
  ///   - token: for the other server.
  package init(_ call: Invocation, from address: String, token: String, replaces: Bool) throws(CommandFailure) {
    self.call = call
    self.replaces = replaces
    target = CopiedServer(call: call, client: try call.client().withUntrustedPaths, name: "the new server")
    var variables = call.environment.variables
    variables["VAULT_ADDR"] = address
    variables["VAULT_TOKEN"] = token
    let configuration: ClientConfiguration
    do throws(ClientConfigurationError) { configuration = try ClientConfiguration(variables: variables) } catch {
      throw .local("failed to read environment: \(error)")
    }
    let client = call.environment.client(configuration)
    source = CopiedServer(call: call, client: client.withUntrustedPaths, name: "the old server")
  }

  /// - Throws: `CommandFailure`, also if differences remain.
  package func run() throws {
    do { try copyAll() } catch let refusal as CopiedServer.Refusal {
      throw CommandFailure.remote("Error copying: \(refusal.description)")
    }
    for line in log.counts { call.print("\(line.count) \(line.kind)") }
    for note in log.notes { call.print("Note: \(note).") }
    call.print(
      "Tokens, leases, SecretIDs and passwords cannot be read by the API. Let clients log in again, and give people "
        + "and programs new SecretIDs and passwords.")
    for difference in log.differences { call.print("Difference: \(difference).") }
    let count = log.differences.count
    if count > 0 {
      throw CommandFailure.remote("The copy is not complete: \(count) difference\(count == 1 ? "" : "s").")
    }
  }

  private func copyAll() throws {
    let namespaces = try CopySurvey(source, log: log).namespaces
    try copyContents()
    for namespace in namespaces {
      log.namespace = namespace.path
      try step { try copyNamespace(namespace) }
    }
    log.namespace = ""
    if !namespaces.isEmpty {
      log.note(
        "mounts in namespaces can call only addresses in namespace_allowed_networks, and cannot use the server's "
          + "files, Unix sockets or cloud identity")
      log.note("second factors are enforced only in the namespace of their enforcement, not in those below it")
    }
    // Quotas come last, because they could slow down the copy.
    try copySystemSettings()
  }

  private func copyNamespace(_ namespace: CopySurvey.Found) throws {
    try target.entering(namespace.parent).write(
      "sys/namespaces/" + namespace.name, ["custom_metadata": .object(namespace.metadata)])
    log.count("namespaces")
    var inner = self
    inner.source = source.entering(namespace.path)
    inner.target = target.entering(namespace.path)
    try inner.copyContents()
  }

  /// Copies what each namespace has.
  private func copyContents() throws {
    let mounts = try copyMounts("sys/mounts", prefix: "")
    let methods = try copyMounts("sys/auth", prefix: "auth/")
    // Policies and roles can contain accessors and IDs, so these come first.
    try findAccessors()
    try IdentityCopy(copy: self).run()
    try copyPolicies()
    // No login may work before its second factor is enforced.
    try SecondFactorCopy(copy: self).run()
    for (path, mount) in mounts {
      call.environment.writeErrorBytes(Array("Copying \(log.namespace)\(path)\n".utf8))
      if mount["type"] == "kv" {
        let root = KVPath(mount: path.trimming("/"), isVersioned: Self.type(of: mount) == "kv-v2", key: "")
        try SecretCopy(copy: self, root: root).run()
      } else {
        try copySecretsEngine(path, Self.type(of: mount))
      }
    }
    for (path, mount) in methods { try copyAuthMethod(path, Self.type(of: mount)) }
    try OIDCCopy(copy: self).run()
    try copyTokenRoles()
  }

  // MARK: Steps

  /// Runs a part of the copy. If a server refuses it, this becomes a difference, and the copy goes on.
  func step(_ body: () throws -> Void) throws {
    do { try body() } catch let refusal as CopiedServer.Refusal { log.difference(refusal.description) }
  }

  /// Runs a step for each record in a folder of the old server, and in the folders below it.
  func forEach(in folder: String, _ body: (_ name: String, _ record: JSONObject) throws -> Void) throws {
    var names: [String] = []
    try step { names = try source.names(folder) }
    for (index, name) in names.enumerated() {
      call.environment.showProgress("Copying \(folder)", done: index, of: names.count)
      if name.utf8.last == UInt8(ascii: "/") {
        try forEach(in: folder + "/" + name.withoutTrailingSlash) { try body(name + $0, $1) }
      } else {
        try step { if let record = try source.read(folder + "/" + name) { try body(name, record) } }
      }
    }
  }

  /// Writes a record of the old server with the IDs of the new one, and counts it.
  @discardableResult
  package func write(_ path: String, _ record: JSONObject, _ kind: String) throws -> JSONObject? {
    // Some routes refuse the empty values that they return.
    let fields = JSONObject(members: record.members.filter { !$0.value.isNull && $0.value != "" })
    let response = try target.write(path, ids.replacing(inMembersOf: fields))
    log.count(kind)
    return response
  }

  // MARK: Policies and mounts

  private func copyPolicies() throws {
    try forEach(in: "sys/policies/acl") { name, record in
      guard name != "root", let text = record["policy"]?.stringValue else { return }
      if let end = record["expiration"]?.stringValue {
        return log.difference("the policy \(name) was left out: it expires at \(end), which policies cannot do here")
      }
      // The new server refuses the restriction if it cannot enforce it.
      try write("sys/policies/acl/" + name, record.only("policy", "cas_required"), "policies")
      for field in ["allow_slashes_in_identity_templates", "allow_wildcards_in_identity_templates"]
      where record[field] == true {
        log.note("the policy \(name) had \(field), which was left out")
      }
      // The default policy uses the ID only for the entity's own record.
      if name != "default", name != "default-ceiling", text.contains("identity.entity.id") {
        log.note("the policy \(name) has the entity's ID in a path: entities have new IDs, so move what is there")
      }
    }
    try forEach(in: "sys/policies/password") { name, record in
      try write("sys/policies/password/" + name, record.only("policy"), "password policies")
    }
  }

  /// Mounts that every server has.
  private static let builtin: StringSet = [
    "system", "cubbyhole", "identity", "token", "agent_registry", "ns_system", "ns_cubbyhole", "ns_identity",
    "ns_token", "ns_agent_registry",
  ]

  /// Returns the mounts that both servers have, by path.
  private func copyMounts(_ table: String, prefix: String) throws -> [(path: String, mount: JSONObject)] {
    let existing = try target.read(table) ?? [:]
    var copied: [(path: String, mount: JSONObject)] = []
    for member in try source.read(table)?.members ?? [] {
      guard let mount = member.value.objectValue, let type = mount["type"]?.stringValue, !Self.builtin.contains(type)
      else { continue }
      let present = existing[member.name]?.objectValue
      if let present, Self.type(of: present) != Self.type(of: mount) {
        log.difference("\(prefix)\(member.name) has another type on the new server, so nothing was copied to it")
        continue
      }
      try step {
        if present == nil {
          let body = mount.only("type", "description", "options", "config", "local", "seal_wrap")
          try write(table + "/" + member.name, body, "mounts")
        }
        copied.append((prefix + member.name, mount))
      }
    }
    return copied
  }

  /// The versions of the KV engine have different paths, so they count as different types.
  private static func type(of mount: JSONObject) -> String {
    let type = mount["type"]?.stringValue ?? ""
    return type == "kv" && mount["options"]?["version"] == "2" ? "kv-v2" : type
  }

  private func findAccessors() throws {
    let new = try target.read("sys/auth") ?? [:]
    for member in try source.read("sys/auth")?.members ?? [] {
      guard let accessor = member.value["accessor"]?.stringValue, let mount = new[member.name],
        mount["type"] == member.value["type"]
      else { continue }
      ids[accessor] = mount["accessor"]?.stringValue
    }
  }
}
