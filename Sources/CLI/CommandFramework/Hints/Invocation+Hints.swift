package import Client
internal import Primitives

extension Invocation {
  /// False for a script that runs this program as `vault` or `bao`.
  package var showsHints: Bool { environment.mayAddToErrors(as: programName) }

  /// Names the next step after a command that ends with status 0 although it has not found what was asked for.
  package func suggestStep(after cause: FailureCause) {
    if showsHints, let hint = HintTable(call: self).hint(for: cause) { show(hint) }
  }

  /// Names a next step after a command that has worked.
  /// - Parameter words: a command that needs no server.
  package func suggest(_ text: String, _ words: [String]) { if showsHints { show(Hint(text: text, words: words)) } }

  private func show(_ hint: Hint) { environment.writeError(hint.line(programName: programName)) }

  /// The client for a write, if the server should say in its response what the user may not have meant. A question
  /// of its own would cost the token a use, and could leave a denial in the audit log.
  /// - Parameter always: asks under the names `vault` and `bao`, too.
  package func askingForHints(_ client: APIClient, always: Bool = false) -> APIClient {
    guard always || showsHints, client.showsInstead == nil else { return client }
    var client = client
    client.configuration.headers.append(("X-Coffer-Hints", "true"))
    client.warn = { for text in environment.shownWarnings.unseen($0) { warn("Warning: " + text) } }
    return client
  }
}
