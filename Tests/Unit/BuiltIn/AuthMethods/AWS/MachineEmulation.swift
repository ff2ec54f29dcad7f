import CertificateFixture
import Cryptography
import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import SecretMemory
import Testing

@testable import AWSMethod

/// The parts of AWS that a machine's login needs: the signed identity document, EC2 and IAM.
final class MachineEmulation: Sendable {
  static let account = "123456789012"
  static let region = "eu-central-1"
  static let profile = "arn:aws:iam::\(account):instance-profile/team/web"

  /// The machines by ID, as EC2 describes them.
  let machines = Locked<StringMap<JSONObject>>([:])
  let http: ScriptedHTTPClient
  let mount: MountedFixture<AWSMethod>
  let certificates: CertificateFolder
  private let key: AsymmetricKey

  init() throws {
    let machines = machines
    http = ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in
      Self.respond(request, machines.withLock { $0 })
    }
    mount = MountedFixture("auth/aws/", http: http) {
      AWSMethod(context: $0) { service, region in "https://\(service).\(region).test" }
    }
    certificates = CertificateFolder()
    let certificate = try certificates.issue("aws", "/O=Cloud", key: "rsa:2048")
    key = try Self.key(certificates, "aws")
    for kind in ["pkcs7", "identity"] {
      let fields: JSONObject = ["aws_public_cert": .string(certificate), "type": .string(kind)]
      #expect(try mount.call(.update, "config/certificate/" + kind, fields) == TestResponse(status: 204))
    }
    try mount.call(.update, "config/client", ["access_key": "AK", "secret_key": "s"])
    start("i-1")
  }

  static func key(_ folder: CertificateFolder, _ name: String) throws -> AsymmetricKey {
    let block = try #require(PEM.first(in: try folder.text(name + ".key")))
    return try AsymmetricKey(pkcs8: SecretBytes(copying: block.bytes))
  }

  func start(_ id: String, _ changes: JSONObject = [:]) {
    var machine: JSONObject = [
      "ownerId": .string(Self.account), "imageId": "ami-1", "state": "running", "subnetId": "subnet-1",
      "vpcId": "vpc-1", "arn": .string(Self.profile), "tags": [:],
    ]
    for member in changes.members { machine[member.name] = member.value }
    machines.withLock { $0[id] = machine }
  }

  private static func respond(_ request: OutboundRequest, _ machines: StringMap<JSONObject>) -> OutboundResponse {
    func xml(_ text: String, status: Int = 200) -> OutboundResponse {
      OutboundResponse(status: status, body: Array(text.utf8))
    }
    let body = String(decoding: request.body ?? [], as: UTF8.self)
    switch request.url {
    case "https://ec2.\(region).test/":
      let id = body.split(separator: "InstanceId.1=").last.map(String.init) ?? ""
      guard let machine = machines[id] else {
        return xml(
          "<Response><Errors><Error><Code>InvalidInstanceID.NotFound</Code></Error></Errors></Response>", status: 400)
      }
      return xml(description(id, machine))
    case "https://iam.\(region).test/" where body.hasSuffix("&InstanceProfileName=web"):
      return xml(
        "<GetInstanceProfileResponse><GetInstanceProfileResult><InstanceProfile><Roles><member>"
          + "<Arn>arn:aws:iam::\(account):role/web</Arn></member></Roles><Arn>\(profile)</Arn></InstanceProfile>"
          + "</GetInstanceProfileResult></GetInstanceProfileResponse>")
    case "https://sts.\(region).test/" where body.contains("RoleArn=arn%3Aaws%3Aiam%3A%3A999999999999%3Arole%2Flook"):
      return xml(
        "<AssumeRoleResponse><Credentials><AccessKeyId>ASIA</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
          + "<SessionToken>assumed</SessionToken></Credentials></AssumeRoleResponse>")
    default: return xml("<Error><Code>NoSuchEntity</Code></Error>", status: 404)
    }
  }

  /// In the order of EC2, with network interfaces that have members of the same names.
  private static func description(_ id: String, _ machine: JSONObject) -> String {
    func text(_ name: String) -> String { machine[name]?.stringValue ?? "" }
    let tags = (machine["tags"]?.objectValue?.members ?? []).map { tag in
      "<item><key>\(tag.name)</key><value>\(tag.value.stringValue ?? "")</value></item>"
    }
    return """
      <DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/"><reservationSet><item>
      <ownerId>\(text("ownerId"))</ownerId><groupSet/><instancesSet><item><instanceId>\(id)</instanceId>
      <imageId>\(text("imageId"))</imageId><instanceState><code>16</code><name>\(text("state"))</name></instanceState>
      <networkInterfaceSet><item><subnetId>subnet-9</subnetId><vpcId>vpc-9</vpcId><ownerId>9</ownerId></item>
      </networkInterfaceSet><subnetId>\(text("subnetId"))</subnetId><vpcId>\(text("vpcId"))</vpcId>
      <tagSet><item><key>empty</key><value/></item>\(tags.joined())</tagSet>
      <iamInstanceProfile><arn>\(text("arn"))</arn><id>AIPA</id></iamInstanceProfile></item></instancesSet></item>
      </reservationSet></DescribeInstancesResponse>
      """
  }

  // MARK: Logins

  /// - Parameter started: when the machine last started, as hours after its first start.
  static func document(_ id: String = "i-1", started: Int = 0, changing changes: JSONObject = [:]) -> String {
    var document: JSONObject = [
      "accountId": .string(account), "imageId": "ami-1", "instanceId": .string(id), "region": .string(region),
      "pendingTime": .string(Timestamp(seconds: 1_690_000_000 + Int64(started) * 3600).rfc3339), "kernelId": .null,
    ]
    for member in changes.members { document[member.name] = member.value }
    return JSONText(document).string
  }

  /// - Parameter nonce: nil to send none.
  func login(
    _ document: String = document(), role: String = "web", nonce: String? = nil, key signer: AsymmetricKey? = nil
  ) throws -> TestResponse {
    let digest = HashFunction.sha256.digest(of: Array(document.utf8))
    var fields: JSONObject = [
      "role": .string(role), "identity": .string(Base64.encode(Array(document.utf8))),
      "signature": .string(Base64.encode(try (signer ?? key).sign(digest, .pkcs1(.sha256)))),
    ]
    if let nonce { fields["nonce"] = .string(nonce) }
    return try mount.call(.update, "login", fields)
  }

  func write(_ fields: JSONObject, role: String = "web") throws {
    var fields = fields
    fields["auth_type"] = "ec2"
    #expect(try mount.call(.update, "role/" + role, fields) == TestResponse(status: 204))
  }
}
