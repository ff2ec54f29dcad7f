internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// The endpoints `sys/policies/roles`: the roles of all auth methods, and how they are used.
struct RoleReport {
  private static let roleField: Field<String> = .string(
    "role", "The API path of the role, such as auth/kubernetes/role/shop.")
  private static let sourcesField: Field<Bool> = .bool(
    "sources", "List all that gives the role's logins access, instead of its leases.")
  private static let pathField: Field<String> = .string("path", "With `sources`: only access to this API path.")
  private static let policiesField: Field<[String]> = .commaStrings("policies", "With `sources`: only these policies.")

  static let listRoute: Route<SystemEngine> = Route(
    "policies/roles/", traits: .sudo, summary: "List the roles of all auth methods, with their last logins",
    help: """
      `roles` has a row for each of up to 2,000 roles, like those of `sys/policies/who-can`. Its `used_by` is \
      `programs`, `people` or `unknown`. `unlisted_methods` names the plugins, whose roles the server cannot list.

      `last_login` and `last_refusal` are kept in the memory of the active node. Null means that there was none after \
      `since`. Unless the caller may list `sys/policies/explain`, `withheld` has `refusals`, and none is shown.
      """,
    [.list: { try list($1) }])

  static let route: Route<SystemEngine> = Route(
    "policies/roles/{role...}", traits: .sudo,
    fields: [roleField.description, sourcesField.description, pathField.description, policiesField.description],
    summary: "The last login, the last refusal, and the live tokens and leases of a role",
    help: """
      Has the fields of a row of the list. `tokens` has the `count` of the live tokens from the role's logins, and \
      in `created` that of the children and orphans that descend from them. `leases` lists up to 200 leases of these \
      tokens. Unless the caller may list `sys/leases/detailed`, it is null, and `withheld` has `leases`.

      With `sources=true`, the response has the role's part of `sys/policies/who-can`, also after the role was \
      deleted. Access has ended if these lists are empty and `complete` is true:

      - `grants`: what gives `policies` to new logins. That is the role, an `entity` that logs in with it, or a \
      group or another role of that entity. `possible` is true if only the provider knows whether it uses the role.
      - `policies_below`: what groups in the namespaces below add.
      - `live_tokens`: the tokens that descend from the role's logins, each with its accessor and `login_time`.
      - `other_tokens`: the tokens that its entities have from other logins.

      `unexamined` names what no report can find. A `path` and the grants need the right to ask `who-can`. For the \
      tokens, the right to list their accessors is enough, too. Otherwise `withheld` has `grants` or `tokens`.

      Tokens are examined for 15 seconds, and batch tokens are not stored. If something is missing, `complete` is \
      false and `gaps` says what.
      """,
    [.read: { try read($1) }])

  private let report: HolderReport
  private let latestLogins: LatestLogins
  /// Nil if the caller may not see refusals.
  private let denials: StringMap<Denial>?

  private init(_ call: Call) throws {
    let (session, state) = try call.active
    report = try HolderReport(call)
    latestLogins = state.latestLogins
    denials = try session.wouldAllow(.list, path: "sys/policies/explain/") ? state.denials.byRequestID : nil
  }

  private static func list(_ call: Call) throws -> Reply {
    let roles = try RoleReport(call)
    let deadline = Deadline(after: HolderDirectory.timeLimit)
    var rows = HolderRows()
    var unlisted: [JSONValue] = []
    for mount in try call.namespace.mounts.all(.auth) {
      guard let layout = AuthMethodLayout(mount) else {
        unlisted.append(["mount": .string(mount.entry.path), "mount_type": .string(mount.entry.type)])
        continue
      }
      guard layout.roleFolder != nil, let method = AuthMethodHolders(mount, policyNames: [], until: deadline, call)
      else { continue }
      if !method.isComplete { roles.report.gaps.append("Not all roles of \(mount.entry.requestPath) could be read.") }
      for role in method.all {
        try rows.add(.role) {
          try roles.report.hides(role) || call.nameFilter?.shows(role.path) == false
            || call.origin.denies(.read, "sys/policies/roles/" + role.path)
            ? ["kind": .string(role.kind.rawValue), "hidden": true] : roles.row(of: role)
        }
      }
    }
    let listed = roles.report.finish(rows)
    return roles.reply([
      "keys": .strings(listed.compactMap { $0["path"]?.stringValue }), "roles": .array(listed),
      "unlisted_methods": .array(unlisted),
    ]).filtered()
  }

  private static func read(_ call: Call) throws -> Reply {
    let path = call.capture(roleField.name)
    let session = try call.session
    let namespace = try call.namespace
    // Only the normal form names a role, so that no other spelling escapes a `deny` for this route.
    guard let (mount, rest) = namespace.mounts.resolve(path), let folder = AuthMethodLayout(mount)?.roleFolder,
      let name = rest.after(prefix: folder).map({ String($0) }), !name.isEmpty, !name.contains("/"),
      PathRights(.read, path: path, in: session).path == path
    else { return .none }
    let roles = try RoleReport(call)
    let fields = try namespace.ask(.read, path, for: call)
    let role = AuthMethodHolders.holder(.role, name, at: rest, of: mount, fields ?? [:])
    if roles.report.hides(role) { throw EngineError.denied }
    let listsSources = try call[sourcesField] == true
    guard listsSources || !call.has(pathField) && !call.has(policiesField) else {
      throw EngineError.invalid("path and policies need sources=true")
    }
    if fields == nil, !listsSources { return .none }
    return try namespace.runningOneReport {
      let holders = try RoleHolders(role, of: mount, fields, call)
      return try listsSources ? roles.sources(of: holders, call) : roles.usage(of: holders, call)
    }
  }

  private func usage(of holders: RoleHolders, _ call: Call) throws -> Reply {
    var usage = RoleUsage()
    let home = try call.namespace.id
    report.gaps += try holders.forEachToken { usage.add($0, $1, isBelow: try $2.namespace.id != home) }
    var data = row(of: holders.role)
    data["tokens"] = usage.summary
    guard try call.session.wouldAllow(.list, path: "sys/leases/detailed/") else {
      data["leases"] = JSONValue.null
      return reply(data, withheld: ["leases"])
    }
    let (leases, gaps) = try usage.leases(call)
    report.gaps += gaps
    data["leases"] = .array(leases)
    return reply(data)
  }

  private func sources(of holders: RoleHolders, _ call: Call) throws -> Reply {
    let session = try call.session
    let path = try SystemEngine.askedPath(call[Self.pathField] ?? "")
    let mayAsk = try session.wouldAllow(.read, path: "sys/policies/who-can")
    guard mayAsk || path.isEmpty else { throw EngineError.denied }
    let scope = try AccessScope(path: path, policies: call[Self.policiesField] ?? [], call)
    var sources = try RoleSources(holders, scope, report, call)
    var members = row(of: holders.role).members
    var withheld: [String] = []
    if mayAsk {
      members += try sources.grantFields().members
    } else {
      withheld.append("grants")
      report.gaps.append("You may not see what its entities add. That needs read and sudo on sys/policies/who-can.")
    }
    if try mayAsk || session.wouldAllow(.list, path: "auth/token/accessors/") {
      let gaps = try holders.forEachToken { try sources.add($0, $1, $2) }
      report.gaps += gaps
      members += sources.tokenFields.members
    } else {
      withheld.append("tokens")
      report.gaps.append("You may not see its tokens. That needs list and sudo on auth/token/accessors/.")
    }
    var data = JSONObject(members: members)
    data["exists"] = .bool(holders.exists)
    data["time"] = .string(call.now.rfc3339)
    data["unexamined"] = .strings(SystemEngine.unexamined)
    return reply(data, withheld: withheld)
  }

  private func row(of role: PolicyHolder) -> JSONObject {
    let latest = latestLogins.latest(ofRole: role.name, mountAccessor: role.mount?.entry.accessor ?? "")
    var row = report.description(of: role)
    row["policies"] = .strings(role.policies)
    row["last_login"] = JSONValue.null
    row["last_refusal"] = JSONValue.null
    if let login = latest.login {
      row["last_login"] = [
        "time": .string(login.time.rfc3339), "remote_address": .string(login.remoteAddress),
        "subject": .string(login.subject),
      ]
    }
    if let denials, let denial = latest.refusal, var refusal = denial.login?.json {
      refusal["time"] = .string(denial.time.rfc3339)
      refusal["request_id"] = .string(denial.id)
      refusal["remote_address"] = .string(denial.remoteAddress)
      refusal["explained"] = .bool(denials[denial.id] != nil)
      row["last_refusal"] = .object(refusal)
    }
    return row
  }

  private func reply(_ fields: JSONObject, withheld: [String] = []) -> Reply {
    var data = fields
    data["since"] = .string(latestLogins.since.rfc3339)
    data["withheld"] = .strings((denials == nil ? ["refusals"] : []) + withheld)
    return report.reply(data)
  }
}
