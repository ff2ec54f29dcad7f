package import Client
package import CommandFramework
internal import JSONText
internal import Primitives
internal import ServerProblems

/// Selects what `coffer doctor` finds in a server's files and stored data, as far as an upgrade concerns it.
package struct UpgradeCheck {
  private let call: Invocation
  private var findings: [DoctorFinding]

  /// - Parameter paths: the server's files.
  package init(_ call: Invocation, paths: [String]) {
    self.call = call
    // The old server still has its addresses.
    findings =
      paths.isEmpty
      ? [DoctorFinding(.skipped, "configuration", "name the server's file with -config; a chart checks its own")]
      : ConfigurationChecks(paths: paths, call: call)
        .findings(isRunning: true, advice: "correct it and repeat this check, because an error can hide others")
  }

  /// - Parameter copy: has a root token for the copy of a snapshot.
  package mutating func examine(_ copy: APIClient) {
    findings += ChangedFeatures(client: copy).ofServer()
    var walk = NamespaceWalk(from: "")
    while let path = walk.next() {
      let client = copy.entering(path).withUntrustedPaths
      var found =
        client.examine("problems", ListedProblems.namespacePath, [], restrictions(in:))
        + RightsChecks(client: client).findings() + ChangedFeatures(client: client).ofNamespace()
      do throws(APIError) {
        try walk.addChildren(of: path, client) { child, details in
          if details["locked"] == true {
            let text = PlainText.oneLine("\(child) is locked, so it and its descendants were not checked")
            found.append(DoctorFinding(.skipped, "namespaces", text, advice: "unlock it, and save another snapshot"))
          }
          return details["locked"] != true && details["tainted"] != true
        }
      } catch { found.append(DoctorFinding(unread: "sys/namespaces", for: "namespaces", error)) }
      findings += found.map { $0.inNamespace(path) }
    }
    // The server's list has room for only some problems of each mount, but it alone has those of the audit devices.
    let known = StringSet(findings.compactMap(\.id))
    do throws(APIError) { _ = try copy.put("sys/problems/check", [:]) } catch {
      findings.append(DoctorFinding(unread: "sys/problems/check", for: "problems", error))
    }
    findings += copy.examine("problems", ListedProblems.path, [], restrictions(in:)).filter {
      !known.contains($0.id ?? "")
    }
  }

  /// - Parameter applyStanzas: gives the copy the audit devices of the server's files.
  package mutating func compareAuditDevices(of copy: APIClient, applyStanzas: () throws -> Void) {
    findings += copy.examine("audit", "sys/audit") { stored in
      var refusal: [DoctorFinding] = []
      do { try applyStanzas() } catch {
        let text = PlainText.oneLine("a stanza cannot take effect: \(error)")
        refusal = [DoctorFinding(.failure, "audit", text, advice: "correct it before the upgrade")]
      }
      return refusal
        + copy.examine("audit", "sys/audit") { declared in
          StringSet(stored.names + declared.names).sorted().filter { stored[$0] != declared[$0] }.map { path in
            let change = stored[path] == nil ? "enables" : declared[path] == nil ? "disables" : "changes"
            return DoctorFinding(
              .warning, "audit", PlainText.oneLine("the new server \(change) the device \(path), as its file says"),
              advice: "compare the stanzas of each node with \"coffer audit list -detailed\". "
                + "Their files and receivers were not tried")
          }
        }
    }
  }

  package mutating func noteUnopenedSnapshot(_ reason: String) {
    findings.append(DoctorFinding(.failure, "snapshot", PlainText.oneLine("it was not checked: \(reason)")))
  }

  package func report(to output: Output) throws(CommandFailure) {
    let changes = findings.filter { $0.severity != .ok }
    let rest = "The changelog has the steps for what stored data cannot show, such as the flags of scripts."
    let isUnchanged = changes.allSatisfy { $0.severity == .skipped }
    let ending = (changes.isEmpty ? "" : "\n") + (isUnchanged ? "Nothing changes in what was checked. " : "") + rest
    try DoctorReport(changes, ending: ending).show(withPassed: false, output, call.environment)
  }

  /// The other problems are those of a copy, which reaches no other system.
  private func restrictions(in list: JSONObject) -> [DoctorFinding] {
    ListedProblems.findings(in: list).filter {
      [.restrictionIneffective, .checkFailed].contains($0.kind.flatMap(ProblemKind.init))
    }
  }
}
