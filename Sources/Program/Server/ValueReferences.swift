internal import Files
internal import Primitives
internal import SealAPI

/// Resolves Vault's indirect values in the credentials of a seal: `file://PATH`, `env://NAME` and `string://TEXT`.
struct ValueReferences {
  static let file: String = "file://"
  private static let maxFileBytes: Int = 1 << 20

  let environment: StringMap<String>

  /// Returns any other text unchanged.
  /// - Throws: also if the value is empty, because the seal would then use another identity.
  func resolve(_ text: String, of setting: String) throws(SealError) -> String {
    if let literal = text.after(prefix: "string://") { return String(literal) }
    if let name = text.after(prefix: "env://") {
      let value = (environment[String(name)] ?? "").trimmingWhitespace()
      guard !value.isEmpty else { throw .refused("\(setting): the environment variable \(name) is not set") }
      return value
    }
    guard let path = text.after(prefix: Self.file) else { return text }
    let bytes: [UInt8]
    do throws(FileFailure) { bytes = try File.read(String(path), upTo: Self.maxFileBytes) } catch {
      throw .refused("\(setting): cannot read the file \(path): \(error.reason)")
    }
    let value = String(decoding: bytes, as: UTF8.self).trimmingWhitespace()
    guard !value.isEmpty else { throw .refused("\(setting): the file \(path) is empty") }
    return value
  }
}
