internal import AWSClient
internal import AWSSignature
internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import RequestRetries

extension AWSMount {
  static let unconfigured = "the engine has no credentials: write config/root"

  /// - Throws: `AccountError` if there is no configuration.
  func service(_ kind: QueryService.Kind, signingWith key: QueryService.AccessKey? = nil) throws -> QueryService {
    guard let configuration = try rootConfiguration.get() else {
      throw AccountError(Self.unconfigured, isUnavailable: true)
    }
    func text(_ value: String?, or fallback: String) -> String { value.flatMap { $0.isEmpty ? nil : $0 } ?? fallback }
    let keys = configuration.secretKey.map { AWSKeys(accessKeyID: configuration.accessKeyID, secretKey: $0) }
    let ownRegion = keys == nil && configuration.region.isEmpty ? aws.ownRegion() : nil
    let region = text(configuration.region, or: ownRegion ?? AWSPartition.commercial.usersRegion)
    let signing = key.map { AWSKeys(accessKeyID: $0.id, secretKey: $0.secret) } ?? keys
    let credentials = signing.map { FixedCredentials($0) } ?? ownCredentials(region: region)
    func service(_ endpoint: String?, _ region: String) -> AWSService {
      var service = AWSService(
        kind.rawValue, region: region, endpoint: text(endpoint, or: aws.address(kind.rawValue, region)),
        credentials: credentials, http: context.http, clock: context.clock)
      service.retries = Retries.brief.repeating(atMost: configuration.maxRetries)
      return service
    }
    if kind == .users { return QueryService(kind, service(configuration.usersEndpoint, region)) }
    let tokensRegion = text(configuration.tokensRegion, or: region)
    let endpoints = configuration.fallbackEndpoints
    let regions = configuration.fallbackRegions
    let fallbacks = (0..<max(endpoints.count, regions.count)).map { index in
      service(endpoints.dropFirst(index).first, text(regions.dropFirst(index).first, or: tokensRegion))
    }
    return QueryService(kind, service(configuration.tokensEndpoint, tokensRegion), fallbacks: fallbacks)
  }

  /// The key that has signed the engine's last request.
  func ownKeyID() throws -> String? {
    if let id = try rootConfiguration.get()?.accessKeyID, !id.isEmpty { return id }
    return try? ownSources.withLock { $0.values.first { _ in true } }?.keys().accessKeyID
  }

  private func ownCredentials(region: String) -> any AWSCredentialSource {
    if let source = ownSources.withLock({ $0[region] }) { return source }
    let source = aws.ownCredentials(region, context.http)
    ownSources.withLock { $0 = [region: source] }
    return source
  }
}
