internal import HCL
internal import Primitives

extension ConfigurationObject {
  /// The paths of a policy's rules.
  var rulePaths: [String] {
    ((try? HCLParser.parse(text("policy")).blocks("path")) ?? []).compactMap(\.labels.first)
  }

  /// The roles and keys that an application's policy lets it use, without fields.
  var usedObjects: [ConfigurationObject] {
    let transit = ApplicationTransitKey.paths.values.compactMap(\.first).map { ($0, "transit_key") }
    let ways = [("creds/%", "database_role"), ("static-creds/%", "database_static_role"), ("issue/%", "pki_role")]
    let secrets = StringSet(rulePaths.filter { $0.contains("/data/") || $0.contains("/metadata/") })
    var seen: StringSet = []
    return rulePaths.filter { !secrets.contains($0) }.compactMap { path in
      for (pattern, name) in ways + transit {
        guard case (let mount, let rest?) = path.cut(at: "/" + pattern.dropLast()), !rest.contains("+"),
          let kind = ObjectKinds.named(name)
        else { continue }
        var object = ConfigurationObject(kind, mount: String(mount), name: String(rest), fields: [:])
        object.namespace = namespace
        return seen.insert(object.path).inserted ? object : nil
      }
      return nil
    }
  }
}
