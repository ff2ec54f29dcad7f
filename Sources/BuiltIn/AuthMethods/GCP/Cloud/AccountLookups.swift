internal import EngineAPI
internal import JSONText
internal import Primitives

/// What only Google Cloud knows about a service account and its project.
extension CloudAccount {
  struct AccountDetails: Equatable {
    let id: String
    let project: String
  }

  func details(of account: ServiceAccountName) throws(EngineError) -> AccountDetails {
    let path = "/v1/projects/-/serviceAccounts/" + PercentEncoding.encode(account.email, keeping: "@")
    guard let found = try request(.accounts, "GET", path), let id = found["uniqueId"]?.stringValue,
      found["email"]?.stringValue == account.email
    else { throw .invalid("service account \(account.email) does not exist") }
    return AccountDetails(id: id, project: found["projectId"]?.stringValue ?? "")
  }

  /// The names of the external groups for a project, its folders and its organization.
  func groupAliases(ofProject project: String) throws(EngineError) -> [String] {
    let path = "/v1/projects/\(PercentEncoding.encode(project)):getAncestry"
    guard let found = try request(.resourceManager, "POST", path, body: [:]) else {
      throw .invalid("project \(project) does not exist")
    }
    return (found["ancestor"]?.arrayValue ?? []).compactMap { ancestor in
      guard let type = ancestor["resourceId"]?["type"]?.stringValue, let id = ancestor["resourceId"]?["id"]?.stringValue
      else { return nil }
      return "\(type)-\(id)"
    }
  }
}
