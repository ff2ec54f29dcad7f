internal import EngineAPI
internal import Primitives

private enum Fields {
  static let name = Field.string("name", "The name of the role. Case-insensitive.")

  // Changes of single elements.
  static let addedAccounts = Field.commaStrings("add", "The email addresses or IDs to add.")
  static let removedAccounts = Field.commaStrings("remove", "The email addresses or IDs to remove.")
  static let addedLabels = MachineBounds.labelsField("add", "The labels to add, as KEY:VALUE.")
  static let removedLabels = Field.commaStrings("remove", "The keys of the labels to remove.")
}

extension GCPMethod {
  static let roleRoutes: [Route<GCPMethod>] = [
    Route(
      "role/{name}", fields: [Fields.name.description], summary: "Read, write and delete a role",
      help: "A write changes only the fields that it contains."
    ).storing(\.roles) { engine, role, _ in
      if role.id.isEmpty { role.id = engine.context.random.uuid() }
      return .none
    },
    Route("role/", otherNames: ["roles/"], summary: "List the roles").listing(\.roles, paged: true),
    Route("roles/", otherNames: ["role/"], summary: "List the roles").listing(\.roles, paged: true),
    Route(
      "role/{name}/service-accounts",
      fields: [Fields.name.description, Fields.addedAccounts.description, Fields.removedAccounts.description],
      summary: "Add and remove service accounts of a role of the type iam",
      otherPaths: { _, call in ["role/" + call.capture("name")] },
      [
        .update: { engine, call in
          let added = try call[Fields.addedAccounts] ?? []
          let removed = try call[Fields.removedAccounts] ?? []
          if (added + removed).allSatisfy(\.isEmpty) { throw noChange }
          return try engine.edit(call, .iam) { role in
            role.accounts = StringSet(role.accounts + added).subtracting(StringSet(removed + [""])).sorted()
          }
        }
      ]),
    Route(
      "role/{name}/labels",
      fields: [Fields.name.description, Fields.addedLabels.description, Fields.removedLabels.description],
      summary: "Add and remove labels of a role of the type gce",
      otherPaths: { _, call in ["role/" + call.capture("name")] },
      [
        .update: { engine, call in
          let added = try call[Fields.addedLabels] ?? [:]
          let removed = try call[Fields.removedLabels] ?? []
          if added.isEmpty, removed.allSatisfy(\.isEmpty) { throw noChange }
          return try engine.edit(call, .gce) { role in
            for label in added { role.machines.labels[label.key] = label.value }
            for key in removed { role.machines.labels[key] = nil }
          }
        }
      ]),
  ]

  private static let noChange = EngineError.invalid("must provide at least one value to add or remove")

  private func edit(_ call: Call, _ kind: GCPRole.Kind, _ change: (inout GCPRole) -> Void) throws -> Reply {
    let name = call.capture("name")
    try roles[name].change { role, isNew in
      if isNew { throw EngineError.notFound("role \"\(name)\" not found") }
      guard role.kind == kind else {
        throw EngineError.invalid("role \"\(name)\" is of the type \(role.kind.rawValue), not \(kind.rawValue)")
      }
      change(&role)
      try role.check()
    }
    return .none
  }
}
