internal import HCL
internal import Primitives

/// Finds fields that would have no effect, or lead to roles with which nobody could log in.
extension Application {
  /// A reason to refuse the declaration.
  var validationError: String? { valueError ?? roleError ?? bindingError ?? databaseError ?? policyError }

  /// Warnings about settings that may be intended, and about errors that leave the application's other parts working.
  var warnings: [String] { [grantsWarning, kubernetesWarning, namespaceRisk, pipelineWarning].compactMap { $0 } }

  /// `coffer kv` takes paths with their mount, so people also write them that way here.
  func mountWarning(_ mount: String) -> String? {
    (secrets.map(\.path) + folders).first { $0.hasPrefix(mount + "/") }.map {
      "\(HCLText.quoted($0)) is \(mount)/\($0), because these paths begin after the mount"
    }
  }

  private var namespaceRisk: String? {
    let isAny = namespaces.contains { !$0.isEmpty && $0.allSatisfy { $0 == "*" } }
    guard isAny, !serviceAccounts.isEmpty else { return nil }
    return "whoever can start a pod in any namespace can log in as \"\(name)\". Name the namespaces"
  }

  private var valueError: String? {
    let areDistinct = ([values] + secrets.map(\.values)).allSatisfy { StringSet($0.keys).count == $0.keys.count }
    return areDistinct ? nil : "two values of the application \"\(name)\" have the same name"
  }

  private var roleError: String? {
    guard createsRole, sharesRoleWith.isEmpty, database.isEmpty || !grants.contains(name) else { return nil }
    return "\"create_role\" has no effect, because no login gets the role. Set \"database\" and add \"\(name)\" to "
      + "\"grants\", or set \"share_role_with\""
  }

  private var databaseError: String? {
    if staticRoles.contains(where: \.database.isEmpty) {
      return "a static role needs \"database\", here or in its block"
    }
    if database.isEmpty, databaseTTL ?? databaseMaxTTL != nil {
      return "\"database_ttl\" and \"database_max_ttl\" need \"database\""
    }
    return loginLifetime.ttl > loginLifetime.max ? "\"database_ttl\" cannot be above \"database_max_ttl\"" : nil
  }

  private var policyError: String? {
    policies.isEmpty || !serviceAccounts.isEmpty ? nil : "\"policies\" are for pods, so they need \"service_accounts\""
  }

  /// Pipelines of other branches could log in.
  private var bindingError: String? {
    guard !repository.isEmpty, branch != nil, !environment.isEmpty else { return nil }
    return "set either \"branch\" or \"environment\": the role binds only one of them"
  }

  private var grantsWarning: String? {
    database.isEmpty && !grants.isEmpty ? "\"grants\" has no effect without \"database\"" : nil
  }

  private var kubernetesWarning: String? {
    if serviceAccounts.isEmpty { return nil }
    let advice = "Set \"namespaces\" and \"service_accounts\", or \"service_accounts = []\" if there are no pods"
    if namespaces.isEmpty { return "pods need a namespace. \(advice)" }
    let names = (namespaces + serviceAccounts).first { name in
      name.isEmpty || name.containsByte { !"abcdefghijklmnopqrstuvwxyz0123456789-.*".utf8.contains($0) }
    }
    return names.map { "\(HCLText.quoted($0)) cannot be a name in Kubernetes. \(advice)" }
  }

  private var pipelineWarning: String? {
    if repository.isEmpty {
      return branch == nil && environment.isEmpty ? nil : "\"branch\" and \"environment\" need a \"repository\""
    }
    if !repository.contains("/") || repository.contains(":") || repository.hasSuffix(".git") {
      return "\"repository\" must be OWNER/NAME, without the address of the forge and without .git"
    }
    guard let branch else { return nil }
    return branch.hasPrefix("refs/") ? "\"branch\" must be the name of a branch, without refs/heads/" : nil
  }
}
