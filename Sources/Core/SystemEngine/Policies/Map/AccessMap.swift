internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let holder: Field<String> = .string(
    "holder", "The API path of an entity, group, role or user, such as identity/entity/name/ann.")
  static let path: Field<String> = .string("path", "A secret or a folder as people name it, without data/.")
  static let subjects: Field<Bool> = .bool("subjects", "Also list the entities, groups and roles that have a map.")
}

/// The endpoint `sys/policies/map`, which has all that the map of access draws.
enum AccessMap {
  static let route: Route<SystemEngine> = Route(
    "policies/map", traits: .sudo,
    fields: [Fields.holder.description, Fields.path.description, Fields.subjects.description],
    summary: "List the ways from holders through their policies to secrets",
    help: """
      Covers one `holder`, one `path`, or else all secrets of KV engines. Each holder's row has `ways`, each with a \
      `path`, a `policy`, its `sources`, the `actions` and an `effect`: `allowed`, `approval`, `denied`, \
      `no_access`, or `mistake` for a rule without effect. The ways with the most specific path apply to a secret. \
      Lists, metadata and root tokens are left out. The map of a role also has those of its entities and live tokens \
      that have more than the role gives.

      The limits are those of `sys/policies/who-can`, 400 paths for a holder in one engine, and 5,000 ways. Holders \
      of policies that the caller may not read are left out. In these cases `complete` is false.
      """,
    [.read: { try map($1) }])

  static let moreBelow: String = "The namespaces below add policies. Their own maps show them."
  private static let machineMethods: StringSet = ["approle", "kubernetes", "cert", "aws", "azure", "gcp"]
  private static let caveats: [String] = [
    "The map shows who can read, change and delete values. It leaves out lists of names, metadata and root tokens.",
    "Outside KV engines, a path with a wildcard can have routes that need more, such as sudo.",
  ]

  private static func map(_ call: Call) throws -> Reply {
    let holder = try call[Fields.holder] ?? ""
    let path = String(decoding: (try call[Fields.path] ?? "").utf8.drop { $0 == UInt8(ascii: "/") }, as: UTF8.self)
    guard holder.isEmpty || path.isEmpty else { throw EngineError.invalid("give either a holder or a path") }
    guard path.utf8.count <= SystemEngine.maxQuestionBytes, !path.containsByte(where: { $0 < 0x20 || $0 == 0x7F })
    else { throw EngineError.invalid("the path is too long, or has control characters") }
    if !holder.isEmpty { return try map(ofHolder: holder, call) }
    let destination = try call.authorisedDestination(of: path)
    let there = destination.call
    let areas =
      try destination.path.isEmpty
      ? MapArea.ofSecrets(in: there.namespace) : MapArea.all(at: destination.path, there)
    return try there.namespace.runningOneReport { try map(of: areas, isQuick: destination.path.isEmpty, there) }
  }

  private static func map(of areas: [MapArea], isQuick: Bool, _ call: Call) throws -> Reply {
    func rows(_ home: Call, _ directory: HolderDirectory, _ report: HolderReport) throws -> [JSONValue] {
      let ways = try HolderWays(areas, in: call, isOfHolder: false, directory, report, home)
      let rows = try report.rows(
        ofAllIn: directory, home, isQuick: isQuick, listsTokensOfEntities: false, judge: judge(ways, home))
      report.gaps += ways.omissions
      return rows
    }
    let directory = try HolderDirectory(call)
    let report = try HolderReport(directory, call)
    var holders = try rows(call, directory, report)
    holders += try report.rowsAbove(call, rows: rows)
    if try !report.rowsOfGrants(call, judge: { _, _ in { [:] } }).isEmpty {
      report.gaps.append("Temporary access of people from the namespaces above is not drawn.")
    }
    return try reply(holders, directory, report, call)
  }

  private static func map(ofHolder path: String, _ call: Call) throws -> Reply {
    let namespace = try call.namespace
    let entity =
      path.after(prefix: "identity/entity/id/").flatMap { namespace.identity.entity(id: String($0)) }
      ?? path.after(prefix: "identity/entity/name/").flatMap { namespace.identity.entity(name: String($0)) }
    let directory = try HolderDirectory(for: call[Fields.subjects] == true ? nil : entity, call)
    let report = try HolderReport(directory, call)
    guard var holder = entity.map({ PolicyHolder($0) }) ?? directory.all.first(where: { $0.path == path }) else {
      throw EngineError.invalid("there is no such entity, group, role or user").concerning(Fields.holder.name)
    }
    if report.hides(holder) { throw EngineError.denied }
    if let entity {
      var samples = TokenSamples()
      report.gaps += try LiveTokens(call).forEach(of: entity) { if $1 == .own { samples.add($0) } }
      holder = PolicyHolder(entity, tokens: samples[entity.id])
      let below = try call.active.state.membershipsBelow(ofEntity: entity.id, from: namespace)
      if below.contains(where: { !$0.policies.isEmpty })
        || holder.tokens.contains(where: { $0.token?.accessBelow != nil })
      {
        report.gaps.append(moreBelow)
      }
      if holder.tokens.contains(where: { $0.token?.isRoot == true }) {
        report.gaps.append("The entity has a root token, which can do everything.")
      }
    }
    var drawn = [holder]
    var drawnFrom = directory
    if holder.kind == .role, let mount = holder.mount {
      let role = try RoleHolders(holder, of: mount, namespace.ask(.read, holder.path, for: call), call)
      drawn = try role.drawn(gaps: &report.gaps, call)
      drawnFrom = role.directory
      report.gaps = report.gaps.withoutDuplicates()
    }
    let ways = try HolderWays(MapArea.all(in: namespace), in: call, isOfHolder: true, drawnFrom, report, call)
    let rows = try report.rows(drawn, judge: judge(ways, call))
    report.gaps += ways.omissions
    return try reply(rows, subject: holder, directory, report, call)
  }

  private static func judge(_ ways: HolderWays, _ call: Call) throws -> HolderReport.Judge {
    let machines = try machineAccessors(call)
    return { holder in
      guard let fields = try ways.fields(of: holder) else { return nil }
      return {
        var row = try fields()
        row["workload"] = .bool(isWorkload(holder, machines))
        return row
      }
    }
  }

  private static func machineAccessors(_ call: Call) throws -> StringSet {
    StringSet(
      try call.namespace.mounts.all(.auth).filter { machineMethods.contains($0.type.name) }.map(\.entry.accessor))
  }

  private static func isWorkload(_ holder: PolicyHolder, _ machines: StringSet) -> Bool {
    let accessors = holder.entity?.aliases.map(\.mountAccessor) ?? holder.mount.map { [$0.entry.accessor] } ?? []
    return !accessors.isEmpty && accessors.allSatisfy(machines.contains)
  }

  private static func reply(
    _ holders: [JSONValue], subject: PolicyHolder? = nil, _ directory: HolderDirectory, _ report: HolderReport,
    _ call: Call
  ) throws -> Reply {
    var data: JSONObject = ["holders": .array(holders)]
    data["subject"] = subject.map { .object(report.description(of: $0)) }
    if try call[Fields.subjects] == true {
      let identity = try call.namespace.identity
      let people = identity.entityIDs.prefix(HolderRows.maxOfKind).compactMap { identity.entity(id: $0) }
      let others = directory.all.filter { $0.kind == .group || $0.kind == .role }.prefix(HolderRows.maxOfKind)
      let described = (people.map { PolicyHolder($0) } + others).map(report.description)
      data["subjects"] = .array(described.filter { $0["hidden"] != true }.map { .object($0) })
    }
    return report.reply(data, caveats: caveats)
  }
}
