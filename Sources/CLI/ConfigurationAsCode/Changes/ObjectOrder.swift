internal import JSONText
internal import Primitives

/// Sorts objects so that each one comes after those that it refers to.
enum ObjectOrder {
  static func sorted(_ objects: [ConfigurationObject]) -> [ConfigurationObject] {
    let groups = StringMap(objects.filter { $0.kind.name == "group" }.map { ($0.name, $0) }) { $1 }
    let keyed = objects.map { object in
      (object: object, kind: ObjectKinds.position(object.kind), depth: depth(object, groups, limit: 16))
    }
    return keyed.sorted { a, b in
      if a.kind != b.kind { return a.kind < b.kind }
      return a.depth != b.depth ? a.depth < b.depth : a.object.path < b.object.path
    }.map(\.object)
  }

  /// How many levels of member groups a group has. The server refuses cycles.
  private static func depth(
    _ object: ConfigurationObject, _ groups: StringMap<ConfigurationObject>, limit: Int
  ) -> Int {
    guard limit > 0, object.kind.name == "group" else { return 0 }
    let members = (object.fields["member_groups"]?.arrayValue ?? []).compactMap(\.stringValue)
    return members.compactMap { groups[$0] }.map { depth($0, groups, limit: limit - 1) + 1 }.max() ?? 0
  }
}
