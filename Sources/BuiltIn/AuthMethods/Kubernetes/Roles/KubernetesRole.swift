internal import EngineAPI
internal import KubernetesClient
internal import Primitives
internal import TokenParameters

/// The stored record of a role: which ServiceAccounts can log in, and what tokens they get.
struct KubernetesRole: Record {
  /// What identifies the entity of a login.
  enum AliasSource: String, Choice {
    case uid = "serviceaccount_uid"
    case name = "serviceaccount_name"
  }

  var accountNames: [String] = []
  /// Nil if the role never had any.
  var namespaces: [String]?
  /// As the request contained it.
  var selectorText = ""
  var audience = ""
  var aliasSource = AliasSource.uid
  var isAccountShared = false
  var token = TokenParameters()

  static let schema: RecordSchema<KubernetesRole> = RecordSchema("a role") { role in
    role.include(\.token, TokenParameters.schema(legacyNames: .all, isRole: true), storedAs: "token")
    role.field(
      \.audience, "audience",
      "The audience that tokens must have. Without it, tokens for other services are accepted, too."
    ).shown(.unlessDefault).essential()
    // Clients of Vault don't expect it in responses.
    role.field(
      \.isAccountShared, "shared_account",
      "People share the ServiceAccount. A login states its username, and gets a token without an entity. Needs an "
        + "audience."
    ).stored(.unlessDefault).shown(.unlessDefault)
    role.rule { role, _ in
      if role.isAccountShared, role.audience.isEmpty {
        throw EngineError.invalid("\"shared_account\" needs an \"audience\"")
      }
    }
    role.field(
      \.accountNames, "bound_service_account_names",
      "The names of the ServiceAccounts that can log in. * matches any characters."
    ).withoutEmptyItems().required("\"bound_service_account_names\" can not be empty").stored(as: "names").essential()
    let namespaces: Field<[String]> = .commaStrings(
      "bound_service_account_namespaces", "The namespaces of these ServiceAccounts. * matches any characters.")
    role.field(\.namespaces, namespaces).withoutEmptyItems().stored(as: "namespaces")
    role.rule { role, call in
      // As in Vault. Otherwise, whoever replaces a selector with names would still admit the selected namespaces.
      if call.has(namespaces), role.namespaces?.isEmpty == false { role.selectorText = "" }
    }
    role.field(
      \.selectorText, "bound_service_account_namespace_selector",
      """
      A label selector in JSON or YAML. It admits further namespaces by their labels, which Coffer reads from \
      the API server. For that, its own ServiceAccount needs get on namespaces.
      """
    ).freeText().stored(as: "namespace_selector").essential()
    role.rule { role, _ in try role.checkNames() }
    role.field(
      \.aliasSource, "alias_name_source",
      "What identifies the entity: serviceaccount_uid (default), or serviceaccount_name for NAMESPACE/NAME, which "
        + "stays the same if the ServiceAccount is created again."
    ).unknownChoice { _ in "invalid alias_name_source, must be one of: serviceaccount_uid, serviceaccount_name" }
      .stored(as: "alias_source").essential()
  }

  func admits(accountName: String) -> Bool { accountNames.contains { Glob.matches($0, accountName) } }
  func admits(namespace: String) -> Bool { namespaces?.contains { Glob.matches($0, namespace) } ?? false }

  static func selector(_ text: String) throws(EngineError) -> LabelSelector {
    do throws(LabelSelector.Invalid) { return try LabelSelector(text) } catch {
      throw .invalid("invalid \"bound_service_account_namespace_selector\" configured")
    }
  }

  private func checkNames() throws(EngineError) {
    if (namespaces ?? []).isEmpty, selectorText.isEmpty {
      throw .invalid(
        "\"bound_service_account_namespaces\" can not be empty if \"bound_service_account_namespace_selector\" is not "
          + "set")
    }
    for names in [accountNames, namespaces ?? []] where names.count > 1 && names.contains("*") {
      throw .invalid("can not mix \"*\" with values")
    }
    if !selectorText.isEmpty { _ = try Self.selector(selectorText) }
  }
}
