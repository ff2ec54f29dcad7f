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
    ("region", "Region of the signature. us-east-1 by default."),
    ("aws_access_key_id", "Access key. AWS_ACCESS_KEY_ID by default."),
    ("aws_secret_access_key", "Secret of the access key. AWS_SECRET_ACCESS_KEY by default."),
    ("aws_security_token", "Session token of temporary credentials. AWS_SESSION_TOKEN by default."),
  ]

  let settings: JSONObject
  let variables: StringMap<String>
  let now: Timestamp

  /// The body of the login.
  func body() throws(CommandFailure) -> JSONObject {
    let keyID = text("aws_access_key_id", "AWS_ACCESS_KEY_ID")
    let secret = text("aws_secret_access_key", "AWS_SECRET_ACCESS_KEY")
    if keyID.isEmpty || secret.isEmpty {
      throw .remote("Error authenticating: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
    }
    let region = text("region", "")
    // The global address belongs to this region.
    let standard = "us-east-1"
    let host = region.isEmpty || region == standard ? "sts.amazonaws.com" : "sts.\(region).amazonaws.com"
    let url = "https://\(host + (region.hasPrefix("cn-") ? ".cn" : ""))/"
    var request = OutboundRequest(
      "POST", url, headers: [("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")],
      body: Array("Action=GetCallerIdentity&Version=2011-06-15".utf8))
    let serverID = text("header_value", "")
    if !serverID.isEmpty { request.headers.append(("X-Vault-AWS-IAM-Server-ID", serverID)) }
    let keys = AWSKeys(
      accessKeyID: keyID, secretKey: SecretBytes(copying: secret.utf8),
      sessionToken: text("aws_security_token", "AWS_SESSION_TOKEN"))
    let signed: OutboundRequest
    do throws(HTTPClientError) {
      signed = try RequestSigner(region: region.isEmpty ? standard : region, service: "sts")
        .sign(request, with: keys, at: now)
    } catch { throw .remote("Error authenticating: \(error)") }
    var headers = JSONObject()
    for (name, value) in signed.headers { headers[name] = [.string(value)] }
    func encoded(_ bytes: [UInt8]) -> JSONValue { .string(Base64.encode(bytes)) }
    return [
      "role": settings["role"] ?? "", "iam_http_request_method": "POST", "iam_request_url": encoded(Array(url.utf8)),
      "iam_request_body": encoded(signed.body ?? []), "iam_request_headers": encoded(JSONText(headers).bytes),
    ]
  }

  private func text(_ name: String, _ variable: String) -> String {
    settings[name]?.stringValue ?? variables[variable] ?? ""
  }
}
