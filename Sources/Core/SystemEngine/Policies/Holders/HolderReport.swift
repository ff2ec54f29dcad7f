internal import AccessPolicy
internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

/// Builds a response about holders. It has a limited size, and says what it leaves out.
final class HolderReport {
  /// Builds what a row says about its holder. It is called only for the rows that are shown.
  typealias Fields = () throws -> JSONObject
  /// Returns nil for a holder that the report leaves out.
  typealias Judge = (PolicyHolder) throws -> Fields?

  static let maxSources: Int = 20
  private static let caveats: [String] = [
    "Batch tokens are not stored. They keep their policies until they expire, also after a role has changed.",
    "Other systems decide who can log in with a role, and who is in an external group. Memberships and values for "
      + "templates are those of the last login.",
    "Whoever can change policies, auth methods or identities, or can create tokens, may get more access.",
  ]
  private static let caveatAbove: String =
    "Policies and members from the namespaces above can give access, too. They are listed only if you may ask there."

  private let session: Session
  /// The caller's policies, if they deny anything.
  private let denials: CompiledACL?
  private let namespace: NamespacePath
  private let identity: IdentityStore
  private var audiences: EntityAudiences
  var gaps: [String] = []
  private var omitsAbove: Bool = false

  convenience init(_ directory: HolderDirectory, _ call: Call) throws {
    try self.init(call)
    gaps = directory.gaps
  }

  init(_ call: Call) throws {
    session = try call.session
    namespace = try call.namespace.path
    let acl = try session.token.flatMap {
      $0.isRoot ? nil : try call.active.state.acl(for: $0, in: call.namespace)
    }
    denials = acl?.hasDenials == true ? acl : nil
    identity = try call.namespace.identity
    audiences = try EntityAudiences(call)
  }

  func rows(_ holders: [PolicyHolder], judge: Judge) throws -> [JSONValue] {
    let deadline = Deadline(after: HolderDirectory.timeLimit)
    var rows = HolderRows()
    for (index, holder) in holders.enumerated() {
      if deadline.hasPassed {
        gaps.append("\(holders.count - index) of \(holders.count) holders were not examined in time.")
        break
      }
      if let fields = try judge(holder) { try add(holder, to: &rows, fields: fields) }
    }
    return finish(rows)
  }

  func add(_ holder: PolicyHolder, to rows: inout HolderRows, fields: Fields) rethrows {
    try rows.add(holder.kind) { JSONObject(members: description(of: holder).members + (try fields().members)) }
  }

  /// Notes what the rows leave out.
  func finish(_ rows: HolderRows) -> [JSONValue] {
    gaps += rows.gaps
    return rows.rows
  }

  /// The rows of the namespaces above in which the caller may ask the same question. They name their namespace.
  func rowsAbove(
    _ call: Call, rows: (_ above: Call, HolderDirectory, HolderReport) throws -> [JSONValue]
  ) throws -> [JSONValue] {
    let questions = try call.repeatedAbove()
    omitsAbove = questions.contains { $0 == nil }
    return try questions.compactMap { $0 }.flatMap { above -> [JSONValue] in
      let directory = try HolderDirectory(above)
      let report = try HolderReport(directory, above)
      let found = try rows(above, directory, report)
      let place = report.namespace.isRoot ? "Root namespace" : "Namespace \(report.namespace)"
      gaps += report.gaps.map { "\(place): \($0)" }
      let name = JSONObject.Member(name: "namespace", value: report.namespace.shown)
      return found.compactMap(\.objectValue).map { .object(JSONObject(members: $0.members + [name])) }
    }
  }

  /// Temporary access that this namespace has granted to tokens which `rowsAbove` leaves out.
  func rowsOfGrants(_ call: Call, judge: (PolicyHolder, _ home: Namespace) throws -> Fields?) throws -> [JSONValue] {
    let state = try call.active.state
    let tokens = try call.accessGrants().map(\.token).filter {
      try call.repeated(in: $0.namespaceID) == nil && state.hasUsableEntity($0)
    }
    return try tokens.flatMap { token in
      let home = try state.namespace(of: token)
      return try rows([PolicyHolder(token, entity: home.identity.entity(ofTokens: token.entityID))]) { holder in
        guard let fields = try judge(holder, home) else { return nil }
        return {
          var row = try fields()
          row["namespace"] = home.path.shown
          return row
        }
      }
    }
  }

  /// The fields `sources` and `more_sources`. Tokens come last, because there can be thousands.
  /// - Parameter inherited: the IDs of the groups that count only through a subgroup.
  func sources(_ holders: [PolicyHolder], inherited: [String] = []) -> JSONObject {
    func describe(_ source: PolicyHolder) -> JSONValue {
      var fields = description(of: source)
      if source.kind == .group, inherited.contains(source.id) { fields["inherited"] = true }
      return .object(fields)
    }
    let all = (holders.filter { $0.kind != .token } + holders.filter { $0.kind == .token }).distinct
    return [
      "sources": .array(all.prefix(Self.maxSources).map(describe)),
      "more_sources": .int(all.reduce(max(0, all.count - Self.maxSources)) { $0 + $1.omittedTokens }),
    ]
  }

  /// The same without the holder of the row, and with the field `direct`.
  func sources(_ holders: [PolicyHolder], of holder: PolicyHolder, isDirect: Bool) -> JSONObject {
    let others = holders.filter { $0 !== holder }
    let isMember = holder.kind == .entity && others.contains { $0.kind == .group }
    var fields = sources(others, inherited: isMember ? identity.inheritedGroupIDs(of: holder.id) : [])
    fields["direct"] = .bool(isDirect)
    return fields
  }

  func reply(_ fields: JSONObject, caveats more: [String] = []) -> Reply {
    var data = fields
    data["holders"] = fields["holders"]?.arrayValue.map { .array(Self.markingRepresented($0)) }
    data["complete"] = .bool(gaps.isEmpty)
    data["gaps"] = .strings(gaps)
    data["caveats"] = .strings(more + Self.caveats + (omitsAbove ? [Self.caveatAbove] : []))
    if !namespace.isRoot { data["namespace"] = namespace.shown }
    return .data(data)
  }

  /// Marks the users and tokens that the row of their entity stands for, so that lists can show each person once.
  private static func markingRepresented(_ rows: [JSONValue]) -> [JSONValue] {
    func place(_ object: JSONValue, in row: JSONValue) -> [ByteKey?] {
      [row["namespace"], object["path"]].map { $0?.stringValue.map(ByteKey.init) }
    }
    let people = rows.filter { $0["kind"] == "entity" && $0["hidden"] != true }
    let ids = StringSet(people.compactMap { $0["id"]?.stringValue })
    let users = Set(people.flatMap { row in (row["sources"]?.arrayValue ?? []).map { place($0, in: row) } })
    return rows.map { row in
      let isToken = row["kind"] == "token" && ids.contains(row["details"]?["entity_id"]?.stringValue ?? "")
      let isUser = row["kind"] == "user" && row["hidden"] != true && users.contains(place(row, in: row))
      guard isToken || isUser, var marked = row.objectValue else { return row }
      marked["represented"] = true
      return .object(marked)
    }
  }

  /// True if the caller's policies have a `deny` for the object, at any of its paths, or filter it from its list.
  func hides(_ holder: PolicyHolder) -> Bool {
    if isFiltered(holder.path) { return true }
    guard let denials else { return false }
    let isList = holder.kind == .token
    let rights = PathRights(isList ? .list : .read, path: holder.path, acl: denials, in: session)
    let own = RequestMeaning.OtherPath(rights.path, meaning: rights.meaning)
    return ([own] + rights.meaning.otherNames + rights.meaning.otherPaths).contains {
      denials.denies(isList ? .list : .read, $0.path, meaning: $0.meaning)
    }
  }

  private func isFiltered(_ path: String) -> Bool {
    guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return false }
    let folder = String(decoding: path.utf8[...slash], as: UTF8.self)
    let name = String(decoding: path.utf8[slash...].dropFirst(), as: UTF8.self)
    do { return try session.nameFilter(.list, folder)?.shows(name) == false } catch { return true }
  }

  /// A hidden holder keeps its row, so that the response does not understate access.
  func description(of holder: PolicyHolder) -> JSONObject {
    if hides(holder) { return ["kind": .string(holder.kind.rawValue), "hidden": true] }
    var fields: JSONObject = [
      "kind": .string(holder.kind.rawValue), "name": .string(holder.name), "id": .string(holder.id),
      "path": .string(holder.path), "mount": .string(holder.mount?.entry.path ?? ""),
      "mount_type": .string(holder.mount?.entry.type ?? ""), "details": .object(holder.details),
    ]
    if holder.kind == .entity { fields["person"] = .string(identity.personName(of: holder.id)) }
    let audience = holder.kind == .entity ? holder.entity.map { audiences.audience(of: $0) } : holder.audience
    if let audience { fields["used_by"] = .string(audience.rawValue) }
    return fields
  }
}
