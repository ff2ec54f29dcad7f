internal import CommandFramework
package import JSONText
internal import Primitives

/// Formats the server's responses about the holders of policies as paragraphs.
package enum HolderText {
  /// - Throws: after printing, if the response is incomplete. A script must not take it for the whole truth.
  static func print(
    _ response: JSONObject, as paragraphs: (JSONObject) -> [String], to output: Output
  ) throws(CommandFailure) {
    if output.isTable {
      let caveats = (["Not covered"] + texts(response["caveats"])).joined(separator: "\n  ")
      output.line((paragraphs(response) + [caveats]).joined(separator: "\n\n"))
    } else {
      output.structured(.object(response))
    }
    guard response["complete"] == true else {
      throw .remote((["The answer is incomplete."] + texts(response["gaps"])).joined(separator: " "))
    }
  }

  static func effective(_ response: JSONObject) -> [String] {
    func policy(_ row: JSONValue) -> [String] {
      [text(row["name"]) + (row["exists"] == false ? " (does not exist)" : ""), sources(row)]
    }
    return [
      response["disabled"] == true ? "The entity is disabled, so its tokens are refused." : nil,
      table(["Policy", "From"], response["policies"], policy) ?? "The entity has no policies.",
      table(["Possible policy", "If admitted to"], response["possible_policies"], policy),
      table(["Live token", "Expires", "Policies"], response["tokens"]) {
        [name($0), $0["details"]?["expire_time"]?.stringValue ?? "", texts($0["policies"]).joined(separator: ", ")]
      } ?? "The entity has no live tokens.",
      table(["Token that it has created", "Expires", "Policies"], response["created_tokens"]) {
        [name($0), $0["details"]?["expire_time"]?.stringValue ?? "", texts($0["policies"]).joined(separator: ", ")]
      },
      response["orphans_of_unknown_creators"]?.int64Value.flatMap {
        $0 == 0 ? nil : "Unknown: who has created \($0) older orphan tokens."
      },
    ].compactMap { $0 }
  }

  static func holders(_ response: JSONObject) -> [String] {
    [
      response["exists"] == false ? "No policy with this name exists." : nil,
      table(["Kind", "Holder", "From", "Bound to"], oneRowForEachPerson(response["holders"])) {
        [text($0["kind"]), name($0), sources($0), bounds($0)]
      } ?? "No holder was found.",
    ].compactMap { $0 }
  }

  package static func access(_ response: JSONObject) -> [String] {
    accessToPath(response)
      + (response["copies"]?.arrayValue ?? []).flatMap { copy in
        [PlainText.oneLine("\(text(copy["to"])) is a copy of \(text(copy["from"])). Access to \(text(copy["path"])):")]
          + accessToPath(copy.objectValue ?? [:])
      }
  }

  /// For a response of `sys/policies/map`.
  package static func ways(_ response: JSONObject) -> [String] {
    let rows = (oneRowForEachPerson(response["holders"]).arrayValue ?? []).flatMap { holder in
      (holder["ways"]?.arrayValue ?? []).map { way -> JSONValue in ["holder": holder, "way": way] }
    }
    return [
      table(["Kind", "Holder", "Path", "Effect", "Actions", "Policy", "From"], .array(rows)) { row in
        let holder = row["holder"] ?? .null
        let way = row["way"] ?? .null
        return [
          text(holder["kind"]), name(holder), text(way["path"]), text(way["effect"]),
          texts(way["actions"]).joined(separator: ", "), text(way["policy"]), sources(way),
        ]
      } ?? "No holder was found."
    ]
  }

  /// For a response of `sys/policies/roles` with its sources.
  package static func roleSources(_ response: JSONObject) -> [String] {
    let tokens = ["live_tokens", "other_tokens"].flatMap { response[$0]?.arrayValue ?? [] }
    let policies = StringSet(tokens.flatMap { texts($0["policies"]) }).sorted().joined(separator: ", ")
    return [
      response["exists"] == false ? "The server does not have this role." : nil,
      table(["Policies", "From", "For"], response["grants"]) { row in
        [
          texts(row["policies"]).joined(separator: ", "), text(row["kind"]) + " " + name(row),
          row["entity"].map { name($0) + (row["possible"] == true ? "?" : "") } ?? "all logins",
        ]
      },
      table(["Policy", "In the namespace"], response["policies_below"]) { [text($0["name"]), text($0["namespace"])] },
      tokens.isEmpty ? nil : PlainText.oneLine("Live tokens: \(tokens.count), with the policies \(policies)"),
    ].compactMap { $0 }
  }

  private static func accessToPath(_ response: JSONObject) -> [String] {
    [
      response["open_to"] == "everybody" ? "Everybody can use this path, also without a token." : nil,
      response["open_to"] == "any_token" ? "Every token can use this path, whatever its policies are." : nil,
      table(
        ["Kind", "Holder", "Can", "Depends on", "Policies", "Bound to", "From"],
        oneRowForEachPerson(response["holders"])
      ) { row in
        let actions = texts(row["allowed"]) + texts(row["possible"]).map { $0 + "?" }
        let isAll = actions.count > 1 && row["allowed"] == response["actions"]
        let lists: [[String]] = [isAll ? ["everything"] : actions, texts(row["conditions"]), texts(row["policies"])]
        return [text(row["kind"]), name(row)] + lists.map { $0.joined(separator: ", ") } + [bounds(row), sources(row)]
      } ?? "No holder was found.",
    ].compactMap { $0 }
  }

  /// Without the users and tokens that the row of their entity stands for.
  private static func oneRowForEachPerson(_ holders: JSONValue?) -> JSONValue {
    .array((holders?.arrayValue ?? []).filter { $0["represented"] != true })
  }

  /// Nil without rows.
  private static func table(_ header: [String], _ rows: JSONValue?, _ cells: (JSONValue) -> [String]) -> String? {
    guard let rows = rows?.arrayValue, !rows.isEmpty else { return nil }
    // Users of other systems choose their names, which must not move the cursor or forge a row.
    return Table.text(
      header: header, rows: rows.map { cells($0).map(PlainText.oneLine) }.sorted { $0.lexicographicallyPrecedes($1) })
  }

  private static func name(_ holder: JSONValue) -> String {
    if holder["hidden"] == true { return "(hidden by your policies)" }
    let place = holder["namespace"]?.stringValue.map { " in " + ($0.isEmpty ? "root" : $0) } ?? ""
    if holder["kind"] == "token" { return "\(text(holder["name"])) (\(text(holder["id"])))" + place }
    return text(holder["person"] ?? holder[text(holder["id"]).isEmpty ? "path" : "name"]) + place
  }

  /// There can be many tokens, so they are named together.
  private static func sources(_ row: JSONValue) -> String {
    let named = (row["sources"]?.arrayValue ?? []).map {
      $0["kind"] == "token" ? "live tokens" : text($0["kind"]) + " " + name($0)
    }
    let more = row["more_sources"]?.int64Value ?? 0
    let own = row["direct"] == true ? ["itself"] : []
    return (own + named.withoutDuplicates() + (more > 0 ? ["\(more) more"] : [])).joined(separator: ", ")
  }

  private static func bounds(_ holder: JSONValue) -> String {
    (holder["details"]?.objectValue?.members ?? []).compactMap { member in
      member.name.after(prefix: "bound_").map { "\($0)=\(JSONText(member.value).string)" }
    }.joined(separator: " ")
  }

  private static func text(_ value: JSONValue?) -> String { value?.stringValue ?? "" }
  private static func texts(_ value: JSONValue?) -> [String] { value?.arrayValue?.compactMap(\.stringValue) ?? [] }
}
