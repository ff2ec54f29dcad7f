internal import AWSSignature
package import HTTPClientAPI
package import Primitives
internal import SecretMemory

/// Finds the credentials of the user, pod or machine, in the order of AWS's own libraries: the environment, a web
/// identity token (IRSA), a profile in the shared files, the container's service (Pod Identity, ECS), and the
/// instance's role. A source that is set up and fails is an error, because the next one would be another identity.
package struct CredentialChain: Sendable {
  typealias Lease = TemporaryCredentials.Lease
  /// Returns the output of a program. If it fails, throws a reason that contains no secrets, or else returns nil.
  package typealias Run = @Sendable (_ words: [String], _ limit: TimeSpan) throws -> [UInt8]?

  let environment: StringMap<String>
  let region: String
  let services: CredentialServices
  let http: any HTTPClient
  let clock: WallClock
  /// Nil if the file cannot be read.
  let readFile: @Sendable (_ path: String) -> [UInt8]?
  let runProgram: Run

  package init(
    environment: StringMap<String>, region: String, services: CredentialServices, http: any HTTPClient,
    clock: WallClock, readFile: @escaping @Sendable (_ path: String) -> [UInt8]?,
    runProgram: @escaping Run
  ) {
    self.environment = environment
    self.region = region
    self.services = services
    self.http = http
    self.clock = clock
    self.readFile = readFile
    self.runProgram = runProgram
  }

  package func source(_ settings: CredentialSettings = CredentialSettings()) -> any AWSCredentialSource {
    TemporaryCredentials(clock: clock) { () throws(AWSError) in try lease(settings) }
  }

  /// The region of the environment, or else that of the profile.
  package func configuredRegion(_ settings: CredentialSettings = CredentialSettings()) -> String? {
    let name =
      variable("AWS_REGION", "AWS_DEFAULT_REGION") ?? (try? profiles(settings))?[profileName(settings)]?["region"]
    return name.flatMap { AWSPartition.isRegion($0) ? $0 : nil }
  }

  private func lease(_ settings: CredentialSettings) throws(AWSError) -> Lease {
    func given(_ text: String, or name: String) -> String? { text.isEmpty ? variable(name) : text }
    let session = given(settings.session, or: "AWS_ROLE_SESSION_NAME") ?? Self.defaultSession
    let role = given(settings.role, or: "AWS_ROLE_ARN")
    let namesProfile = !settings.file.isEmpty || !settings.profile.isEmpty
    let found: Lease
    if let keys = environmentKeys ?? settings.keys {
      found = Lease(keys: keys, expires: nil)
    } else if !namesProfile || !settings.tokenFile.isEmpty,
      let file = given(settings.tokenFile, or: "AWS_WEB_IDENTITY_TOKEN_FILE")
    {
      guard let role else { throw AWSError(.refused, "the web identity token needs a role: set AWS_ROLE_ARN") }
      return try webIdentity(role, session: session, tokenFile: file)
    } else if let lease = try profileLease(settings) {
      found = lease
    } else if let lease = try containerLease() {
      found = lease
    } else {
      found = try instanceLease()
    }
    if settings.role.isEmpty { return found }
    return try AssumedRole(arn: settings.role, session: session).lease(from: tokenService(found.keys))
  }

  static let defaultSession = "coffer"

  package var hasEnvironmentKeys: Bool { environmentKeys != nil }

  var environmentKeys: AWSKeys? {
    guard let id = variable("AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY"),
      let secret = variable("AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY")
    else { return nil }
    return AWSKeys(
      accessKeyID: id, secretKey: SecretBytes(copying: secret.utf8), sessionToken: variable("AWS_SESSION_TOKEN") ?? "")
  }

  func webIdentity(_ role: String, session: String, tokenFile: String) throws(AWSError) -> Lease {
    try WebIdentity(
      role: role, tokenFile: tokenFile, session: session, service: tokenAddress, http: http, readFile: readFile
    ).fetch()
  }

  func tokenService(_ keys: AWSKeys) -> AWSService {
    AWSService(
      "sts", region: region, endpoint: tokenAddress, credentials: FixedCredentials(keys), http: http, clock: clock)
  }

  private var tokenAddress: String {
    AWSEndpoint.url(variable("AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL") ?? services.securityTokens(region)) + "/"
  }

  /// Nil outside of such a container.
  func containerLease() throws(AWSError) -> Lease? {
    guard
      let url = variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").map({ services.containerMetadata + $0 })
        ?? variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
    else { return nil }
    return try ContainerRole(
      url: url, token: variable("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
      tokenFile: variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"), http: http, readFile: readFile
    ).fetch()
  }

  func instanceLease() throws(AWSError) -> Lease {
    guard !isSet("AWS_EC2_METADATA_DISABLED"),
      let address = variable("AWS_EC2_METADATA_SERVICE_ENDPOINT") ?? services.instanceMetadata
    else {
      throw AWSError(.refused, "there are no AWS credentials: neither the configuration nor the environment has any")
    }
    return try InstanceRole(address: address, needsSession: isSet("AWS_EC2_METADATA_V1_DISABLED"), http: http).fetch()
  }

  private func isSet(_ name: String) -> Bool { environment[name]?.lowercased() == "true" }

  /// The first of these variables that has a value.
  func variable(_ names: String...) -> String? { names.compactMap { environment[$0] }.first { !$0.isEmpty } }
}
