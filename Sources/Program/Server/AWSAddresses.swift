internal import AWSClient
internal import AWSSignature
internal import ChildPrograms
internal import CommandFramework
internal import HTTPClientAPI
internal import Primitives

/// The addresses of AWS, and the server's identity there.
struct AWSAddresses {
  let environment: StringMap<String>

  /// For the secrets engine and the auth method.
  static let mounts: AWSAccess = {
    let addresses = AWSAddresses(environment: CommandEnvironment.processVariables())
    return AWSAccess(
      address: { service, region in
        // Not AWS_ENDPOINT_URL, which is often that of another provider's storage.
        let custom = addresses.environment["AWS_ENDPOINT_URL_" + service.uppercased()] ?? ""
        return custom.isEmpty ? addresses.service(service, region: region) : AWSEndpoint.url(custom)
      }, ownCredentials: { addresses.credentials(region: $0, http: $1).source() },
      ownRegion: { addresses.region() })
  }()

  func service(_ name: String, region: String) -> String {
    "https://" + AWSPartition.host(of: name, region: region, environment: environment)
  }

  /// That of the environment or the profile.
  func region(_ settings: CredentialSettings = CredentialSettings()) -> String? {
    credentials(region: "", http: UnavailableHTTPClient()).configuredRegion(settings)
  }

  func credentials(region: String, http: any HTTPClient) -> CredentialChain {
    CredentialChain(
      environment: environment, region: region, services: .aws(environment: environment), http: http, clock: .system,
      readFile: { path in try? FileAccess.system.read(path).get() },
      runProgram: { words, limit in
        try Blocking.run { () throws -> [UInt8] in try ChildProgram(words).run(atMost: limit) }
      })
  }
}
