internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import RegularExpression
internal import ResourceDefinitions
internal import SecretMemory

/// A server with the login and the KV engine that a store names.
struct StoreAccess {
  /// For messages: `SecretStore vault`.
  let name: String
  let provider: VaultProvider
  let login: LoginSettings
  /// Of the login.
  let id: String

  init(_ name: String, _ provider: VaultProvider, _ login: LoginSettings) {
    self.name = name
    self.provider = provider
    self.login = login
    id = login.id
  }

  var paths: SecretPaths { SecretPaths(mount: provider.path, version: provider.version) }

  func request(_ method: String, _ path: String, body: JSONObject? = nil) -> ServerRequest {
    var request = ServerRequest(login, method, path, body: body)
    request.namespace = provider.namespace
    return request
  }
}

/// Finds stores and turns their settings into logins, for one object in one attempt.
final class StoreResolver {
  private let attempt: Attempt
  private let selection: StoreSelection
  private var known: [StoreReference: StoreAccess] = [:]
  let budget = NameBudget()

  init(attempt: Attempt, selection: StoreSelection) {
    self.attempt = attempt
    self.selection = selection
  }

  /// The store that an object in this namespace names.
  func store(_ reference: StoreReference, for namespace: String) throws(Interruption) -> SecretStore {
    guard let object = attempt.object(reference.type, reference.objectName(from: namespace)) else {
      throw missing(reference, namespace)
    }
    let store = try checked { () throws(SyncFailure) in try SecretStore(object) }
    guard try admits(store.conditions, namespace) else {
      throw .failed(
        .reading,
        "\(reference.kind.rawValue) \(reference.name) does not admit the namespace \(namespace): see its conditions")
    }
    return store
  }

  func access(_ reference: StoreReference, for namespace: String) throws(Interruption) -> StoreAccess {
    if let access = known[reference] { return access }
    let access = try access(try store(reference, for: namespace), for: namespace)
    known[reference] = access
    return access
  }

  /// - Parameter namespace: where the object is that uses the store.
  func access(_ store: SecretStore, for namespace: String) throws(Interruption) -> StoreAccess {
    let name = "\(store.reference.kind.rawValue) \(store.reference.name)"
    do throws(Interruption) {
      let provider = try checked { () throws(SyncFailure) in try store.vault() }
      if ControllerClass(store.controller) == .foreign {
        throw .wrongStore("it is for the controller \"\(store.controller)\"")
      }
      let login = try login(provider, for: namespace, isOfCluster: store.reference.kind == .cluster) {
        store.namespace(of: $0, for: namespace)
      }
      return StoreAccess(name, provider, login)
    } catch { throw error.about(name) }
  }

  /// A generator has its own settings, and refers to objects of its own namespace.
  func access(_ generator: DynamicSecretGenerator, _ name: ObjectName) throws(Interruption) -> StoreAccess {
    if ControllerClass(generator.controller) == .foreign {
      throw .failed(.reading, "VaultDynamicSecret \(name.name) is for the controller \"\(generator.controller)\"")
    }
    let login = try login(generator.provider, for: name.namespace, isOfCluster: false) { _ in name.namespace }
    return StoreAccess("VaultDynamicSecret \(name.name)", generator.provider, login)
  }

  /// The reads at which a resource may find its stored values. Entries that cannot be resolved are left out.
  func possibleReads(of resource: ExternalSecret) -> [ServerRequest] {
    var entries: [(key: String, store: StoreReference?)] = resource.data.map { ($0.reference.key, $0.store) }
    for source in resource.dataFrom {
      switch source.source {
      case .extract(let reference): entries.append((reference.key, source.store))
      case .find(let search): entries.append((search.path ?? "*", source.store))
      case .generator: break
      }
    }
    var reads: [ServerRequest] = []
    for (key, store) in entries {
      guard let store = store ?? resource.store, let access = try? access(store, for: resource.name.namespace) else {
        continue
      }
      reads += ((try? access.paths.secret(key)) ?? []).map { access.request("GET", $0.data) }
    }
    return reads
  }

  // MARK: Namespaces

  private func admits(_ conditions: [NamespaceCondition], _ namespace: String) throws(Interruption) -> Bool {
    if conditions.isEmpty { return true }
    let labels = attempt.object(.namespace, ObjectName(name: namespace))?.labels ?? [:]
    for condition in conditions {
      if condition.names.contains(namespace) || condition.selector?.matches(labels) == true { return true }
      for pattern in condition.patterns {
        if try checked({ () throws(SyncFailure) in try budget.finds(budget.compile(pattern), in: namespace) }) {
          return true
        }
      }
    }
    return false
  }

  /// The server cannot tell for which namespace the operator's own identity logs in, so the operator decides.
  private func admit(_ namespace: String, to role: OwnIdentity.Role) throws(Interruption) {
    guard selection.identity.admits(namespace) else {
      throw .failed(
        .reading,
        "the namespace \(namespace) may not use the operator's own identity: "
          + "set serviceAccountRef, or see the operator's flag -own-identity-namespaces")
    }
    var refusing: String?
    for reservation in selection.identity.reservations(attempt) where reservation.role.mayBe(role) {
      // A change of the store starts the next attempt.
      _ = attempt.object(.clusterSecretStore, ObjectName(name: reservation.store))
      if try !admits(reservation.conditions, namespace) {
        refusing = min(refusing ?? reservation.store, reservation.store)
      } else if reservation.role.isSurely(role) {
        return
      }
    }
    guard let refusing else { return }
    throw .failed(
      .reading,
      "the namespace \(namespace) may not use the operator's own identity with this role: "
        + "see the conditions of ClusterSecretStore \(refusing)")
  }

  /// Says what to write instead, if a store of this name is somewhere else.
  private func missing(_ reference: StoreReference, _ namespace: String) -> Interruption {
    let name = reference.name
    let missing = "\(reference.kind.rawValue) \"\(name)\" does not exist"
    if reference.kind == .cluster {
      return attempt.object(.secretStore, ObjectName(namespace: namespace, name: name)) == nil
        ? .missingStore(missing) : .wrongStore("\(missing), but a SecretStore does: write kind: SecretStore")
    }
    if attempt.object(.clusterSecretStore, ObjectName(name: name)) != nil {
      return .wrongStore("\(missing), but a ClusterSecretStore does: write kind: ClusterSecretStore")
    }
    let other = attempt.objects(.namespace, namespace: "").map(\.name.name).sorted().first { other in
      attempt.objects(.secretStore, namespace: other).contains { $0.name.name == name }
    }
    guard let other else { return .missingStore("\(missing) in the namespace \(namespace)") }
    return .wrongStore(
      """
      SecretStore \"\(name)\" is in the namespace \(other) and serves only that one: create it in \(namespace), too, or \
      make it a ClusterSecretStore and write kind: ClusterSecretStore
      """)
  }

  // MARK: Login

  private func login(
    _ provider: VaultProvider, for user: String, isOfCluster: Bool, _ namespace: (String?) -> String
  ) throws(Interruption) -> LoginSettings {
    // Without a namespace, a ClusterSecretStore checks its own login.
    if !user.isEmpty, let role = selection.identity.role(of: provider, namespace) { try admit(user, to: role) }
    var connection = try connection(provider, namespace)
    // A reference without a namespace takes the CA from whoever uses the store.
    connection.isOfInstallation = isOfCluster && (provider.authoritySource.map { $0.entry.namespace != nil } ?? true)
    var mount = ""
    let method: LoginSettings.Method
    switch provider.login {
    case .token(let token): method = .token(try secret(token, namespace))
    case .appRole(let path, let role, let secretID):
      mount = path
      method = .appRole(roleID: try text(role, namespace), secretID: try secret(secretID, namespace))
    case .kubernetes(let path, let role, .ownAccount):
      mount = path
      method = .jwt(role: role, .operatorAccount)
    case .kubernetes(let path, let role, .account(let account)):
      mount = path
      method = .jwt(role: role, try self.account(account, .seconds(600), namespace))
    case .kubernetes(let path, let role, .secret(let token)), .jwt(let path, let role, .secret(let token)):
      mount = path
      method = .jwt(role: role, try secret(token, namespace))
    case .jwt(let path, let role, .account(let account, let lifetime)):
      mount = path
      method = .jwt(role: role, try self.account(account, lifetime, namespace))
    case .password(let path, let username, let password, let isLDAP):
      mount = path
      let password = try secret(password, namespace)
      method =
        isLDAP ? .ldap(username: username, password: password) : .userpass(username: username, password: password)
    case .certificate(let path, let role, let certificate, let key):
      mount = path
      connection.clientCertificate = try self.certificate(certificate, key, namespace)
      method = .certificate(role: role)
    }
    var login = LoginSettings(connection: connection, mount: mount, method: method)
    login.namespace = provider.loginNamespace
    return login
  }

  private func connection(
    _ provider: VaultProvider, _ namespace: (String?) -> String
  ) throws(Interruption) -> ServerConnection {
    var connection = ServerConnection(address: provider.server)
    connection.headers = provider.headers
    if provider.forwardsInconsistent { connection.headers["X-Vault-Inconsistent"] = "forward-active-node" }
    if let bundle = provider.authority {
      guard let text = try? Base64.decode(bundle) else { throw .failed(.reading, "caBundle is not encoded in base64") }
      connection.authorities = try authority(text, "caBundle")
    } else if let source = provider.authoritySource {
      let type = source.kind == .secret ? ResourceType.secret : .configMap
      let value = try entry(type, source.entry, namespace).value
      connection.authorities = try authority(value.bytes, "\(source.kind.rawValue) \(source.entry.name)")
    } else if let own = selection.ownServer, own.isAt(provider.server) {
      let value = try attempt.entry(.secret, own.authority, "ca.crt", isForLogin: true).value
      connection.authorities = try authority(value.bytes, "the Secret \(own.authority)")
      connection.hasOwnServersAuthority = true
    }
    if let certificate = provider.clientCertificate, let key = provider.clientKey {
      connection.clientCertificate = try self.certificate(certificate, key, namespace)
    }
    return connection
  }

  private func authority(_ text: [UInt8], _ source: String) throws(Interruption) -> String {
    let text = String(decoding: text, as: UTF8.self)
    guard text.contains("-----BEGIN CERTIFICATE-----") else {
      throw .failed(.reading, "\(source) has no certificate in PEM")
    }
    return text
  }

  // MARK: Credentials

  private func account(
    _ reference: AccountReference, _ lifetime: TimeSpan, _ namespace: (String?) -> String
  ) throws(Interruption) -> Credential {
    let name = ObjectName(namespace: namespace(reference.namespace), name: reference.name)
    guard let account = attempt.object(.serviceAccount, name) else {
      throw .failed(
        .reading,
        "the ServiceAccount \"\(name.name)\" does not exist in the namespace \(name.namespace): "
          + "create it, or correct serviceAccountRef")
    }
    return .account(name, uid: account.uid, audiences: reference.audiences, lifetime: max(.seconds(600), lifetime))
  }

  private func secret(_ reference: KeyReference, _ namespace: (String?) -> String) throws(Interruption) -> Credential {
    let (object, _) = try entry(.secret, reference, namespace)
    return Credential(object, key: reference.key)
  }

  private func certificate(
    _ certificate: KeyReference, _ key: KeyReference, _ namespace: (String?) -> String
  ) throws(Interruption) -> Credential {
    guard certificate.name == key.name, certificate.key == "tls.crt", key.key == "tls.key" else {
      throw .failed(.reading, "the client's certificate and key must be tls.crt and tls.key of one Secret")
    }
    return Credential(try entry(.secret, certificate, namespace).object, key: certificate.key, companion: key.key)
  }

  private func text(_ text: StoreLogin.Text, _ namespace: (String?) -> String) throws(Interruption) -> String {
    switch text {
    case .literal(let text): return text
    case .entry(let reference):
      let name = ObjectName(namespace: namespace(reference.namespace), name: reference.name)
      let value = try attempt.entry(.secret, name, reference.key).value
      return String(decoding: value.bytes, as: UTF8.self).trimmingWhitespace()
    }
  }

  private func entry(
    _ type: ResourceType, _ reference: KeyReference, _ namespace: (String?) -> String
  ) throws(Interruption) -> (object: KubernetesObject, value: SecretBytes) {
    let name = ObjectName(namespace: namespace(reference.namespace), name: reference.name)
    return try attempt.entry(type, name, reference.key, isForLogin: true)
  }
}
