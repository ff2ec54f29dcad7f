internal import JSONText
internal import Primitives
internal import WorkloadAccess

/// One entry of `requests` in a question to the server.
struct RequestQuestion: Equatable {
  let operation: String
  let path: String
  let fields: [String]
  let isInTemplate: Bool
  let version: Int64
}

extension AccessNeed {
  /// One for each place where the secret can be.
  var questions: [RequestQuestion] {
    paths.map {
      RequestQuestion(
        operation: operation.rawValue, path: $0, fields: fields, isInTemplate: isInTemplate, version: version)
    }
  }
}

extension AccountLogin {
  func body(_ questions: [RequestQuestion]) -> JSONObject {
    [
      "mount": .string(mount), "role": .string(role), "service_account_name": .string(account.name),
      "service_account_namespace": .string(account.namespace), "audiences": .strings(audiences),
      "requests": .array(
        questions.map {
          [
            "operation": .string($0.operation), "path": .string($0.path), "fields": .strings($0.fields),
            "template": .bool($0.isInTemplate), "version": .int($0.version),
          ]
        }),
    ]
  }
}

/// What the server said about a login and its requests.
struct LoginResponses {
  let login: AccountLogin
  private var objection: String?
  private var needsAudience = false
  private var isForbidden: Bool = false
  private var responses: [(question: RequestQuestion, response: JSONObject)] = []

  init(_ login: AccountLogin) { self.login = login }

  mutating func add(_ data: JSONObject?, to questions: [RequestQuestion]) {
    guard let data else {
      isForbidden = true
      return
    }
    if data["admitted"] != true { objection = data["objection"]?.stringValue ?? "" }
    needsAudience = data["needs_audience"] == true
    for (question, response) in zip(questions, data["requests"]?.arrayValue ?? []) {
      responses.append((question, response.objectValue ?? [:]))
    }
  }

  private var role: String { "the role \(login.mount)/\(login.role)" }

  private var admission: ManifestFinding {
    if isForbidden {
      return ManifestFinding(.skipped, "you may not ask about \(role) in the server's namespace \(login.namespace)")
    }
    let account = "the ServiceAccount \(login.account)"
    if let objection { return ManifestFinding(.failed, "\(role) does not admit \(account): \(objection)") }
    guard needsAudience, login.audiences.isEmpty else { return ManifestFinding(.ok, "\(role) admits \(account)") }
    // Only the cluster knows its default audience.
    return ManifestFinding(
      .skipped,
      "\(role) requires an audience, and the token of \(account) names none: "
        + "the login fails unless it is the cluster's default audience. For the role of an app, add "
        + "`audiences: [vault]` to the login, or `vault.hashicorp.com/agent-service-account-token-audience: vault` "
        + "to the pod's annotations")
  }

  func findings(_ need: AccessNeed) -> [ManifestFinding] {
    let responses = need.questions.compactMap { question in self.responses.first { $0.question == question }?.response }
    // The operator goes on to the next place if there is nothing at the first, or if it may not look there.
    let useful = responses.first { $0["allowed"] == true && $0["exists"] != false }
    guard let response = useful ?? responses.first else { return [admission] }
    return [admission] + access(response, need)
  }

  private static func problem(in path: String, _ response: JSONObject) -> String? {
    let mount = response["mount"]?.stringValue ?? ""
    if mount.isEmpty { return PathProblem.missingMount }
    return PathProblem.find(in: path, EngineMount(path: mount, kvVersion: response["kv_version"]?.int64Value ?? 0))
  }

  private func access(_ response: JSONObject, _ need: AccessNeed) -> [ManifestFinding] {
    let path = response["path"]?.stringValue ?? need.paths.first ?? ""
    let problem = Self.problem(in: path, response)
    let request = "\(need.operation.rawValue) \(path)"
    if response["obstacle"] == "route_decides" {
      return [ManifestFinding(.warning, "only a real login shows whether \(role) may \(request): the route decides")]
    } else if response["obstacle"] == "needs_approval" {
      return [ManifestFinding(.failed, "\(role) may not \(request): each request needs an approval")]
    } else if response["obstacle"] == "root_namespace_only" {
      return [ManifestFinding(.failed, "\(role) may not \(request): only the root namespace has this path")]
    }
    guard response["allowed"] == true else {
      // A rule for such a path would not help.
      if let problem {
        return [ManifestFinding(.failed, "\(role) may not \(need.operation.rawValue) \(path): \(problem)")]
      }
      let rule = response["missing_rule"]?.stringValue ?? ""
      let advice = rule.isEmpty ? "a rule for this path denies it" : "add this rule to one of its policies"
      return [
        ManifestFinding(.failed, "\(role) may not \(need.operation.rawValue) \(path): \(advice)", missingRule: rule)
      ]
    }
    if response["exists"] == false {
      let place = need.version > 0 ? "\(path) in version \(need.version)" : path
      return [ManifestFinding(.failed, "nothing is at \(place)" + (problem.map { ": \($0)" } ?? ""))]
    }
    let missing = response["missing_fields"]?.arrayValue?.compactMap(\.stringValue) ?? []
    if !missing.isEmpty {
      return missing.map { ManifestFinding(.failed, "the secret at \(path) has no field \"\($0)\"") }
    }
    return [ManifestFinding(.ok, "\(role) may \(need.operation.rawValue) \(path)")]
  }
}
