internal import Cryptography
internal import GoTemplate
internal import Primitives
internal import SecretMemory

extension Sprig {
  /// What hashing a password or making a key costs, in steps. Both take up to a second.
  private static let expensive = 2_000_000

  static func defineCryptography(_ table: inout FunctionTable, _ clock: WallClock, _ random: RandomSource) {
    definePasswords(&table, random)
    defineCertificates(&table, random)
    table.define("genPrivateKey", [.string]) { call throws(TemplateError) in
      try call.execution.spend(steps: 5 * expensive)
      switch call.text(0) {
      case "", "rsa": return .string(try CertificateWithKey.newKey(.rsa(bits: 4096)))
      case "ecdsa": return .string(try CertificateWithKey.newKey(.ecdsa(.p256)))
      case "ed25519": return .string(try CertificateWithKey.newKey(.ed25519))
      default: return .string("Unknown type \(call.text(0))")
      }
    }
    table.define("encryptAES", [.string, .string]) { call throws(TemplateError) in
      .string(try PasswordEncryption.encrypt(call.string(1).bytes, password: call.string(0).bytes, random))
    }
    table.define("decryptAES", [.string, .string]) { call throws(TemplateError) in
      .string(ByteString(try PasswordEncryption.decrypt(call.text(1), password: call.string(0).bytes)))
    }
  }

  private static func definePasswords(_ table: inout FunctionTable, _ random: RandomSource) {
    @Sendable func hash(_ password: ByteString, _ call: FunctionCall) throws(TemplateError) -> String {
      try call.execution.spend(steps: expensive)
      do throws(PasswordHashError) {
        let hash = try PasswordHash(of: SecretBytes(copying: password.bytes), random: random)
        // Go writes the older name of the same function.
        return "$2a$" + hash.text.dropFirst(4)
      } catch {
        switch error {
        case .tooLong: return "failed to encrypt string with bcrypt: bcrypt: password length exceeds 72 bytes"
        default: throw TemplateError("the password cannot be hashed")
        }
      }
    }
    table.define("bcrypt", [.string]) { call throws(TemplateError) in .string(try hash(call.string(0), call)) }
    // The External Secrets Operator expects the name of the hash: bcrypt or sha.
    table.define("htpasswd", [.string, .string], rest: .string) { call throws(TemplateError) in
      let name = call.text(0)
      if name.contains(":") { return .string("invalid username: \(name)") }
      if call.text(2) == "sha" {
        return .string("\(name):{SHA}\(Base64.encode(HashFunction.sha1.digest(of: call.string(1).bytes)))")
      }
      let hash = try hash(call.string(1), call)
      return .string("\(name):\(hash)")
    }
  }

  private static func defineCertificates(_ table: inout FunctionTable, _ random: RandomSource) {
    for withKey in [false, true] {
      /// The functions with their own key have one more parameter.
      func define(
        _ name: String, _ parameters: [ParameterType],
        _ body: @escaping @Sendable (FunctionCall, String?) throws(TemplateError) -> CertificateWithKey
      ) {
        table.define(withKey ? name + "WithKey" : name, parameters + (withKey ? [.string] : [])) {
          call throws(TemplateError) in
          try call.execution.spend(steps: 2 * expensive)
          if withKey { try KeyWork.pay(key: call.text(parameters.count), call.execution) }
          if let issuer = call.object(4, as: CertificateWithKey.self) {
            try KeyWork.pay(key: issuer.key, call.execution)
          }
          return .object(try body(call, withKey ? call.text(parameters.count) : nil))
        }
      }
      define("genCA", [.string, .int]) { call, key throws(TemplateError) in
        let request = CertificateWithKey.Request(commonName: call.text(0), names: nil, days: call.integer(1))
        return try CertificateWithKey(request, key: key, issuer: nil, random: random)
      }
      define("genSelfSignedCert", [.string, .list, .list, .int]) { call, key throws(TemplateError) in
        try CertificateWithKey(try serverRequest(call), key: key, issuer: nil, random: random)
      }
      define("genSignedCert", [.string, .list, .list, .int, .object("sprig.certificate")]) {
        call, key throws(TemplateError) in
        try CertificateWithKey(try serverRequest(call), key: key, issuer: call.object(4), random: random)
      }
    }
    table.define("buildCustomCert", [.string, .string]) { call throws(TemplateError) in
      guard let certificate = try? Base64.decode(call.text(0)), let key = try? Base64.decode(call.text(1)) else {
        throw TemplateError("unable to decode base64 certificate")
      }
      try KeyWork.pay(key: ByteString(key).text, call.execution)
      return .object(try CertificateWithKey(certificate: ByteString(certificate).text, key: ByteString(key).text))
    }
  }

  private static func serverRequest(_ call: FunctionCall) throws(TemplateError) -> CertificateWithKey.Request {
    var names: [String] = []
    for address in call.list(1) {
      let text = try address.string(call).text
      guard AddressBlock(text) != nil else { throw TemplateError("error parsing ip: \(text)") }
      names.append(text)
    }
    for name in call.list(2) { names.append(try name.string(call).text) }
    // Clients ignore the common name, so a certificate without other names would be useless.
    if names.isEmpty { names = [call.text(0)] }
    return CertificateWithKey.Request(commonName: call.text(0), names: names, days: call.integer(3))
  }
}
