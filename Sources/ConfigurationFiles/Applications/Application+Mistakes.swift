internal import Primitives

/// Finds fields that would have no effect, or lead to roles with which nobody could log in.
extension Application {
  var mistake: String? { valueMistake ?? databaseMistake ?? kubernetesMistake ?? pipelineMistake }

  private var valueMistake: String? {
    let keys = generated.map(\.key) + entered.map(\.key)
    return StringSet(keys).count == keys.count ? nil : "two values of the application \"\(name)\" have the same name"
  }

  private var databaseMistake: String? {
    if createsRole, sharesRoleWith.isEmpty, database.isEmpty || !grants.contains(name) {
      return "\"create_role\" has no effect, because no login gets the role. Set \"database\" and add \"\(name)\" to "
        + "\"grants\", or set \"share_role_with\""
    }
    return database.isEmpty && !grants.isEmpty ? "\"grants\" has no effect without \"database\"" : nil
  }

  private var kubernetesMistake: String? {
    if serviceAccounts.isEmpty { return nil }
    let advice = "Set \"namespaces\" and \"service_accounts\", or \"service_accounts = []\" if there are no pods"
    if namespaces.isEmpty { return "pods need a namespace. \(advice)" }
    let names = (namespaces + serviceAccounts).first { name in
      name.isEmpty || name.containsByte { !"abcdefghijklmnopqrstuvwxyz0123456789-.*".utf8.contains($0) }
    }
    return names.map { "\(HCLText.quoted($0)) cannot be a name in Kubernetes. \(advice)" }
  }

  private var pipelineMistake: String? {
    if repository.isEmpty {
      return branch == nil && environment.isEmpty ? nil : "\"branch\" and \"environment\" need a \"repository\""
    }
    if !repository.contains("/") || repository.contains(":") || repository.hasSuffix(".git") {
      return "\"repository\" must be OWNER/NAME, without the address of the forge and without .git"
    }
    guard let branch else { return nil }
    if !environment.isEmpty { return "set either \"branch\" or \"environment\": the role binds only one of them" }
    return branch.hasPrefix("refs/") ? "\"branch\" must be the name of a branch, without refs/heads/" : nil
  }
}
