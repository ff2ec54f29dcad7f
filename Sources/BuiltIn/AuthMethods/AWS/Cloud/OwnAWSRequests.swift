internal import AWSClient
internal import AWSSignature
internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
internal import StorageAPI
internal import XMLText

/// The server's own requests to AWS.
final class OwnAWSRequests: Sendable {
  let configuration: AWSClientConfiguration
  /// The version of the stored configuration. Nil if there is none.
  let index: CommitIndex?
  private let context: MountContext
  private let address: @Sendable (_ service: String, _ region: String) -> String
  private let ownCredentials: AWSAccess.Credentials?
  /// Those that are fetched, by region and role.
  private let sources = Locked<StringMap<any AWSCredentialSource>>([:])

  init(
    _ configuration: AWSClientConfiguration, index: CommitIndex?, context: MountContext,
    address: @escaping @Sendable (_ service: String, _ region: String) -> String,
    ownCredentials: AWSAccess.Credentials?
  ) {
    self.configuration = configuration
    self.index = index
    self.context = context
    self.address = address
    self.ownCredentials = ownCredentials
  }

  /// - Parameters:
  ///   - name: `ec2`, `iam` or `sts`.
  ///   - role: for resources of an account that the credentials do not belong to.
  func service(_ name: String, region: String, assuming role: AccountRole?) throws(EngineError) -> AWSService {
    let own = try credentials(region: region)
    guard let role else { return service(name, region: region, own) }
    let key = JSONText(JSONValue.strings([region, role.arn, role.externalID])).string
    if let source = sources.withLock({ $0[key] }) { return service(name, region: region, source) }
    let tokens = service(
      "sts", region: configuration.tokensRegion.isEmpty ? region : configuration.tokensRegion, own)
    let source = AssumedRole(arn: role.arn, session: "coffer", externalID: role.externalID)
      .source(service: tokens, clock: context.clock)
    sources.withLock { $0[key] = source }
    return service(name, region: region, source)
  }

  private func service(_ name: String, region: String, _ credentials: any AWSCredentialSource) -> AWSService {
    let configured =
      switch name {
      case "ec2": configuration.machinesEndpoint
      case "iam": configuration.usersEndpoint
      default: configuration.tokensEndpoint
      }
    var service = AWSService(
      name, region: region,
      endpoint: configured.isEmpty ? address(name, region) : configured, credentials: credentials, http: context.http,
      clock: context.clock)
    service.retries = configuration.retries
    return service
  }

  private func credentials(region: String) throws(EngineError) -> any AWSCredentialSource {
    if let secretKey = configuration.secretKey, !configuration.accessKeyID.isEmpty {
      return FixedCredentials(AWSKeys(accessKeyID: configuration.accessKeyID, secretKey: secretKey))
    }
    guard let ownCredentials else {
      throw .invalid("the server needs an access key for this: write access_key and secret_key to config/client")
    }
    if let source = sources.withLock({ $0[region] }) { return source }
    let source = ownCredentials(region, context.http)
    sources.withLock { $0[region] = source }
    return source
  }
}

extension AWSService {
  /// Sends a request whose parameters are a form, and whose response is XML.
  func query(
    _ action: String, version: String, _ parameters: [(name: String, value: String)]
  ) throws(EngineError) -> XMLDocument {
    let form = ([(name: "Action", value: action), (name: "Version", value: version)] + parameters)
      .map { "\($0.name)=\(PercentEncoding.encode($0.value))" }.joined(separator: "&")
    var request = OutboundRequest(
      "POST", endpoint + "/", headers: [("Content-Type", "application/x-www-form-urlencoded")], body: Array(form.utf8))
    request.limits.connect = .seconds(5)
    request.limits.total = .seconds(10)
    request.limits.responseBytes = 256 << 10
    let response: OutboundResponse
    do throws(AWSError) { response = try send(request) } catch {
      throw error.kind == .unavailable ? EngineError(status: 502, messages: ["\(error)"]) : .invalid("\(error)")
    }
    let body = XMLDocument(response.body)
    guard response.status == 200 else {
      throw .invalid("AWS refused \(action): \(body.text("Code") ?? "status \(response.status)")")
    }
    return body
  }
}
