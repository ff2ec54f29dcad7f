internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions

/// Finds the login that a resource uses, through its VaultAuth and VaultConnection.
struct LoginResolver {
  private static let reason = "VaultClientConfigError"

  let settings: VaultSecretsSettings
  let attempt: Attempt

  /// - Parameters:
  ///   - reference: the value of `vaultAuthRef`; the operator's default if it is empty.
  ///   - user: the resource. Accounts and Secrets for the login are always those of its namespace.
  func login(_ reference: String, for user: ObjectName) throws(Interruption) -> LoginSettings {
    let isDefault = reference.isEmpty
    let name =
      isDefault
      ? ObjectName(namespace: settings.operatorNamespace, name: "default")
      : ObjectName(reference: reference, namespace: user.namespace)
    guard let auth = try findAuth(name, for: user) else {
      throw Self.failure("VaultAuth.secrets.hashicorp.com \"\(name)\" not found")
    }
    // The default serves all namespaces, unless it lists some.
    guard (isDefault && auth.spec.texts("allowedNamespaces").isEmpty) || admits(auth, user.namespace) else {
      let allowed = auth.spec.texts("allowedNamespaces").joined(separator: " ")
      throw Self.failure(
        "target namespace \"\(user.namespace)\" is not allowed by auth method \(name), allowedNamespaces=[\(allowed)]")
    }
    let complete = try self.settings(of: auth)
    var login = LoginSettings(
      connection: try connection(complete.connectionReference, of: auth), mount: complete.mount,
      method: try method(complete, namespace: user.namespace))
    login.namespace = complete.namespace
    login.headers = complete.headers
    // The operator cannot encrypt tokens. A VaultAuth in its own namespace asks that for all logins.
    let asking = [auth] + attempt.objects(.vaultAuth, namespace: settings.operatorNamespace)
    login.mayBeStored = asking.allSatisfy { $0.spec.object("storageEncryption").isEmpty }
    return login
  }

  /// The complete settings of a VaultAuth.
  func settings(of auth: KubernetesObject) throws(Interruption) -> AuthSettings {
    let complete = AuthSettings(auth.spec, global: try global(of: auth))
    if let problem = complete.problem { throw Self.failure("VaultAuth \(auth.name): \(problem)") }
    return complete
  }

  private func admits(_ object: KubernetesObject, _ namespace: String) -> Bool {
    let allowed = object.spec.texts("allowedNamespaces")
    return object.name.namespace == namespace || allowed == ["*"] || allowed.contains { $0 == namespace }
  }

  private func global(of auth: KubernetesObject) throws(Interruption) -> JSONObject? {
    guard let reference = auth.spec["vaultAuthGlobalRef"]?.objectValue else { return nil }
    let namespace = reference.text("namespace").isEmpty ? auth.name.namespace : reference.text("namespace")
    var candidates = [ObjectName(namespace: namespace, name: reference.text("name"))]
    if reference.text("name").isEmpty {
      guard reference.flag("allowDefault") else { return nil }
      candidates = [namespace, settings.operatorNamespace].map { ObjectName(namespace: $0, name: "default") }
    }
    for name in candidates {
      guard let global = attempt.object(.vaultAuthGlobal, name) else { continue }
      guard admits(global, auth.name.namespace) else {
        throw Self.failure(
          "namespace \"\(auth.name.namespace)\" is not allowed by VaultAuthGlobal \(name): add it to its allowedNamespaces"
        )
      }
      return global.spec
    }
    throw Self.failure("VaultAuthGlobal.secrets.hashicorp.com \"\(candidates[0])\" not found")
  }

  // MARK: Connection

  /// The connection that a VaultAuth names, or the operator's default.
  func connection(_ reference: String, of auth: KubernetesObject) throws(Interruption) -> ServerConnection {
    if reference.isEmpty, auth.name.namespace == settings.operatorNamespace, auth.name.name != "default" {
      throw Self.failure(
        "vaultConnectionRef must be set on resources in the \"\(settings.operatorNamespace)\" namespace")
    }
    let name =
      reference.isEmpty
      ? ObjectName(namespace: settings.operatorNamespace, name: "default")
      : ObjectName(reference: reference, namespace: auth.name.namespace)
    guard let object = findConnection(name) else {
      throw Self.failure("VaultConnection.secrets.hashicorp.com \"\(name)\" not found")
    }
    return try connection(object)
  }

  /// The settings stand in for a missing default. A chart cannot create that object together with the operator, because
  /// its definition does not exist yet.
  func findConnection(_ name: ObjectName) -> KubernetesObject? {
    if let object = attempt.object(.vaultConnection, name) { return object }
    guard name == ObjectName(namespace: settings.operatorNamespace, name: "default"), !settings.defaultAddress.isEmpty
    else { return nil }
    var object = KubernetesObject(.vaultConnection, name)
    object["spec"] = [
      "address": .string(settings.defaultAddress), "caCertSecretRef": .string(settings.defaultAuthoritySecret),
    ]
    return object
  }

  func connection(_ object: KubernetesObject) throws(Interruption) -> ServerConnection {
    let spec = object.spec
    var connection = ServerConnection(address: spec.text("address"))
    connection.isOfInstallation = object.name.namespace == settings.operatorNamespace
    connection.headers = spec.textMap("headers")
    if connection.headers.contains(where: { $0.key.lowercased() == "x-vault-namespace" }) {
      throw Self.failure("VaultConnection \(object.name): the header X-Vault-Namespace is set by resources, not here")
    }
    connection.serverName = spec.text("tlsServerName")
    connection.skipsVerification = spec.flag("skipTLSVerify")
    connection.timeout = spec.duration("timeout")
    let file = spec.text("caCertPath")
    guard !file.split(separator: "/").contains("..") else {
      throw Self.failure("VaultConnection \(object.name): caCertPath must not contain \"..\"")
    }
    connection.authorityFile = file
    let reference = spec.text("caCertSecretRef")
    if !reference.isEmpty {
      let secret = try self.secret(ObjectName(namespace: object.name.namespace, name: reference))
      guard let text = secret["data"]?["ca.crt"]?.stringValue, let bytes = try? Base64.decode(text), !bytes.isEmpty
      else {
        throw Self.failure("the Secret \"\(reference)\" has no key \"ca.crt\"")
      }
      connection.authorities = String(decoding: bytes, as: UTF8.self)
    }
    return connection
  }

  // MARK: Credentials

  private func method(_ auth: AuthSettings, namespace: String) throws(Interruption) -> LoginSettings.Method {
    let fields = auth.fields
    switch auth.method {
    case "appRole":
      return .appRole(
        roleID: fields.text("roleId"), secretID: try secretKey(fields.text("secretRef"), "id", namespace))
    case "jwt" where fields.text("serviceAccount").isEmpty:
      return .jwt(role: fields.text("role"), try secretKey(fields.text("secretRef"), "jwt", namespace))
    default:
      return .jwt(role: fields.text("role"), try account(fields, namespace))
    }
  }

  /// A VaultAuth is often applied together with its resources, and its watch can report it later than theirs.
  private func findAuth(_ name: ObjectName, for user: ObjectName) throws(Interruption) -> KubernetesObject? {
    if let watched = attempt.object(.vaultAuth, name) { return watched }
    // Other namespaces may be outside of those that the operator serves.
    return name.namespace == user.namespace ? try attempt.get(.vaultAuth, name) : nil
  }

  private func account(_ fields: JSONObject, _ namespace: String) throws(Interruption) -> Credential {
    let name = ObjectName(namespace: namespace, name: fields.text("serviceAccount"))
    guard let account = attempt.object(.serviceAccount, name) else {
      throw Self.failure(
        "serviceaccounts \"\(name.name)\" not found in the namespace \(namespace): "
          + "create it, or correct serviceAccount in the VaultAuth")
    }
    return .account(
      name, uid: account.uid, audiences: fields.texts("audiences"),
      lifetime: .seconds(max(600, fields["tokenExpirationSeconds"]?.int64Value ?? 600)))
  }

  private func secretKey(_ reference: String, _ key: String, _ namespace: String) throws(Interruption) -> Credential {
    let name = ObjectName(namespace: namespace, name: reference)
    let secret = try self.secret(name)
    guard secret["data"]?[key]?.stringValue != nil else {
      throw Self.failure("the Secret \"\(reference)\" has no key \"\(key)\"")
    }
    return Credential(secret, key: key)
  }

  private func secret(_ name: ObjectName) throws(Interruption) -> KubernetesObject {
    guard let secret = try attempt.loginSecret(name) else {
      throw Self.failure(
        "secrets \"\(name.name)\" not found in the namespace \(name.namespace): create it, or correct the reference")
    }
    return secret
  }

  private static func failure(_ message: String) -> Interruption { .failed(reason: reason, message) }
}
