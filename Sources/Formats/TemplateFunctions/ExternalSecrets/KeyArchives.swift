internal import CPKCS12
internal import Glibc
internal import GoTemplate
internal import Primitives

extension ExternalSecretsFunctions {
  /// Archives of certificates and keys (PKCS #12). Those that templates make are in base64.
  static func defineArchives(_ table: inout FunctionTable) {
    for (name, wantsKeys) in [("pkcs12key", true), ("pkcs12cert", false)] {
      table.define(name, [.string]) { call throws(TemplateError) in
        .string(try read(call.string(0), password: "", wantsKeys: wantsKeys, call))
      }
      table.define(name + "Pass", [.string, .string]) { call throws(TemplateError) in
        .string(try read(call.string(1), password: call.text(0), wantsKeys: wantsKeys, call))
      }
    }
    for name in ["pemToPkcs12", "fullPemToPkcs12"] {
      let hasChain = name == "fullPemToPkcs12"
      table.define(name, [.string, .string]) { call throws(TemplateError) in
        .string(try write(call.text(0), key: call.text(1), password: "", hasChain: hasChain, call))
      }
      table.define(name + "Pass", [.string, .string, .string]) { call throws(TemplateError) in
        .string(try write(call.text(0), key: call.text(1), password: call.text(2), hasChain: hasChain, call))
      }
    }
    table.define("pemTruststoreToPKCS12", [.string]) { call throws(TemplateError) in
      .string(try write(call.text(0), key: nil, password: "", hasChain: true, call))
    }
    table.define("pemTruststoreToPKCS12Pass", [.string, .string]) { call throws(TemplateError) in
      .string(try write(call.text(0), key: nil, password: call.text(1), hasChain: true, call))
    }
  }

  /// Keys are derived from the password in many rounds.
  private static let steps = 200_000

  private static func read(
    _ archive: ByteString, password: String, wantsKeys: Bool, _ call: FunctionCall
  ) throws(TemplateError) -> String {
    try call.execution.spend(steps: steps)
    // OpenSSL ends the password at a zero byte, so both must get the same one.
    let password = String(decoding: password.utf8.prefix { $0 != 0 }, as: UTF8.self)
    try KeyWork.pay(archive: archive.bytes, password: password, call.execution)
    guard let text = coffer_pkcs12_read(archive.bytes, archive.bytes.count, password, wantsKeys ? 1 : 0) else {
      throw TemplateError("the archive or its password is wrong")
    }
    defer { free(text) }
    return String(cString: text)
  }

  private static func write(
    _ certificates: String, key: String?, password: String, hasChain: Bool, _ call: FunctionCall
  ) throws(TemplateError) -> String {
    try call.execution.spend(steps: steps)
    let key = key.map { PEMBlocks($0).privateKey }
    try KeyWork.pay(key: key ?? "", call.execution)
    var certificates = certificates
    // Without the chain, only the first certificate counts.
    if !hasChain { certificates = PEMBlocks(certificates).filter { $0 == "CERTIFICATE" }.first ?? "" }
    var count = 0
    guard let archive = coffer_pkcs12_write(certificates, key, password, &count) else {
      throw TemplateError("the certificate or the key is malformed")
    }
    defer { free(archive) }
    return Base64.encode(Array(UnsafeBufferPointer(start: archive, count: count)))
  }
}
