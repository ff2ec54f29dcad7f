internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

private enum Fields {
  static let role = Field.string("name", "The name of the role.")
  static let machine = Field.string("instance_id", "The only machine that can use the tag. By default, all can.")
  static let policies = Field.commaStrings(
    "policies", "The policies of its tokens, which the role must have, too. By default, those of the role.")
  static let maxTTL = Field.duration("max_ttl", "The maximum lifetime of its tokens.")
  static let migration = Field.bool(
    "allow_instance_migration", "Accepted for compatibility. Only allow_instance_migration of the role counts.")
  static let reauthentication = Field.bool(
    "disallow_reauthentication", "Whether machines with the tag can log in only once.")
  static let all = [
    role.description, machine.description, policies.description, maxTTL.description, migration.description,
    reauthentication.description,
  ]
  static let tag = Field.string("role_tag", "The value of the tag, or that in base64.")
}

extension AWSMethod {
  static let tagRoutes: [Route<AWSMethod>] = [
    Route(
      "role/{name}/tag", fields: Fields.all,
      summary: "Create the value of a tag that gives machines only a part of what the role gives",
      [.update: { engine, call in try engine.createTag(call) }]),
    Route(
      "roletag-denylist/", otherNames: ["roletag-blacklist/"], fields: ListPage.fields,
      summary: "List the role tags that are denied",
      [
        .list: { engine, call in
          let page = try ListPage(call)
          let names = try engine.storage.list(DeniedTag.folder, after: page.after, limit: page.limit)
          return .keys(names.compactMap { DeniedTag.tag(named: $0) })
        }
      ]),
    Route(
      "roletag-denylist/{role_tag...}", names: .exact, otherNames: ["roletag-blacklist/{role_tag...}"],
      fields: [Fields.tag.description],
      summary: "Deny all logins with a role tag",
      otherPaths: { _, call in
        [tag(of: call), Base64.encode(Array(tag(of: call).utf8))].map { "roletag-denylist/" + $0 }
      },
      [
        .read: { engine, call in try engine.deniedTag(tag(of: call)).get().map { .data($0.responseFields) } ?? .none },
        .update: { engine, call in try engine.deny(tag(of: call), now: call.now) },
        .delete: { engine, call in
          try engine.deniedTag(tag(of: call)).delete()
          return .none
        },
      ]),
  ]

  private static func tag(of call: Call) -> String {
    let text = call.capture("role_tag")
    return (try? Base64.decode(text)).flatMap { String(validating: $0, as: UTF8.self) } ?? text
  }

  func deniedTag(_ tag: String) -> StoredRecord<DeniedTag> { StoredRecord(storage, DeniedTag.key(tag)) }

  private func createTag(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard let role = try roles[name].get() else { throw EngineError.invalid("entry not found for role \(name)") }
    guard let settings = role.tag else { throw EngineError.invalid("tag creation is not enabled for this role") }
    var tag = RoleTag(role: name)
    tag.machine = try (call[Fields.machine] ?? "").lowercased()
    if let value = try call[Fields.policies] {
      tag.policies = TokenParameters.sanitized(value)
      // An empty list would mean all policies of the role.
      if tag.policies.isEmpty { tag.policies = ["default"] }
    }
    tag.maxTTL = try call[Fields.maxTTL] ?? .zero
    tag.allowsMigration = try call[Fields.migration] ?? false
    tag.disallowsReauthentication = try call[Fields.reauthentication] ?? false
    if tag.allowsMigration && tag.disallowsReauthentication {
      throw EngineError.invalid("cannot set both disallow_reauthentication and allow_instance_migration")
    }
    if (tag.policies + [tag.machine]).contains(where: { $0.contains(":") || $0.contains(",") }) {
      throw EngineError.invalid("policies and instance_id of a tag cannot contain \":\" or \",\"")
    }
    let value = tag.value(secret: settings.secret, random: context.random)
    guard value.utf8.count <= RoleTag.maximumBytes else {
      throw EngineError.invalid("role tag 'value' exceeding the limit of \(RoleTag.maximumBytes) characters")
    }
    let warnings = role.permits(tag) ? [] : ["The role lacks policies of the tag, so logins with it are refused."]
    return .data(["tag_key": .string(settings.key), "tag_value": .string(value)], warnings: warnings)
  }

  private func deny(_ value: String, now: Timestamp) throws -> Reply {
    guard let name = RoleTag.role(in: value), let role = try roles[name.lowercased()].get(),
      let secret = role.tag?.secret, let tag = RoleTag(value, secret: secret)
    else { throw EngineError.invalid("role_tag is not a tag of a role") }
    let lifetime = max(tag.maxTTL, role.token.maxTTL, context.settings().maxTTL)
    try deniedTag(value).change { denied, isNew in
      if isNew { denied.created = now }
      denied.expires = now + lifetime
    }
    requestTidying(now: now)
    return .none
  }
}

extension AWSRole {
  /// Whether the role has all policies of the tag.
  func permits(_ tag: RoleTag) -> Bool {
    let own = StringSet(token.policies.map { $0.lowercased() })
    return tag.policies.allSatisfy { $0 == "default" || own.contains($0) }
  }
}
