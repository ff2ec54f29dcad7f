internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

extension KVPath {
  /// Ends a command whose request has changed nothing. That is fine if the secret was in the wanted state, as after a
  /// repetition. Otherwise the command has missed what it was meant for.
  /// - Parameters:
  ///   - numbers: the versions that the request has named. Empty if it was for the whole secret.
  ///   - restores: whether the versions should now be readable.
  func reportUnchanged(
    versions numbers: [Int64] = [], restores: Bool = false, _ call: Invocation, _ client: APIClient
  ) throws(CommandFailure) {
    let problem = try call.attempt("Nothing was changed. Error looking for \(address)") { () throws(APIError) in
      try numbers.isEmpty ? secretProblem(client) : versionProblem(numbers, restores: restores, client)
    }
    // Scripts repeat the deletion of a whole secret, as that of any other object.
    if let problem, !numbers.isEmpty { throw .remote("Nothing was changed: \(problem)") }
    if let problem { call.advise("WARNING! \(problem)") }
    try call.output().unchanged()
  }

  private func secretProblem(_ client: APIClient) throws(APIError) -> String? {
    guard let exists = try exists(key, client) else { return "\(address) does not exist, or is deleted already" }
    return exists ? nil : "there is no secret \(address)"
  }

  private func versionProblem(_ numbers: [Int64], restores: Bool, _ client: APIClient) throws(APIError) -> String? {
    guard let versions = try versions(client) else {
      return "\(address) has no such version that can be \(restores ? "restored" : "removed")"
    }
    if versions.isEmpty { return "there is no secret \(address)" }
    for number in numbers {
      guard let version = versions[String(number)] else { return "\(address) has no version \(number)" }
      if restores, version["destroyed"] == true { return "version \(number) of \(address) is destroyed" }
    }
    return nil
  }
}
