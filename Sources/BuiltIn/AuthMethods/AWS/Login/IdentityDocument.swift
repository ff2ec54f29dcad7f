internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

/// What AWS says about a machine, in a document that every program on the machine can read.
struct IdentityDocument: Sendable, Equatable {
  let machine: String
  let account: String
  let region: String
  let image: String
  /// When the machine last started. A stop and a start change it, a reboot does not.
  let started: Timestamp

  private static let maximumBytes = 64 << 10

  /// Create this only after the signature has been verified.
  private init(_ bytes: [UInt8]) throws(EngineError) {
    guard let document = try? JSONParser.parse(bytes), let machine = document["instanceId"]?.stringValue,
      let account = document["accountId"]?.stringValue, let region = document["region"]?.stringValue,
      let image = document["imageId"]?.stringValue,
      let started = document["pendingTime"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) }),
      // They become a part of storage keys and of URLs.
      [machine, account, region].allSatisfy(Self.isPlain)
    else { throw .invalid("the instance identity document is incomplete") }
    self.machine = machine
    self.account = account
    self.region = region
    self.image = image
    self.started = started
  }

  static func isPlain(_ text: String) -> Bool {
    (1...64).contains(text.utf8.count)
      && text.utf8.allSatisfy { (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x2D }
  }

  /// - Parameter pkcs7: a signed message in base64, with or without line ends.
  init(pkcs7: String, _ certificates: [Certificate]) throws(EngineError) {
    guard pkcs7.utf8.count <= Self.maximumBytes, let message = try? Base64.decode(pkcs7) else {
      throw .invalid("failed to decode the PKCS#7 signature")
    }
    let signed: [UInt8]?
    do throws(MalformedStructure) {
      signed = try SignedMessage.content(of: message, signedByOneOf: certificates)
    } catch { throw .invalid("failed to parse the BER encoded PKCS#7 signature") }
    guard let content = signed else { throw Self.unknownSigner("pkcs7") }
    try self.init(content)
  }

  /// - Parameters:
  ///   - identity: the document in base64.
  ///   - signature: its signature by RSA with SHA-256, in base64.
  init(identity: String, signature: String, _ certificates: [Certificate]) throws(EngineError) {
    guard identity.utf8.count <= Self.maximumBytes, signature.utf8.count <= Self.maximumBytes,
      let document = try? Base64.decode(identity), let bytes = try? Base64.decode(signature)
    else { throw .invalid("failed to base64 decode the instance identity document or its signature") }
    let digest = HashFunction.sha256.digest(of: document)
    let isSigned = certificates.contains { certificate in
      guard let key = try? AsymmetricKey(subjectPublicKeyInfo: certificate.publicKey) else { return false }
      return (try? key.verify(bytes, of: digest, .pkcs1(.sha256))) ?? false
    }
    guard isSigned else { throw Self.unknownSigner("identity") }
    try self.init(document)
  }

  private static func unknownSigner(_ kind: String) -> EngineError {
    .invalid(
      "failed to verify the instance identity document: no known certificate of AWS has signed it. If AWS has a new "
        + "one for the region, write it to config/certificate/NAME with type=\(kind)")
  }
}
