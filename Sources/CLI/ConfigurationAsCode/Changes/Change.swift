package import JSONText
internal import Primitives

/// What has to happen to one object so that the server has what the files declare.
package struct Change: Sendable {
  package enum Action: Sendable, Equatable {
    case create
    case update
    /// Delete and create, because a fixed field changes.
    case replace
    case delete
  }

  package let action: Action
  /// As declared. For `delete`, as the server has it.
  package let object: ConfigurationObject
  package let previous: ConfigurationObject?
  package var fields: [FieldChange] = []
  /// Whether the values of the object's references are read and sent.
  package var sendsSecrets = false
  /// Why the change cannot be made. Then nothing is changed at all.
  package var refusal: String?
  /// Why the change is refused, if the application may not have made these.
  var foreignObjects: [ConfigurationObject] = []
  /// For a mount or a database connection: the checksum of its plugin, if the files declare that.
  var program: String?

  /// Whether the object's `plugin_version` is known only after its plugin has been registered.
  var awaitsVersion: Bool { program != nil && object.fields["plugin_version"] == nil }

  mutating func refuse(foreign objects: [ConfigurationObject]) {
    foreignObjects = objects
    refusal = objects.first.map {
      "the application \"\(object.app)\" has not made \($0.path == object.path ? "this object" : $0.title). "
        + "Allow this with -take-over=\(object.namespace)\(object.app)"
    }
  }

  /// Ends a refusal if the objects turn out to be the application's own.
  package mutating func accept(own isOwn: (ConfigurationObject) -> Bool) {
    if !foreignObjects.isEmpty { refuse(foreign: foreignObjects.filter { !isOwn($0) }) }
  }

  /// Whether this change has to wait, because an earlier one has failed.
  package func waits(for failed: Change) -> Bool {
    // What is deleted may be needed until its successor exists.
    if action == .delete { return true }
    let other = failed.object
    if other.kind.name == "namespace" { return object.namespace.hasPrefix(other.namespace + other.name + "/") }
    guard object.namespace == other.namespace else { return false }
    guard let owner = other.ownerPath else { return object.kind.name != other.kind.name }
    guard object.ownerPath == owner else { return false }
    switch other.kind.name {
    case "database_connection": return object.fields["db_name"]?.stringValue == other.name
    case "pki_issuer": return true
    default: return !other.kind.hasName
    }
  }

  /// Whether the server has kept this change.
  /// - Parameters:
  ///   - remaining: what a new comparison still wants to change in the same object.
  ///   - server: what that comparison has read.
  package func tookEffect(remaining: Change?, on server: ServerState) -> Bool {
    guard let remaining else { return true }
    // The LDAP method stores names in lower case, unless its configuration says otherwise.
    if object.kind.owner.hasMethod("ldap"), object.kind.hasName {
      if remaining.action == .create {
        let path = object.kind.path(mount: object.mount, name: object.name.lowercased())
        return server.objects.contains { $0.path == path }
      }
      let isLowered = remaining.fields.allSatisfy { $0.old == StoredForm.list($0.new) { $0.lowercased() } }
      if remaining.action == .update, isLowered { return true }
    }
    // A configuration with all defaults looks like one that was never written.
    if remaining.action == .create, !object.kind.hasName, remaining.fields.isEmpty { return true }
    // The server can store a value in another form. Then something remains, but not the same.
    return remaining.action == .update && (action != .update || remaining.fields != fields)
  }
}

extension Change {
  package init(deleting object: ConfigurationObject) { self.init(action: .delete, object: object, previous: object) }
}

/// Canonical values of a field before and after a change.
package struct FieldChange: Sendable, Equatable {
  package let field: String
  package let type: ObjectField.FieldType
  package let old: JSONValue
  package let new: JSONValue
}
