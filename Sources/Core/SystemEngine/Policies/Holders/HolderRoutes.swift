internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let entity: Field<String> = Field.string("entity_id", "The ID of the entity.")
  static let name: Field<String> = Field.string("name", "The policy's name.")
  static let path: Field<String> = Field.string("path", "The API path, without /v1/.", required: true)
  static let quick: Field<Bool> = Field.bool("quick", "Stop early if there are more than 2,000 tokens or entities.")
}

/// Who has which access. The responses tell about identities, roles and tokens of others, so they need `sudo`.
extension SystemEngine {
  static let maxQuestionBytes: Int = 4096
  static let unexamined: [String] = [
    "Batch tokens are not stored. A child works until its parent ends, and an orphan until it expires.",
    "Wrapped responses do not name who asked for them. One that is no share link can be opened until it expires.",
  ]

  static let holderRoutes: [Route<SystemEngine>] = [
    Route(
      "policies/effective/{entity_id}", traits: .sudo, fields: [Fields.entity.description],
      summary: "List all policies of an entity with their sources, and its live tokens",
      help: """
        `created_tokens` also has those of the namespaces below, each with its `namespace`. If the caller may not \
        ask in one that has such a token, `complete` is false. `unexamined` names what no report can find: batch \
        tokens and wrapped responses.
        """,
      [.read: { try effectivePolicies($1) }]),
    Route(
      "policies/holders/{name...}", names: [.lowercased, .trimmed], traits: .sudo, fields: [Fields.name.description],
      summary: "List the entities, groups, roles, users and live tokens that hold a policy",
      [.read: { _, call in try call.namespace.runningOneReport { try policyHolders(call) } }]),
    Route(
      "policies/who-can", traits: .sudo, fields: [Fields.path.description, Fields.quick.description],
      summary: "List who can read or change a path",
      help: """
        Holders are entities, groups, token roles, unused emergency accesses, live tokens, and the roles, users \
        and mappings of auth methods. Roles appear with their bounds, such as ServiceAccounts. If the caller has a \
        `deny` for a holder, its row has no name. Roles and entities have `used_by`, as in `sys/policies/roles`.

        The report evaluates all policies of a holder together, as a request would, so a `deny` in one can cancel \
        a `read` in another. An entity has the rights of all its logins and live tokens, or none if it is \
        disabled. For KV version 2, the report includes who can destroy versions or change metadata. Each row has \
        `allowed` and `possible` actions, and `conditions`:

        - `parameters`: the request's parameters or wrapping.
        - `template`: values that the login brings, such as the namespace of a pod.
        - `login`: whether another system admits the entity to a role, or has it in a group.

        `caveats` lists what the server cannot know: batch tokens are not stored, and external groups date from \
        the last login.

        A report lists up to 2,000 holders of each kind. It examines tokens for 15 seconds, and roles and entities \
        for 5 seconds each. With `quick=true`, as on the page of a secret, it examines at most 2,000 tokens and \
        entities. For routes with their own conditions, such as `sys/access/request/NAME`, only live tokens are \
        tried. When one of these limits applies, `complete` is false and `gaps` says what is missing.

        A group among the `sources` of an entity has `inherited` if the entity is only in one of its subgroups.

        A row names up to 20 `sources`, and `more_sources` counts the others. Once a report has named 2,000 tokens \
        as sources, it names only one for each further entity and set of policies. A namespace runs one report \
        about all its holders at a time. Another one waits up to a minute, and then gets status 503.
        """, [.read: { try whoCan($1) }]),
    AccessPreview.route, AccessMap.route, RoleReport.listRoute, RoleReport.route,
  ]

  private static func effectivePolicies(_ call: Call) throws -> Reply {
    let namespace = try call.namespace
    guard let entity = namespace.identity.entity(id: call.capture("entity_id")) else { return .none }
    let directory = try HolderDirectory(for: entity, call)
    let report = try HolderReport(directory, call)
    if report.hides(PolicyHolder(entity)) { throw EngineError.denied }
    var samples = TokenSamples()
    var tokens = HolderRows()
    var created = HolderRows()
    var unknown = 0
    let live = try LiveTokens(call)
    report.gaps += try live.forEach(of: entity) { token, relation in
      switch relation {
      case .own:
        samples.add(token)
        report.add(token, to: &tokens) { ["policies": .strings(token.policies)] }
      case .created: report.add(token, to: &created) { ["policies": .strings(token.policies)] }
      case .unknown: unknown += 1
      }
    }
    var reportsBelow: [NamespaceID: HolderReport] = [:]
    report.gaps += try live.forEachBelow(of: entity) { token, relation, there in
      if relation == .unknown { unknown += 1 }
      guard relation == .created else { return }
      let below = try reportsBelow[token.namespaceID] ?? HolderReport(there)
      reportsBelow[token.namespaceID] = below
      try below.add(PolicyHolder(token, entity: nil), to: &created) {
        ["policies": .strings(token.policies), "namespace": try there.namespace.path.shown]
      }
    }
    let combinations = directory.combinations(of: PolicyHolder(entity, tokens: samples[entity.id]))

    func policies(of sources: [PolicyHolder], except known: StringSet = []) throws -> JSONValue {
      var byPolicy: StringMap<[PolicyHolder]> = [:]
      for source in sources.distinct.sorted(by: { $0.name < $1.name }) {
        for name in source.policies where !known.contains(name) { byPolicy[name, default: []].append(source) }
      }
      return .array(
        try byPolicy.keys.sorted().map { name in
          var row = report.sources(byPolicy[name] ?? [])
          row["name"] = .string(name)
          row["exists"] = .bool(try namespace.policies.exists(name))
          row["only_denies"] = .bool(try namespace.policies.policy(name)?.onlyDenies == true)
          return .object(row)
        })
    }
    let certain = combinations.flatMap(\.sources).distinct
    var data: JSONObject = [
      "id": .string(entity.id), "name": .string(entity.name), "disabled": .bool(entity.isDisabled),
      "person": .string(namespace.identity.personName(of: entity.id)), "policies": try policies(of: certain),
      "possible_policies": try policies(
        of: combinations.compactMap(\.uncertain), except: StringSet(certain.flatMap(\.policies))),
      "inherited_group_ids": .strings(namespace.identity.inheritedGroupIDs(of: entity.id)),
      "tokens": .array(report.finish(tokens)), "created_tokens": .array(report.finish(created)),
      "orphans_of_unknown_creators": .int(unknown), "unexamined": .strings(unexamined),
    ]
    var below = try call.active.state.membershipsBelow(ofEntity: entity.id, from: namespace)
      .flatMap { membership in membership.policies.map { PolicyName($0, in: membership.namespace.path.description) } }
    for (id, names) in certain.compactMap({ $0.token?.accessBelow }) {
      guard let path = try call.active.state.namespaces.path(of: id) else { continue }
      below += names.map { PolicyName($0, in: path.description) }
    }
    if !below.isEmpty { data["policies_below"] = listed(Set(below)) }
    return report.reply(data)
  }

  static func listed(_ policies: some Sequence<PolicyName>) -> JSONValue {
    .array(
      policies.sorted { $0.namespace == $1.namespace ? $0.name < $1.name : $0.namespace < $1.namespace }
        .map { ["namespace": .string($0.namespace), "name": .string($0.name)] })
  }

  private static func policyHolders(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    let directory = try HolderDirectory(policy: name, call)
    let report = try HolderReport(directory, call)
    var holders = try report.rows(ofAllIn: directory, call) { holder in
      if holder.kind == .token, !(holder.policies + holder.identityPolicies).contains(name) { return nil }
      let sources = directory.combinations(of: holder).flatMap(\.sources).filter {
        $0.policies.contains(name)
      }
      if sources.isEmpty { return nil }
      return { report.sources(sources, of: holder, isDirect: holder.policies.contains(name)) }
    }
    let namespace = try call.namespace
    holders += try report.rowsAbove(call) { above, directoryAbove, reportAbove in
      let home = try above.namespace.id
      return try reportAbove.rows(ofAllIn: directoryAbove, above) { holder in
        let own = directoryAbove.combinations(of: holder).flatMap(\.sources).distinct
        let tokens = own.filter { $0.temporaryPolicies(in: namespace).contains(name) }
        let groups =
          namespace.memberships(below: home, entity: holder.entity, groupIDs: own.groupIDs).last?.groups ?? []
        let sources = groups.compactMap { directory.groups[$0.id] }.filter {
          $0.policies.contains(name)
        }
        if sources.isEmpty, tokens.isEmpty { return nil }
        return { report.sources(sources + tokens, of: holder, isDirect: tokens.contains { $0 === holder }) }
      }
    }
    holders += try report.rowsOfGrants(call) { holder, _ in
      guard holder.temporaryPolicies(in: namespace).contains(name) else { return nil }
      return { report.sources([], of: holder, isDirect: true) }
    }
    return report.reply([
      "name": .string(name), "exists": .bool(try call.namespace.policies.exists(name)), "holders": .array(holders),
    ])
  }

  /// A path as a question gives it.
  static func askedPath(_ text: String) throws -> String {
    let path = String(decoding: text.utf8.drop { $0 == UInt8(ascii: "/") }, as: UTF8.self)
    guard path.utf8.count <= maxQuestionBytes, !path.containsByte(where: { $0 < 0x20 || $0 == 0x7F }) else {
      throw EngineError.invalid("the path can have at most \(maxQuestionBytes) bytes, and no control characters")
    }
    return path
  }

  private static func whoCan(_ call: Call) throws -> Reply {
    let destination = try call.authorisedDestination(of: askedPath(call.required(Fields.path)))
    if try call[Fields.quick] == true { return try whoCan(at: destination.path, destination.call, isQuick: true) }
    return try destination.call.namespace.runningOneReport {
      try whoCan(at: destination.path, destination.call, isQuick: false)
    }
  }

  private static func rows(
    with access: inout PathAccess, _ directory: HolderDirectory, _ report: HolderReport, _ call: Call, isQuick: Bool
  ) throws -> [JSONValue] {
    if access.needsTokens { report.gaps.append(PathAccess.onlyTokensTried) }
    return try report.rows(ofAllIn: directory, call, isQuick: isQuick) {
      row(of: $0, try access.verdict(of: $0, directory.combinations(of: $0)), access.actions, report)
    }
  }

  private static func row(
    of holder: PolicyHolder, _ verdict: PathAccess.Verdict, _ actions: [PathAction], _ report: HolderReport
  ) -> HolderReport.Fields? {
    if verdict.isEmpty { return nil }
    return {
      let names = actions.map(\.name)
      var row = report.sources(verdict.sources, of: holder, isDirect: verdict.sources.contains { $0 === holder })
      row["allowed"] = .strings(names.filter { verdict.allowed.contains($0) })
      row["possible"] = .strings(names.filter { verdict.possible.contains($0) })
      row["conditions"] = .strings(verdict.conditions.map(\.rawValue).sorted())
      row["policies"] = .strings(verdict.policies.sorted())
      if !verdict.policiesBelow.isEmpty { row["policies_below"] = listed(verdict.policiesBelow) }
      return row
    }
  }

  private static func whoCan(at path: String, _ call: Call, isQuick: Bool) throws -> Reply {
    var access = try PathAccess(path, call, holdersOf: call.namespace)
    let names = access.actions.map(\.name)
    let directory = try HolderDirectory(call)
    let report = try HolderReport(directory, call)
    var holders = try rows(with: &access, directory, report, call, isQuick: isQuick)
    holders += try report.rowsAbove(call) { above, directory, report in
      var access = try PathAccess(path, call, holdersOf: above.namespace)
      return try rows(with: &access, directory, report, above, isQuick: isQuick)
    }
    holders += try report.rowsOfGrants(call) { holder, home in
      var access = try PathAccess(path, call, holdersOf: home)
      var verdict = try access.verdict(of: holder, [PolicyCombination(sources: [holder])])
      // The policies above are not for this caller.
      verdict.policies = []
      verdict.policiesBelow = try verdict.policiesBelow.filter { try $0.namespace == call.namespace.path.description }
      return row(of: holder, verdict, access.actions, report)
    }
    let rights = access.actions.map(\.rights)
    let general = access.actions.map(\.verdictForAnybody)
    let openTo = general.contains(.open) ? "everybody" : general.contains(where: \.isAllowed) ? "any_token" : ""
    var caveats: [String] = [
      "The row of a role, user or group leaves out what an entity adds or denies. Entities have their own rows."
    ]
    if path.contains("*") || path.contains("+") {
      caveats.append("The answer is for exactly this path: * and + are not wildcards here.")
    }
    if access.actions.contains(where: { $0.rights.request($0.access).needsSudo }) {
      caveats.append("A future token can get sudo from one group or policy, and the capability from another.")
    }
    if rights.contains(where: { $0.hasOtherPaths || !$0.meaning.otherNames.isEmpty }) {
      caveats.append("Other paths lead to the same object. Those who may use only these are not listed.")
    }
    var data: JSONObject = [
      "path": .string(rights.first?.path ?? path), "actions": .strings(names), "open_to": .string(openTo),
      "holders": .array(holders),
    ]
    let copies = try CopyLinks(call).rows(at: path)
    if !copies.isEmpty { data["copies"] = .array(copies) }
    return report.reply(data, caveats: caveats)
  }
}
