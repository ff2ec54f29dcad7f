internal import AWSClient
internal import AWSMethod
internal import CommandFramework
internal import HTTPClientAPI
internal import Primitives

/// The addresses of AWS. Only the program knows them, so tests of its parts cannot reach AWS.
enum AWSAddresses {
  static func service(_ name: String, region: String) -> String {
    "https://\(name).\(region).amazonaws.com" + (region.hasPrefix("cn-") ? ".cn" : "")
  }

  /// IAM has one address for all regions but those of China. STS also has one without a region.
  static func accounts(_ service: String, region: String) -> String {
    if region.isEmpty { return "https://\(service).amazonaws.com" }
    return service == "iam" && !region.hasPrefix("cn-")
      ? "https://iam.amazonaws.com" : self.service(service, region: region)
  }

  /// The credentials of the server's machine or pod, for mounts without an access key.
  static let ownCredentials: AWSLogins.OwnCredentials = { region, http in
    credentials(region: region, environment: CommandEnvironment.processVariables(), http: http).source()
  }

  static func credentials(
    region: String, environment: StringMap<String>, http: any HTTPClient
  ) -> CredentialChain {
    CredentialChain(
      environment: environment, region: region,
      services: CredentialServices(
        securityTokens: { service("sts", region: $0) + "/" }, instanceMetadata: "http://169.254.169.254",
        containerMetadata: "http://169.254.170.2"), http: http, clock: .system,
      readFile: { path in try? FileAccess.system.read(path).get() })
  }
}
