internal import AWSClient
internal import AWSKMSSeal
internal import AWSSignature
internal import AzureKeyVaultSeal
internal import CloudCredentials
internal import Commands
internal import GCPCKMSSeal
internal import HTTPClientAPI
internal import Kernel
internal import KubernetesClient
internal import PKCS11Seal
internal import Primitives
internal import SealAPI
internal import SealEnvelope
internal import SecretMemory
internal import SelfInitialization
internal import ServerConfiguration
internal import StaticSeal
internal import TransitSeal

/// Creates the seals of a configuration.
struct SealFactory {
  let environment: StringMap<String>
  let http: any HTTPClient

  private typealias Maker = @Sendable () throws(SealError) -> any Seal

  private var references: ValueReferences { ValueReferences(environment: environment) }

  /// Nil for Shamir, because people enter its unseal keys.
  func seal(_ stanza: SealStanza) -> NamedSeal? {
    guard let seal = seal(stanza.kind) else { return nil }
    var named = NamedSeal(name: stanza.name, seal: seal)
    named.overridden = stanza.overridden.flatMap { self.seal($0) }
    if Self.rereadsFiles(stanza.kind), let make = maker(stanza.kind) {
      named.afterRestart = RereadingSeal(type: seal.type, make: make)
    }
    return named
  }

  private func seal(_ kind: SealStanza.Kind) -> (any Seal)? {
    guard let make = maker(kind) else { return nil }
    do throws(SealError) { return try make() } catch { return UnreadySeal(type: kind.name, reason: error, make: make) }
  }

  private func maker(_ kind: SealStanza.Kind) -> Maker? {
    switch kind {
    case .shamir: return nil
    case .staticKey(let currentID, let current, let previousID, let previous):
      let environment = environment
      let configuration = StaticSeal.Configuration(
        currentKeyID: currentID, currentKey: current, previousKeyID: previousID, previousKey: previous)
      return { [self] () throws(SealError) -> any Seal in
        if KeyInSecret(current) != nil || KeyInSecret(previous) != nil { return try staticInSecrets(configuration) }
        return try StaticSeal(configuration, random: .system, environment: { environment[$0] })
      }
    case .transit(let stanza): return { [self] () throws(SealError) -> any Seal in try transit(stanza) }
    case .awsKMS(let stanza): return { [self] () throws(SealError) -> any Seal in try awsKMS(stanza) }
    case .gcpCKMS(let stanza): return { [self] () throws(SealError) -> any Seal in try gcpCKMS(stanza) }
    case .azureKeyVault(let stanza): return { [self] () throws(SealError) -> any Seal in try azureKeyVault(stanza) }
    case .pkcs11(let stanza): return { [self] () throws(SealError) -> any Seal in try pkcs11(stanza) }
    }
  }

  /// Whether the seal has secrets in files that it reads only at the start.
  private static func rereadsFiles(_ kind: SealStanza.Kind) -> Bool {
    if case .gcpCKMS(let stanza) = kind, stanza.credentials.hasPrefix("/") { return true }
    let values: [String] =
      switch kind {
      // A wrong PIN must be tried only once, because the HSM would lock it.
      case .shamir, .pkcs11: []
      case .staticKey(_, let current, _, let previous): [current, previous]
      case .transit(let stanza): [stanza.token, stanza.keyFile]
      case .awsKMS(let stanza): [stanza.accessKey, stanza.secretKey, stanza.sessionToken]
      case .gcpCKMS(let stanza): [stanza.credentials]
      case .azureKeyVault(let stanza): [stanza.tenantID, stanza.clientID, stanza.clientSecret]
      }
    return values.contains { $0.hasPrefix(ValueReferences.file) }
  }

  private func staticInSecrets(_ configuration: StaticSeal.Configuration) throws(SealError) -> FetchingStaticSeal {
    let namespace: OwnNamespace
    do { namespace = try OwnNamespace(environment: environment, http: http) } catch {
      throw .refused("the key is in a Secret, but \(error)")
    }
    let environment = environment
    return FetchingStaticSeal(
      configuration, random: .system, environment: { environment[$0] },
      fetch: { (parameter: String) throws(SealError) -> SecretBytes? in
        guard let key = KeyInSecret(parameter) else { return nil }
        return try namespace.secret(key).contents()
      })
  }

  private func transit(_ stanza: TransitSealStanza) throws(SealError) -> TransitSeal {
    let token = try references.resolve(stanza.token, of: "token")
    var configuration = TransitSeal.Configuration(
      address: stanza.address, token: SecretBytes(copying: token.utf8), mountPath: stanza.mountPath,
      keyName: stanza.keyName)
    configuration.namespace = stanza.namespace
    configuration.renewsToken = !stanza.disableRenewal
    configuration.tls.authorityFile = stanza.caFile
    configuration.tls.certificateFile = stanza.certificateFile
    let key = try references.resolve(stanza.keyFile, of: "tls_client_key")
    if key.contains("-----BEGIN") {
      configuration.tls.key = SecretBytes(copying: key.utf8)
    } else {
      configuration.tls.keyFile = key
    }
    configuration.tls.serverName = stanza.serverName
    configuration.tls.skipsVerification = stanza.skipsVerification
    return TransitSeal(configuration, http: http, clock: .system, random: .system)
  }

  private func gcpCKMS(_ stanza: GCPCKMSSealStanza) throws(SealError) -> GCPCKMSSeal {
    let access = GoogleAccess(environment: environment, http: http)
    let credentials = try references.resolve(stanza.credentials, of: "credentials")
    let tokens: AccessTokens
    do throws(AccessTokenError) {
      tokens = try access.ownTokens(configured: credentials, scope: "cloudkms")
    } catch { throw .refused("\(error)") }
    return GCPCKMSSeal(
      service: CloudKeyService("Google Cloud KMS", tokens: tokens, http: http),
      endpoint: stanza.endpoint ?? GoogleAccess.keyManagement,
      keyName: GCPCKMSSeal.KeyName(
        project: stanza.project, region: stanza.region, keyRing: stanza.keyRing, key: stanza.key),
      random: .system)
  }

  private func azureKeyVault(_ stanza: AzureKeyVaultSealStanza) throws(SealError) -> AzureKeyVaultSeal {
    let domain = stanza.resource ?? AzureAccess.keyVaultDomain(stanza.cloud)
    let tokens = AzureAccess(environment: environment, http: http).tokens(
      tenantID: try references.resolve(stanza.tenantID, of: "tenant_id"),
      clientID: try references.resolve(stanza.clientID, of: "client_id"),
      clientSecret: try references.resolve(stanza.clientSecret, of: "client_secret"), cloud: stanza.cloud,
      resource: "https://" + domain)
    return AzureKeyVaultSeal(
      service: CloudKeyService("Azure Key Vault", tokens: tokens, http: http),
      endpoint: stanza.endpoint ?? "https://\(stanza.vaultName).\(domain)", keyName: stanza.keyName, random: .system)
  }

  private func pkcs11(_ stanza: PKCS11SealStanza) throws(SealError) -> PKCS11Seal {
    if let refusal = PKCS11Seal.refusal { throw refusal }
    let pin = try references.resolve(stanza.pin, of: "pin")
    var configuration = PKCS11Seal.Configuration(library: stanza.library, pin: SecretBytes(copying: pin.utf8))
    configuration.slot = stanza.slot.map { UInt($0) }
    configuration.tokenLabel = stanza.tokenLabel
    configuration.keyLabel = stanza.keyLabel
    configuration.keyID = stanza.keyID
    configuration.mechanism = HSMMechanism(stanza.mechanism)
    configuration.oaepHash = PKCS11Seal.OAEPHash(rawValue: stanza.oaepHash) ?? .sha256
    configuration.generatesKey = stanza.generatesKey
    return PKCS11Seal(configuration, random: .system)
  }

  private func awsKMS(_ stanza: AWSKMSSealStanza) throws(SealError) -> AWSKMSSeal {
    var variables = environment
    for name in stanza.ignoredVariables { variables[name] = nil }
    let aws = AWSAddresses(environment: variables)
    var settings = CredentialSettings()
    // Keys in the environment come first, and then a missing file must not keep the server sealed.
    if !stanza.accessKey.isEmpty, !aws.credentials(region: "", http: http).hasEnvironmentKeys {
      settings.keys = AWSKeys(
        accessKeyID: try references.resolve(stanza.accessKey, of: "access_key"),
        secretKey: SecretBytes(copying: try references.resolve(stanza.secretKey, of: "secret_key").utf8),
        sessionToken: try references.resolve(stanza.sessionToken, of: "session_token"))
    }
    settings.file = stanza.credentialsFile
    settings.profile = stanza.profile
    settings.role = stanza.role
    settings.session = stanza.sessionName
    settings.tokenFile = stanza.tokenFile
    let region = stanza.region ?? aws.region(settings) ?? AWSPartition.commercial.usersRegion
    let service = AWSService(
      "kms", region: region, endpoint: stanza.endpoint ?? aws.service("kms", region: region),
      credentials: aws.credentials(region: region, http: http).source(settings), http: http, clock: .system)
    return AWSKMSSeal(service: KeyManagementService(service), keyID: stanza.keyID, random: .system)
  }
}
