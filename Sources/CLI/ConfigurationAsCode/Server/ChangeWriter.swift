package import Client
internal import JSONText
internal import Primitives

/// Makes changes on a server, one at a time. Most responses do not confirm the write, so the caller reads again.
package struct ChangeWriter {
  private let client: APIClient
  private let store: VersionStore?
  private let resolve: (SecretReference) throws(ConfigurationFileError) -> String

  /// - Parameter resolve: reads the secret behind a reference. Called only for secrets that are sent.
  package init(
    _ client: APIClient, store: VersionStore?,
    resolve: @escaping (SecretReference) throws(ConfigurationFileError) -> String
  ) {
    self.client = client.withUntrustedPaths
    self.store = store
    self.resolve = resolve
  }

  package enum Failure: Error, CustomStringConvertible {
    case server(APIError)
    case reference(ConfigurationFileError)

    package var description: String {
      switch self {
      case .server(let error): error.description
      case .reference(let error): error.description
      }
    }
  }

  package func make(_ change: Change) throws(Failure) {
    let object = change.object
    // Missing secrets must not leave a deleted object behind.
    var fields = try self.fields(change)
    do throws(APIError) {
      let plugins = PluginWriter(client)
      if change.action == .delete, object.kind.name == "plugin" { return try plugins.deregister(object) }
      if change.awaitsVersion { fields["plugin_version"] = try plugins.reportedVersion(for: change) }
      if change.action == .delete || change.action == .replace {
        try client.accepted(APIRequest("DELETE", object.path))
        if object.kind.name == "namespace", try client.awaitDeletion(ofNamespace: object.name) != nil {
          throw .malformed("its deletion is not complete yet. \"coffer namespace lookup\" shows the state")
        }
      }
      if change.action == .delete { return }
      let isUpdate = change.action == .update
      let path =
        isUpdate
        ? object.kind.path(mount: object.mount, name: object.name, template: object.kind.updatePath) : object.path
      switch object.kind.name {
      case "plugin": try plugins.register(change, fields)
      case "group": try GroupWriter(client).write(object, fields)
      case "oidc_key", "oidc_assignment", "oidc_provider": try OIDCWriter(client).write(object, fields)
      case "pki_issuer": try IssuerWriter(client).write(object, fields, isNew: !isUpdate)
      case "pki_default_issuer": try IssuerWriter(client).writeDefault(object, fields)
      default:
        let body = ServerFormat.body(fields, object.kind, isUpdate: isUpdate)
        let warnings = try client.accepted(APIRequest("POST", path, body: body))?.warnings ?? []
        // A secret cannot be read back, so only a warning tells that it may be wrong.
        if change.sendsSecrets, !warnings.isEmpty { client.warn(warnings) }
        if isUpdate { try plugins.finishTuning(change) }
      }
      if change.sendsSecrets, let store { try record(object, store) }
    } catch { throw .server(error) }
  }

  /// Completes changes after all were made. Keys allow clients, which need a key before they exist.
  package func complete(_ changes: [Change]) throws(Failure) {
    guard changes.contains(where: { $0.object.kind.name == "oidc_client" && $0.action != .update }) else { return }
    for change in changes where change.object.kind.name == "oidc_key" && change.action != .delete {
      let fields = try self.fields(change)
      do throws(APIError) { try OIDCWriter(client).write(change.object, fields) } catch { throw .server(error) }
    }
  }

  /// Ends the change of a plugin's entry without a version. If the new program reports one, the server has added an
  /// entry instead, and the earlier one can go once its mounts have been tuned.
  package func removeSupersededEntry(_ change: Change) throws(APIError) {
    guard let previous = change.previous, previous.kind.name == "plugin", change.action == .update,
      previous.entryVersion.isEmpty, previous.text("sha256") != change.object.text("sha256")
    else { return }
    try PluginWriter(client).deregister(previous)
  }

  /// All declared fields, since some endpoints reset those that are not sent, and the defaults of fields that only the
  /// server has.
  private func fields(_ change: Change) throws(Failure) -> JSONObject {
    let object = change.object
    if change.action == .delete { return [:] }
    let isTuned = change.action == .update && object.kind.updatePath != nil
    var out = JSONObject()
    for field in object.allFields(with: change.previous) where !field.isSecret && !(isTuned && field.isFixed) {
      let isChanged = change.fields.contains { $0.field == field.name }
      guard let value = object.fields[field.name] ?? (isChanged ? field.defaultValue : kept(field, in: change)) else {
        continue
      }
      switch field.type {
      case .text: out[field.name] = value.stringValue == nil ? object.canonical(field) : value
      case .map:
        out[field.name] = value
        for name in object.referencedMembers(of: field) {
          Self.set(change.previous?.fields[field.name]?[name], at: name, of: field, in: &out)
        }
      default: out[field.name] = field.canonical(value)
      }
    }
    // Tuning keeps the options that it does not contain.
    if isTuned, var options = out["options"]?.objectValue, let stored = change.previous?.canonical("options") {
      for name in stored.objectValue?.names ?? [] where options[name] == .none && name != "version" {
        options[name] = ""
      }
      out["options"] = .object(options)
    }
    guard change.sendsSecrets else { return out }
    do throws(ConfigurationFileError) {
      for (name, reference) in object.references {
        let value = JSONValue.string(try resolve(reference))
        if let member = object.kind.member(name) {
          Self.set(value, at: member.name, of: member.field, in: &out)
        } else {
          out[name] = value
        }
      }
    } catch { throw .reference(error) }
    return out
  }

  private static func set(_ value: JSONValue?, at member: String, of map: ObjectField, in fields: inout JSONObject) {
    var members = fields[map.name]?.objectValue ?? [:]
    members[member] = value
    fields[map.name] = .object(members)
  }

  /// The server's value of a field that the files leave alone, or to which they only refer. An update of a PKI role or
  /// a JWT configuration would reset it otherwise.
  private func kept(_ field: ObjectField, in change: Change) -> JSONValue? {
    // A database connection keeps what a write omits, and a read has masks in place of its passwords.
    let isReferenced =
      !change.object.kind.hasOtherFields && change.object.references.contains { $0.field == field.name }
    guard change.action == .update, field.isOptional || isReferenced, !field.isFixed, let previous = change.previous,
      previous.canonical(field) != field.defaultValue
    else { return nil }
    return previous.fields[field.name]
  }

  /// Stores the version of the secrets that were sent.
  private func record(_ object: ConfigurationObject, _ store: VersionStore) throws(APIError) {
    let path = "\(store.mount)/data/\(store.path)"
    let current = try client.stored(path)?.data
    var versions = current?["data"]?.objectValue ?? [:]
    guard (versions[object.path]?.int64Value ?? 1) != object.version else { return }
    versions[object.path] = .int(object.version)
    let number = current?["metadata"]?["version"]?.int64Value ?? 0
    try client.sendVerified(
      APIRequest("POST", path, body: ["data": .object(versions), "options": ["cas": .int(number)]]))
  }
}
