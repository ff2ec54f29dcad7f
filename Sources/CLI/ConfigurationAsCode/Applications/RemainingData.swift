package import Client
package import Primitives

/// Something that a removed application has had, and that stays on the server.
package struct RemainingData: Sendable {
  package let app: String
  package let title: String
  /// The words of the commands that delete it, without `coffer`.
  package let commands: [[String]]
  private let namespace: String
  /// A read, or a list for a folder, tells whether it exists.
  private let path: String

  /// The files no longer tell what the application had, but its policies do. What the token may not read may remain.
  /// - Parameters:
  ///   - policies: those of removed applications.
  ///   - deleted: the complete paths of the objects that the run deletes.
  package static func all(
    of policies: [ConfigurationObject], _ declared: DeclaredConfiguration, deleted: StringSet, _ client: APIClient
  ) -> [RemainingData] {
    let taken = deleted.union(declared.tree.flatMap(\.objects).map(\.completePath))
    let addresses = declared.tree.flatMap { part in
      part.secrets.map(\.title) + part.folders.map { part.namespace + $0.address }
    }
    let claimed = StringSet(addresses)
    let above = StringSet(addresses.flatMap { ApplicationFolder.addresses(containing: $0) })
    func overlaps(_ address: String) -> Bool {
      above.contains(address)
        || ([address] + ApplicationFolder.addresses(containing: address)).contains { claimed.contains($0) }
    }
    return policies.flatMap { policy -> [RemainingData] in
      // The application's own policy also has the secrets that others share with it.
      let own = policy.rulePaths.compactMap { secret(withKeysAt: $0, of: policy) }.filter { !overlaps($0.address) }
      return own.map(\.data) + policy.usedObjects.filter { !taken.contains($0.completePath) }.map { object($0, policy) }
    }.filter { $0.mayExist(client.entering($0.namespace).withUntrustedPaths) }
  }

  private static func secret(withKeysAt rule: String, of policy: ConfigurationObject)
    -> (address: String, data: RemainingData)?
  {
    guard case (let mount, let rest?) = rule.cut(at: "/subkeys/") else { return nil }
    let isFolder = rest.hasSuffix("/*")
    let key = isFolder ? rest.dropLast() : rest
    let address = "\(policy.namespace)\(mount)/\(key)"
    let deletion = ["kv", "metadata", "delete", isFolder ? address + "NAME" : address]
    let data = RemainingData(
      app: policy.app, title: (isFolder ? "the secrets below " : "the secret ") + address,
      commands: isFolder ? [["kv", "list", "-recursive", address], deletion] : [deletion], namespace: policy.namespace,
      path: isFolder ? "\(mount)/metadata/\(key)" : rule)
    return (address, data)
  }

  private static func object(_ object: ConfigurationObject, _ policy: ConfigurationObject) -> RemainingData {
    let path = object.completePath
    var commands = [["delete", path]]
    var title = object.title
    switch object.kind.name {
    case "database_role":
      let revocation = "\(object.namespace)sys/leases/revoke-prefix/\(object.mount)/creds/\(object.name)"
      commands.insert(["write", revocation, "sync=true"], at: 0)
      title += " with its logins. Its tables stay in the database"
    case "database_static_role": title += ". Its user keeps the last password"
    case "pki_role": title += ". Its certificates work until they expire"
    default:
      commands.insert(["write", path + "/config", "deletion_allowed=true"], at: 0)
      title += ". Without it, nothing that it has encrypted can be read"
    }
    return RemainingData(
      app: policy.app, title: title, commands: commands, namespace: object.namespace, path: object.path)
  }

  private func mayExist(_ client: APIClient) -> Bool {
    do throws(APIError) {
      return try (path.hasSuffix("/") ? client.list(path) : client.stored(path, unknownPath: .isAbsent)) != nil
    } catch { return true }
  }
}

extension DeclaredConfiguration {
  /// Those of these policies that an application has had which the files no longer declare, each with its `app`.
  package func policiesOfRemovedApplications(among objects: [ConfigurationObject]) -> [ConfigurationObject] {
    let declared = StringSet(tree.flatMap { part in part.applications.map { part.namespace + $0.name } })
    return objects.compactMap { object in
      guard object.kind.name == "policy", let app = PolicyHeading.application(of: object),
        !declared.contains(object.namespace + app)
      else { return nil }
      var policy = object
      policy.app = app
      return policy
    }
  }
}
