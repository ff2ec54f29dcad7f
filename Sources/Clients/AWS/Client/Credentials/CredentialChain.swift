package import AWSSignature
package import HTTPClientAPI
package import Primitives
internal import SecretMemory

/// Finds the credentials of the pod or machine, in the order of AWS's own libraries: the environment, a web identity
/// token (IRSA), the container's service (Pod Identity, ECS), and the instance's role.
package struct CredentialChain {
  let environment: StringMap<String>
  let region: String
  let services: CredentialServices
  let http: any HTTPClient
  let clock: WallClock
  /// Reads a file with a token. Nil if it cannot be read.
  let readFile: @Sendable (_ path: String) -> [UInt8]?

  package init(
    environment: StringMap<String>, region: String, services: CredentialServices, http: any HTTPClient,
    clock: WallClock, readFile: @escaping @Sendable (_ path: String) -> [UInt8]?
  ) {
    self.environment = environment
    self.region = region
    self.services = services
    self.http = http
    self.clock = clock
    self.readFile = readFile
  }

  /// - Parameter configured: keys from the configuration, for which the environment has no others.
  package func source(configured: AWSKeys? = nil) -> any AWSCredentialSource {
    if let id = variable("AWS_ACCESS_KEY_ID"), let secret = variable("AWS_SECRET_ACCESS_KEY") {
      return FixedCredentials(
        AWSKeys(
          accessKeyID: id, secretKey: SecretBytes(copying: secret.utf8),
          sessionToken: variable("AWS_SESSION_TOKEN") ?? ""))
    }
    if let configured { return FixedCredentials(configured) }
    let fetch: @Sendable () throws(AWSError) -> TemporaryCredentials.Lease
    if let role = variable("AWS_ROLE_ARN"), let file = variable("AWS_WEB_IDENTITY_TOKEN_FILE") {
      let identity = WebIdentity(
        role: role, tokenFile: file, session: variable("AWS_ROLE_SESSION_NAME") ?? "coffer",
        service: variable("AWS_ENDPOINT_URL_STS") ?? services.securityTokens(region), http: http, readFile: readFile)
      fetch = { () throws(AWSError) in try identity.fetch() }
    } else if let url = variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
      ?? variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").map({ services.containerMetadata + $0 })
    {
      let container = ContainerRole(
        url: url, token: variable("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
        tokenFile: variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"), http: http, readFile: readFile)
      fetch = { () throws(AWSError) in try container.fetch() }
    } else if let address = metadataAddress {
      let instance = InstanceRole(address: address, http: http)
      fetch = { () throws(AWSError) in try instance.fetch() }
    } else {
      fetch = { () throws(AWSError) in
        throw AWSError(
          .refused, "there are no AWS credentials: neither the configuration nor the environment has any")
      }
    }
    return TemporaryCredentials(clock: clock, fetch: fetch)
  }

  private var metadataAddress: String? {
    if variable("AWS_EC2_METADATA_DISABLED")?.lowercased() == "true" { return nil }
    return variable("AWS_EC2_METADATA_SERVICE_ENDPOINT") ?? services.instanceMetadata
  }

  private func variable(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }
}
