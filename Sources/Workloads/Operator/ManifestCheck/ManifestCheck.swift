package import JSONText
internal import KubernetesClient
package import Primitives

/// One result about an object.
package struct ManifestFinding: Sendable, Equatable {
  package enum Result: String, Sendable { case ok, failed, skipped, warning }

  package var result: Result
  package var text: String
  /// A rule that a policy of the role lacks; empty if none is missing.
  package var missingRule: String

  package init(_ result: Result, _ text: String, missingRule: String = "") {
    self.result = result
    self.text = text
    self.missingRule = missingRule
  }
}

package struct CheckedObject: Sendable, Equatable {
  package let kind: String
  package let namespace: String
  package let name: String
  package var findings: [ManifestFinding]

  package var json: JSONValue {
    [
      "kind": .string(kind), "namespace": .string(namespace), "name": .string(name),
      "findings": .array(
        findings.map {
          [
            "result": .string($0.result.rawValue), "text": .string($0.text), "missing_rule": .string($0.missingRule),
          ]
        }),
    ]
  }
}

/// Checks whether the objects of manifests will get their secrets.
package struct ManifestCheck {
  private static let path = "sys/kubernetes/check"
  /// The server accepts 1000.
  private static let maxRequests = 500

  private let manifests: Manifests
  private let reader: NeedsReader

  /// - Parameters:
  ///   - operatorNamespace: where the operator runs. It holds the default VaultAuth.
  ///   - agentFunctions: the functions that templates of the agent can call.
  package init(_ manifests: Manifests, operatorNamespace: String, agentFunctions: StringSet) {
    self.manifests = manifests
    reader = NeedsReader(manifests.objects, operatorNamespace: operatorNamespace, agentFunctions: agentFunctions)
  }

  /// - Parameter post: sends a request to the server, and returns the `data` of the response. The namespace is
  ///   empty if the manifests name none. Nil means that the caller may not ask there.
  package func run<Failure: Error>(
    post: (_ path: String, _ body: JSONObject, _ namespace: String) throws(Failure) -> JSONObject?
  ) throws(Failure) -> [CheckedObject] {
    let found = manifests.objects.compactMap { object in reader.needs(of: object).map { (object, $0) } }
    let needs = found.flatMap(\.1.needs)
    var logins: [AccountLogin] = []
    for need in needs where !logins.contains(need.login) { logins.append(need.login) }
    var responses: [LoginResponses] = []
    for login in logins {
      var questions: [RequestQuestion] = []
      for need in needs where need.login == login {
        for question in need.questions where !questions.contains(question) { questions.append(question) }
      }
      var response = LoginResponses(login)
      // A login without requests is a question, too.
      repeat {
        let some = Array(questions.prefix(Self.maxRequests))
        questions.removeFirst(some.count)
        response.add(try post(Self.path, login.body(some), login.namespace), to: some)
      } while !questions.isEmpty
      responses.append(response)
    }
    let restarts = RestartCheck(manifests.objects)
    return found.map { object, needs in
      var checked = CheckedObject(
        kind: object.kind, namespace: object.name.namespace, name: object.name.name, findings: needs.findings)
      for need in needs.needs {
        for finding in responses.first(where: { $0.login == need.login })?.findings(need) ?? []
        where !checked.findings.contains(finding) { checked.findings.append(finding) }
      }
      checked.findings += restarts.findings(for: object)
      return checked
    }
  }
}
