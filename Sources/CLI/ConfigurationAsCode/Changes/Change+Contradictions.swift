internal import EngineAPI
internal import JSONText
internal import Primitives

extension Change {
  /// The server's error for a restriction that would have no effect.
  /// - Parameter mountType: that of the mount which has the object; nil for objects of the server.
  func contradiction(mountType: String?, among engines: [EngineType]) -> String? {
    let isMount = ["mount", "auth_method"].contains(object.kind.name)
    // Only a plugin knows what its options mean.
    if isMount, !engines.contains(where: { $0.name == object.fields["type"]?.stringValue }) { return nil }
    // A plan does not read references, and of an address, more counts than its presence.
    guard object.references.allSatisfy({ object.kind.field($0.field)?.isSecret == true }) else { return nil }
    let isAuth = if case .authMethod = object.kind.owner { true } else { false }
    let folder = mountType == nil ? "sys/" : (isAuth ? "auth/" : "") + object.mount + "/"
    let engine = engines.first { $0.name == mountType ?? "system" && ($0.mountClass == .auth) == isAuth }
    guard let engine, let path = object.path.after(prefix: folder) else { return nil }

    var before: JSONObject? = action == .update ? previous?.settings : nil
    var after: JSONObject = before ?? object.settings
    for change in fields { after[change.field] = change.new }
    for (field, _) in object.references where after[field] == .none {
      after[field] = "secret"
      if !sendsSecrets { before?[field] = "secret" }
    }
    return engine.contradiction(at: String(path), in: after, replacing: before)
  }
}

extension ConfigurationObject {
  /// The canonical values of the fields that it has, and a stand-in for each secret.
  fileprivate var settings: JSONObject {
    var settings = JSONObject()
    for field in allFields() {
      if case .secret(let mark) = field.type {
        if hasSecret(markedBy: mark) { settings[field.name] = "secret" }
      } else if fields[field.name] != .none {
        settings[field.name] = canonical(field)
      }
    }
    return settings
  }
}
