internal import EngineAPI
internal import Identity
internal import JSONText
internal import Primitives

/// What a write has changed in a group or entity, for the audit log. The request does not tell: its values are hashed,
/// and its lists replace earlier ones that the log does not have.
struct IdentityChanges {
  private static let maxListed: Int = 50

  private var fields: JSONObject
  private var omitted: Int = 0

  /// - Parameters:
  ///   - old: nil if the write creates the group.
  ///   - new: nil if it deletes the group.
  init(old: Group?, new: Group?, _ store: IdentityStore) {
    fields = ["object": "group", "name": .string((new ?? old)?.name ?? ""), "id": .string((new ?? old)?.id ?? "")]
    compare(names: old?.name, new?.name, metadata: old?.metadata, new?.metadata)
    compare(policies: old?.policies ?? [], new?.policies ?? [])
    for (name, has, lacks) in [("members_added", new, old), ("members_removed", old, new)] {
      let entities = Self.items(has?.memberEntityIDs, notIn: lacks?.memberEntityIDs).map { (id: $0, isGroup: false) }
      let groups = Self.items(has?.memberGroupIDs, notIn: lacks?.memberGroupIDs).map { (id: $0, isGroup: true) }
      list(name, entities + groups) { member in
        let name = member.isGroup ? store.group(id: member.id)?.name ?? "" : store.personName(of: member.id)
        return ["id": .string(member.id), "kind": member.isGroup ? "group" : "entity", "name": .string(name)]
      }
    }
  }

  /// Call it before the store has the change.
  init(old: Entity?, new: Entity?, _ store: IdentityStore) {
    let keptName = old.flatMap { new == nil || new?.name == $0.name ? store.personName(of: $0.id) : nil }
    fields = ["object": "entity", "name": .string(keptName ?? new?.name ?? ""), "id": .string((new ?? old)?.id ?? "")]
    compare(names: old?.name, new?.name, metadata: old?.metadata, new?.metadata)
    compare(policies: old?.policies ?? [], new?.policies ?? [])
    if let new, new.isDisabled != old?.isDisabled ?? false { fields["disabled"] = .bool(new.isDisabled) }
  }

  func added(to reply: Reply) -> Reply {
    var all = fields
    if omitted > 0 { all["omitted"] = .int(omitted) }
    var reply = reply
    reply.auditedChanges = JSONText(sorting: .object(all))
    return reply
  }

  private mutating func compare(
    names old: String?, _ new: String?, metadata oldMetadata: StringMap<String>?, _ newMetadata: StringMap<String>?
  ) {
    guard let old else {
      fields["created"] = true
      return
    }
    guard let new else {
      fields["deleted"] = true
      return
    }
    if old != new { fields["renamed_from"] = .string(old) }
    if oldMetadata ?? [:] != newMetadata ?? [:] { fields["metadata_changed"] = true }
  }

  private mutating func compare(policies old: [String], _ new: [String]) {
    list("policies_added", Self.items(new, notIn: old)) { .string($0) }
    list("policies_removed", Self.items(old, notIn: new)) { .string($0) }
  }

  private mutating func list<Item>(_ name: String, _ items: [Item], _ describe: (Item) -> JSONValue) {
    if items.isEmpty { return }
    fields[name] = .array(items.prefix(Self.maxListed).map(describe))
    omitted += max(0, items.count - Self.maxListed)
  }

  private static func items(_ items: [String]?, notIn others: [String]?) -> [String] {
    let others = StringSet(others ?? [])
    return (items ?? []).filter { !others.contains($0) }
  }
}
