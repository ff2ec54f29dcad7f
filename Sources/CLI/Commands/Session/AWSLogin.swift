internal import AWSClient
internal import AWSSignature
internal import CommandFramework
internal import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// Signs a GetCallerIdentity request, with which the server asks AWS who the user is.
struct AWSLogin {
  static let parameters = [
    ("role", "Role to log in with. By default, the name of the user or role in AWS."),
    ("header_value", "Name of the server for the header X-Vault-AWS-IAM-Server-ID, if the server requires it."),
    ("region", "Region of the signature, or auto for that of the environment or profile. us-east-1 by default."),
    ("aws_access_key_id", "Access key. By default, that of the environment, the profile, the pod or the machine."),
    ("aws_secret_access_key", "Secret of the access key. AWS_SECRET_ACCESS_KEY by default."),
    ("aws_security_token", "Session token of temporary credentials. AWS_SESSION_TOKEN by default."),
  ]

  let settings: JSONObject
  let environment: CommandEnvironment

  /// The body of the login.
  func body() throws(CommandFailure) -> JSONObject {
    // The global address belongs to this region.
    let defaultRegion = AWSPartition.commercial.usersRegion
    var region = text("region", "")
    if region == "auto" { region = chain(region: defaultRegion).configuredRegion() ?? "" }
    if region.isEmpty { region = defaultRegion }
    let url = "https://\(AWSPartition.host(of: "sts", region: region == defaultRegion ? "" : region))/"
    var request = OutboundRequest(
      "POST", url, headers: [("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")],
      body: Array("Action=GetCallerIdentity&Version=2011-06-15".utf8))
    let serverID = text("header_value", "")
    if !serverID.isEmpty { request.headers.append(("X-Vault-AWS-IAM-Server-ID", serverID)) }
    let keys = try keys(region: region)
    let signed: OutboundRequest
    do throws(HTTPClientError) {
      signed = try RequestSigner(region: region, service: "sts")
        .sign(request, with: keys, at: environment.clock.now())
    } catch { throw .remote("Error authenticating: \(error)") }
    var headers = JSONObject()
    for (name, value) in signed.headers { headers[name] = [.string(value)] }
    func encoded(_ bytes: [UInt8]) -> JSONValue { .string(Base64.encode(bytes)) }
    return [
      "role": settings["role"] ?? "", "iam_http_request_method": "POST", "iam_request_url": encoded(Array(url.utf8)),
      "iam_request_body": encoded(signed.body ?? []), "iam_request_headers": encoded(JSONText(headers).bytes),
    ]
  }

  private func keys(region: String) throws(CommandFailure) -> AWSKeys {
    let keyID = text("aws_access_key_id", "AWS_ACCESS_KEY_ID")
    let secret = text("aws_secret_access_key", "AWS_SECRET_ACCESS_KEY")
    if !keyID.isEmpty, !secret.isEmpty {
      return AWSKeys(
        accessKeyID: keyID, secretKey: SecretBytes(copying: secret.utf8),
        sessionToken: text("aws_security_token", "AWS_SESSION_TOKEN"))
    }
    guard text("aws_access_key_id", "").isEmpty, text("aws_secret_access_key", "").isEmpty else {
      throw .remote("Error authenticating: set both aws_access_key_id and aws_secret_access_key")
    }
    do throws(AWSError) { return try chain(region: region).source().keys() } catch {
      throw .remote("Error authenticating: \(error)")
    }
  }

  private func chain(region: String) -> CredentialChain {
    // The chain calls these on the command's own thread.
    nonisolated(unsafe) let read = environment.files.read
    nonisolated(unsafe) let run = environment.runFilter
    return CredentialChain(
      environment: environment.variables, region: region, services: .aws(environment: environment.variables),
      http: environment.http, clock: environment.clock, readFile: { try? read($0).get() },
      runProgram: { try? run($0, [], $1).get() })
  }

  private func text(_ name: String, _ variable: String) -> String {
    settings[name]?.stringValue ?? environment.variables[variable] ?? ""
  }
}
