internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import SecretMemory
internal import WorkloadAccess

/// Calls a generator, which can create a password, an account or a certificate.
struct GeneratorReader {
  /// The members of a response that a Secret can have.
  private static let raw = [
    "request_id", "lease_id", "lease_duration", "renewable", "data", "warnings", "mount_type",
  ]
  private static let auth = [
    "client_token", "accessor", "policies", "token_policies", "identity_policies", "metadata", "orphan", "entity_id",
    "lease_duration", "renewable", "mfa_requirement",
  ]

  let attempt: Attempt
  let resolver: StoreResolver

  struct Result {
    let data: SecretData
    /// The data with counters that stand still, if the same request returns it again.
    var steady: SecretData?
    /// Set if a server has made the data.
    var credential: CurrentCredential?
    /// The complete path from which it has.
    var path: String = ""
  }

  func read(
    _ reference: GeneratorReference, namespace: String
  ) throws(Interruption) -> Result {
    let reference = try reference.resolved(for: namespace, attempt)
    if reference.isLocal { return Result(data: try generate(reference, namespace)) }
    let (generator, access) = try find(reference, namespace)
    do throws(Interruption) {
      let request = Self.request(generator, access)
      let (response, credential) = try attempt.requestCredentials(request)
      var result = Result(
        data: try data(of: response.json, generator), credential: credential, path: request.completePath)
      if credential.isRepeatable {
        var steady = response.json
        steady["data"] = .object(SecretValue.steady(response.data ?? [:]))
        steady["request_id"] = ""
        result.steady = try data(of: steady, generator)
      }
      return result
    } catch { throw error.about(access.name) }
  }

  /// For credentials of which nothing else is known. They end with the token that made them, so the operator keeps
  /// that alive, also after its own restart. Returns whether it had to log in again.
  func hasOtherTokens(_ references: [GeneratorReference], namespace: String) throws(Interruption) -> Bool {
    var tokens: [String] = []
    for reference in references {
      tokens.append(try attempt.logIn(try request(reference, namespace: namespace).login))
    }
    if attempt.memory.generatorTokens == nil { attempt.memory.generatorTokens = tokens }
    return attempt.memory.generatorTokens != tokens
  }

  /// The request that `read` sends.
  func request(_ reference: GeneratorReference, namespace: String) throws(Interruption) -> ServerRequest {
    let (generator, access) = try find(reference, namespace)
    return Self.request(generator, access)
  }

  private func find(
    _ reference: GeneratorReference, _ namespace: String
  ) throws(Interruption) -> (DynamicSecretGenerator, StoreAccess) {
    guard reference.isForVault else { throw .failed(.reading, reference.refusal) }
    let object = try self.object(.dynamicSecretGenerator, reference, namespace)
    let generator = try checked { () throws(SyncFailure) in try DynamicSecretGenerator(object) }
    return (generator, try resolver.access(generator, object.name))
  }

  private func generate(_ reference: GeneratorReference, _ namespace: String) throws(Interruption) -> SecretData {
    if reference.kind == ResourceType.uuidGenerator.kind {
      _ = try object(.uuidGenerator, reference, namespace)
      return ["uuid": SecretBytes(attempt.random.uuid())]
    }
    let spec = try object(.passwordGenerator, reference, namespace).spec
    let generator: PasswordGenerator
    do throws(SyncFailure) { generator = try PasswordGenerator(spec) } catch {
      throw .failed(.reading, "Password \"\(reference.name)\": \(error.description)")
    }
    return SecretData(uniqueKeysWithValues: generator.keys.map { ($0, generator.password(attempt.random)) })
  }

  private func object(
    _ type: ResourceType, _ reference: GeneratorReference, _ namespace: String
  ) throws(Interruption) -> KubernetesObject {
    if let embedded = reference.embedded { return embedded }
    guard let object = try attempt.get(type, ObjectName(namespace: namespace, name: reference.name)) else {
      throw .failed(.reading, "\(type.kind) \"\(reference.name)\" does not exist in the namespace \(namespace)")
    }
    return object
  }

  private static func request(_ generator: DynamicSecretGenerator, _ access: StoreAccess) -> ServerRequest {
    let isRead = ["GET", "LIST", "DELETE"].contains(generator.method)
    var request = access.request(
      isRead ? generator.method : "PUT", generator.path, body: isRead ? nil : generator.parameters)
    request.query = generator.query
    return request
  }

  private func data(
    of response: JSONObject, _ generator: DynamicSecretGenerator
  ) throws(Interruption) -> SecretData {
    let members: JSONObject? =
      switch generator.result {
      case .data: response.object("data")
      case .auth: response.object("auth").map { Self.selected($0, Self.auth) }
      case .raw: Self.selected(response, Self.raw)
      }
    if let members { return RemoteSecret(fields: members).values }
    if generator.acceptsEmptyResponse { return [:] }
    throw .failed(.reading, "the response has no \(generator.result == .auth ? "auth" : "data")")
  }

  private static func selected(_ object: JSONObject, _ names: [String]) -> JSONObject {
    JSONObject(names.map { ($0, object[$0] ?? .null) })
  }
}
