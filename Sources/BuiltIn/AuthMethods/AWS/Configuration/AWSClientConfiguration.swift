internal import AWSClient
internal import AWSSignature
internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import RequestRetries
internal import SecretMemory

/// How the server reaches AWS, and what signed requests must contain.
struct AWSClientConfiguration: Record {
  static let key = "config/client"

  /// For requests to IAM and EC2. Logins of users and roles need no key of the server.
  var accessKeyID = ""
  var secretKey: SecretBytes?
  /// Empty for AWS.
  var machinesEndpoint = ""
  var usersEndpoint = ""
  var tokensEndpoint = ""
  var tokensRegion = ""
  /// What `X-Vault-AWS-IAM-Server-ID` must contain; empty to not require the header.
  var serverID = ""
  /// Names of further headers that clients may sign, in any case.
  var allowedHeaders: [String]?
  var maxRetries: Int64 = -1
  var details = OwnCredentialSettings()

  var retries: Retries { Retries.brief.repeating(atMost: maxRetries) }

  static let schema: RecordSchema<Self> = RecordSchema("config/client") { config in
    let clientRegion: Field<Bool> = .bool(
      "use_sts_region_from_client", "Not supported: clients do not choose where their requests go.")
    config.show(clientRegion.name) { _ in false }
    config.rule(reading: [clientRegion.description]) { _, call in
      if try call[clientRegion] == true {
        throw EngineError.invalid("use_sts_region_from_client is not supported: set sts_endpoint or sts_region")
      }
    }
    config.field(
      \.accessKeyID, "access_key",
      "The ID of the server's access key. Only roles with unique IDs or wildcards, and those for machines need it. By "
        + "default, the credentials of the server's own environment or machine.")
    config.field(\.secretKey, "secret_key", "The secret of the access key.").nilIfEmpty()
    config.field(\.machinesEndpoint, "endpoint", "The URL of EC2. That of AWS by default.")
      .freeText().checked("endpoint must be a URL", AWSEndpoint.isValid).stored(as: "ec2_endpoint")
    config.field(\.usersEndpoint, "iam_endpoint", "The URL of IAM. That of AWS by default.")
      .freeText().checked("iam_endpoint must be a URL", AWSEndpoint.isValid)
    config.field(\.tokensEndpoint, "sts_endpoint", "The URL of STS. That of AWS by default.")
      .freeText().checked("sts_endpoint must be a URL", AWSEndpoint.isValid).essential()
    config.field(
      \.tokensRegion, "sts_region",
      """
      The region of STS, if sts_endpoint is not set. Outside the standard partition, set it, and log in with the \
      same region.
      """
    )
    .checked("sts_region must be a region such as eu-central-1", AWSPartition.isRegion)
    config.field(
      \.serverID, "iam_server_id_header_value",
      "The value that clients must sign in the header X-Vault-AWS-IAM-Server-ID, such as the server's name. Without "
        + "it, a request that was signed for another server also works here."
    ).stored(as: "server_id").essential()
    config.field(\.allowedHeaders, "allowed_sts_header_values", "Further headers that signed requests can contain.")
      .parsed(headerNames).stored(as: "allowed_headers").shown { ($0?.map(canonical)).shown }
    config.field(
      \.maxRetries, "max_retries", "How often a failed request to AWS is repeated, at most 10 times. -1 for twice.")
    config.include(\.details)
    config.refuse("role_arn", .string, because: OwnCredentialSettings.noFederation, shown: "")
  }

  private static func headerNames(_ sent: [String]) throws(EngineError) -> [String] {
    let names = sent.filter { !$0.isEmpty }.map { $0.lowercased() }
    for name in names where !HeaderField.isName(name) || HeaderField.isFraming(name) {
      throw .invalid("allowed_sts_header_values contains \"\(name)\", which is not allowed")
    }
    return names
  }

  /// `X-Custom` for `x-custom`, as Go spells the names of headers.
  private static func canonical(_ header: String) -> String {
    header.split(separator: "-", omittingEmptySubsequences: false)
      .map { $0.prefix(1).uppercased() + $0.dropFirst().lowercased() }.joined(separator: "-")
  }
}

extension AWSMethod {
  static let clientRoutes: [Route<AWSMethod>] = [
    Route(
      "config/client", summary: "Configure the connection to AWS",
      help: "A write changes only the fields that it contains."
    ).storing(one: \.client)
  ]
}
