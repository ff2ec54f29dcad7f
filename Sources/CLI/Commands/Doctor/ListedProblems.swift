internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives
internal import ServerProblems

/// Converts the problems that the server reports about itself into findings of `coffer doctor`.
enum ListedProblems {
  static let path: String = "sys/problems"
  static let namespacePath: String = "sys/problems/mounts"

  /// Returns the problems of the node that `client` reaches, without their causes. They come from `sys/health`, which
  /// works without a token and without a leader.
  static func ofNode(_ client: APIClient) -> [DoctorFinding] {
    let query = ["standbycode", "haunhealthycode", "sealedcode", "uninitcode", "removedcode", "stoppedcode"]
      .map { (name: $0, value: "200") }
    let health = try? client.object(APIRequest("GET", "sys/health", query: query))
    return (health?["problems"]?.arrayValue ?? []).map { name in
      let kind = ProblemKind(rawValue: name.cell)
      return finding(
        name.cell, id: name.cell, isFailure: kind?.severity == .failure,
        kind?.summary ?? "a problem that this version does not know", remedy: kind?.remedy ?? "")
    }
  }

  /// Converts the server's problems and advice into findings.
  /// - Parameter list: the response of `sys/problems`.
  static func findings(in list: JSONObject) -> [DoctorFinding] {
    let problems = (list["problems"]?.arrayValue ?? []).map { problem in
      let kind = ProblemKind(rawValue: problem["kind"].cell)
      let isOfNode = kind.map { $0.group == $0.rawValue || $0.group == "audit" } ?? true
      var finding = finding(
        problem["kind"].cell, id: problem["id"].cell, isFailure: problem["severity"] == "failure",
        problem["cause"].cell + (isOfNode ? " (on \(problem["node"].cell))" : ""), remedy: problem["remedy"].cell)
      finding.since = problem["since"]?.stringValue
      finding.accept(with: problem["accepted"])
      return finding
    }
    return problems
      + (list["advice"]?.arrayValue ?? []).map {
        DoctorFinding($0["severity"] == "info" ? .info : .warning, "status", $0["text"].cell)
      }
  }

  private static func finding(_ name: String, id: String, isFailure: Bool, _ message: String, remedy: String)
    -> DoctorFinding
  {
    let kind = ProblemKind(rawValue: name)
    let isOutage = kind?.has(.outage) == true
    var finding = DoctorFinding(
      isOutage ? .outage : isFailure ? .failure : .warning, kind?.group ?? PlainText.oneLine(name),
      PlainText.oneLine(message), advice: PlainText.oneLine(kind?.withoutFileName(remedy) ?? remedy))
    finding.kind = name
    finding.id = PlainText.oneLine(id)
    return finding
  }
}

extension ProblemKind {
  /// The server names a runbook by its file in the source. Operators have only the manual, where it has a title.
  fileprivate func withoutFileName(_ remedy: String) -> String {
    let title = runbook.drop { $0 != "#" }.dropFirst().replacing("-", with: " ")
    return remedy.replacing("(\(runbook))", with: "(runbook in the manual: \(title))")
  }
}
