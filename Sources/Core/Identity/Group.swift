internal import JSONText
package import Primitives

/// A group of entities and other groups. Members get its policies.
package struct Group: Sendable, Equatable {
  package enum Kind: String, Sendable {
    case `internal`
    /// The auth method decides at each login whether an entity is a member, by the group's alias.
    case external
  }

  package enum ListName: Sendable { case policies, memberEntities }

  package let id: String
  package var name: String
  package var kind: Kind
  package var metadata: StringMap<String>?
  package var policies: [String] = []
  package var memberEntityIDs: [String] = []
  /// The member entities that have not logged in since the alias came to its auth method.
  var unconfirmedMemberIDs: StringSet = []
  package var memberGroupIDs: [String] = []
  package var alias: Alias?
  /// The lists that a change has emptied, with the `modifyIndex` of this change. Configuration tools compare responses
  /// with what they wrote, and distinguish an empty list from null.
  package var emptiedLists: [ListName: Int64] = [:]
  /// Increases with each change.
  package var modifyIndex: Int64 = 0
  package var created: Timestamp
  package var updated: Timestamp

  package init(id: String, name: String, kind: Kind, now: Timestamp) {
    self.id = id
    self.name = name
    self.kind = kind
    created = now
    updated = now
  }

  /// Whether the last change emptied the list.
  package func isEmptied(_ list: ListName) -> Bool { emptiedLists[list] == modifyIndex }
}

extension Group {
  var bytes: [UInt8] {
    var object: JSONObject = [
      "id": .string(id), "name": .string(name), "type": .string(kind.rawValue), "policies": .strings(policies),
      "entities": .strings(memberEntityIDs), "groups": .strings(memberGroupIDs), "index": .int(modifyIndex),
      "created": .int(created.nanoseconds), "updated": .int(updated.nanoseconds),
    ]
    if let metadata { object["metadata"] = StringMapCoding.json(metadata) }
    if let alias { object["alias"] = alias.record }
    if !unconfirmedMemberIDs.isEmpty { object["unconfirmed"] = .strings(unconfirmedMemberIDs.sorted()) }
    return JSONText(object).bytes
  }

  init?(bytes: [UInt8]) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let id = record["id"]?.stringValue,
      let name = record["name"]?.stringValue, let kind = record["type"]?.stringValue.flatMap(Kind.init(rawValue:))
    else { return nil }
    self.init(id: id, name: name, kind: kind, now: Timestamp(nanoseconds: record["created"]?.int64Value ?? 0))
    updated = Timestamp(nanoseconds: record["updated"]?.int64Value ?? 0)
    policies = record["policies"]?.arrayValue?.compactMap(\.stringValue) ?? []
    memberEntityIDs = record["entities"]?.arrayValue?.compactMap(\.stringValue) ?? []
    unconfirmedMemberIDs = StringSet(record["unconfirmed"]?.arrayValue?.compactMap(\.stringValue) ?? [])
    memberGroupIDs = record["groups"]?.arrayValue?.compactMap(\.stringValue) ?? []
    modifyIndex = record["index"]?.int64Value ?? 0
    metadata = StringMapCoding.read(record["metadata"])
    alias = record["alias"].flatMap(Alias.init(record:))
  }
}
