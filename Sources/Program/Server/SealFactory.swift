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

  /// Nil for Shamir, because people enter its unseal keys.
  func seal(_ kind: SealStanza.Kind) -> (any Seal)? {
    switch kind {
    case .shamir: return nil
    case .staticKey(let currentID, let current, let previousID, let previous):
      let environment = environment
      let configuration = StaticSeal.Configuration(
        currentKeyID: currentID, currentKey: current, previousKeyID: previousID, previousKey: previous)
      let makeSeal: @Sendable () throws(SealError) -> any Seal = { [self] () throws(SealError) in
        if KeyInSecret(current) != nil || KeyInSecret(previous) != nil { return try staticInSecrets(configuration) }
        return try StaticSeal(configuration, random: .system, environment: { environment[$0] })
      }
      do throws(SealError) { return try makeSeal() } catch {
        return UnreadySeal(type: "static", reason: error, make: makeSeal)
      }
    case .transit(let stanza): return transit(stanza)
    case .awsKMS(let stanza): return awsKMS(stanza)
    case .gcpCKMS(let stanza):
      let make: @Sendable () throws(SealError) -> any Seal = { [self] () throws(SealError) in try gcpCKMS(stanza) }
      do throws(SealError) { return try make() } catch {
        return UnreadySeal(type: "gcpckms", reason: error, make: make)
      }
    case .azureKeyVault(let stanza): return azureKeyVault(stanza)
    case .pkcs11(let stanza):
      guard let refusal = PKCS11Seal.refusal else { return pkcs11(stanza) }
      let make: @Sendable () throws(SealError) -> any Seal = { () throws(SealError) in throw refusal }
      return UnreadySeal(type: "pkcs11", reason: refusal, make: make)
    }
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

  private func transit(_ stanza: TransitSealStanza) -> TransitSeal {
    var configuration = TransitSeal.Configuration(
      address: stanza.address, token: SecretBytes(copying: stanza.token.utf8), mountPath: stanza.mountPath,
      keyName: stanza.keyName)
    configuration.namespace = stanza.namespace
    configuration.renewsToken = !stanza.disableRenewal
    configuration.tls.authorityFile = stanza.caFile
    configuration.tls.certificateFile = stanza.certificateFile
    configuration.tls.keyFile = stanza.keyFile
    configuration.tls.serverName = stanza.serverName
    configuration.tls.skipsVerification = stanza.skipsVerification
    return TransitSeal(configuration, http: http, clock: .system, random: .system)
  }

  private func gcpCKMS(_ stanza: GCPCKMSSealStanza) throws(SealError) -> GCPCKMSSeal {
    let access = GoogleAccess(environment: environment, http: http)
    let tokens: AccessTokens
    do throws(AccessTokenError) {
      tokens = try access.ownTokens(configured: stanza.credentials, scope: "cloudkms")
    } catch { throw .refused("\(error)") }
    return GCPCKMSSeal(
      service: CloudKeyService("Google Cloud KMS", tokens: tokens, http: http),
      endpoint: stanza.endpoint ?? GoogleAccess.keyManagement,
      keyName: GCPCKMSSeal.KeyName(
        project: stanza.project, region: stanza.region, keyRing: stanza.keyRing, key: stanza.key),
      random: .system)
  }

  private func azureKeyVault(_ stanza: AzureKeyVaultSealStanza) -> AzureKeyVaultSeal {
    let domain = stanza.resource ?? AzureAccess.keyVaultDomain(stanza.cloud)
    let tokens = AzureAccess(environment: environment, http: http).tokens(
      tenantID: stanza.tenantID, clientID: stanza.clientID, clientSecret: stanza.clientSecret, cloud: stanza.cloud,
      resource: "https://" + domain)
    return AzureKeyVaultSeal(
      service: CloudKeyService("Azure Key Vault", tokens: tokens, http: http),
      endpoint: stanza.endpoint ?? "https://\(stanza.vaultName).\(domain)", keyName: stanza.keyName, random: .system)
  }

  private func pkcs11(_ stanza: PKCS11SealStanza) -> PKCS11Seal {
    var configuration = PKCS11Seal.Configuration(library: stanza.library, pin: SecretBytes(copying: stanza.pin.utf8))
    configuration.slot = stanza.slot.map { UInt($0) }
    configuration.tokenLabel = stanza.tokenLabel
    configuration.keyLabel = stanza.keyLabel
    configuration.keyID = stanza.keyID
    configuration.mechanism = HSMMechanism(stanza.mechanism)
    configuration.oaepHash = PKCS11Seal.OAEPHash(rawValue: stanza.oaepHash) ?? .sha256
    configuration.generatesKey = stanza.generatesKey
    return PKCS11Seal(configuration, random: .system)
  }

  private func awsKMS(_ stanza: AWSKMSSealStanza) -> AWSKMSSeal {
    var settings = CredentialSettings()
    if !stanza.accessKey.isEmpty {
      settings.keys = AWSKeys(
        accessKeyID: stanza.accessKey, secretKey: SecretBytes(copying: stanza.secretKey.utf8),
        sessionToken: stanza.sessionToken)
    }
    settings.file = stanza.credentialsFile
    settings.profile = stanza.profile
    settings.role = stanza.role
    settings.session = stanza.sessionName
    settings.tokenFile = stanza.tokenFile
    let aws = AWSAddresses(environment: environment)
    let region = stanza.region ?? aws.region(settings) ?? AWSPartition.commercial.usersRegion
    let service = AWSService(
      "kms", region: region, endpoint: stanza.endpoint ?? aws.service("kms", region: region),
      credentials: aws.credentials(region: region, http: http).source(settings), http: http, clock: .system)
    return AWSKMSSeal(service: KeyManagementService(service), keyID: stanza.keyID, random: .system)
  }
}
