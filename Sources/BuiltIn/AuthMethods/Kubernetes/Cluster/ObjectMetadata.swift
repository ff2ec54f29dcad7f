internal import EngineAPI
internal import JSONText
internal import Primitives

/// The annotations of a ServiceAccount that become metadata of the entity's alias.
enum AliasAnnotations {
  static let prefix = "vault.hashicorp.com/alias-metadata-"
  /// The metadata that Coffer sets itself.
  static let reserved = [
    "service_account_name", "service_account_namespace", "service_account_secret_name", "service_account_uid",
  ]
}

extension APIServer {
  /// Checks the labels of the account's namespace.
  func check(_ account: ServiceAccount, _ selectorText: String) throws(EngineError) {
    let selector = try KubernetesRole.selector(selectorText)
    let response = try getObject("/api/v1/namespaces/" + PercentEncoding.encode(account.namespace))
    guard response.isSuccess else {
      throw .denied("namespace not authorized: cannot read its labels (status \(response.status))")
    }
    guard selector.matches(Self.metadata("labels", response.body)) else { throw .denied("namespace not authorized") }
  }

  func addAnnotations(of account: ServiceAccount, to metadata: inout StringMap<String>) throws(EngineError) {
    let response = try getObject(Self.path(ofAccount: account.name, in: account.namespace))
    guard response.isSuccess else {
      throw EngineError(
        status: 502, messages: ["cannot read the annotations of the ServiceAccount (status \(response.status))"])
    }
    for (name, value) in Self.metadata("annotations", response.body) where name.hasPrefix(AliasAnnotations.prefix) {
      let key = String(name.dropFirst(AliasAnnotations.prefix.utf8.count))
      if AliasAnnotations.reserved.contains(key) {
        throw .invalid("the ServiceAccount's annotation \(name) would replace metadata that Coffer sets")
      }
      if !key.isEmpty { metadata[key] = value }
    }
  }

  /// Whether the API server says that the account is gone, or that another one has its name. False if it does not
  /// respond or refuses: many installations grant only the review of tokens, and an outage must not end all tokens.
  func hasDeleted(_ account: String, in namespace: String, uid: String) -> Bool {
    // Without the right, each renewal would add a line to the log.
    var quiet = self
    quiet.log = { _, _ in }
    guard objectCredential != nil, let response = try? quiet.getObject(Self.path(ofAccount: account, in: namespace)),
      let object = try? JSONParser.parse(response.body)
    else { return false }
    if response.status == 404 { return object["reason"] == "NotFound" }
    guard response.isSuccess, !uid.isEmpty, let current = object["metadata"]?["uid"]?.stringValue else { return false }
    return current != uid
  }

  private static func path(ofAccount name: String, in namespace: String) -> String {
    "/api/v1/namespaces/" + PercentEncoding.encode(namespace) + "/serviceaccounts/" + PercentEncoding.encode(name)
  }

  /// A map of texts in the metadata of an object.
  private static func metadata(_ name: String, _ object: [UInt8]) -> StringMap<String> {
    var texts: StringMap<String> = [:]
    for member in (try? JSONParser.parse(object))?["metadata"]?[name]?.objectValue?.members ?? [] {
      texts[member.name] = member.value.stringValue
    }
    return texts
  }
}
