internal import Cryptography
internal import Files
internal import Glibc
internal import Primitives
internal import SealAPI
internal import SecretMemory

/// Reads the 32-byte key that a parameter contains or refers to: `file://PATH`, `env://NAME`, or the key itself.
struct StaticKeySource {
  let environment: @Sendable (String) -> String?
  var fetch: StaticSeal.Fetch = { _ in nil }

  struct Ciphers: Sendable {
    let wrapping: WrappingKey
    let plain: AESGCM
    let fingerprint: [UInt8]
  }

  func ciphers(_ text: String, parameter: String) throws(SealError) -> Ciphers {
    let key: SecretBytes?
    if let fetched = try fetch(text) {
      key = Self.key(in: fetched)
    } else if let path = text.after(prefix: "file://") {
      key = Self.key(in: try Self.contents(of: String(path), parameter: parameter))
    } else if let name = text.after(prefix: "env://") {
      guard let value = environment(String(name)), !value.isEmpty else {
        throw .refused("\(parameter): the environment variable \(name) is not set")
      }
      key = Self.key(in: SecretBytes(copying: value.utf8))
    } else {
      key = Self.key(in: SecretBytes(copying: text.utf8))
    }
    guard let key, let wrapping = try? WrappingKey(key), let plain = try? AESGCM(key: key) else {
      throw .refused(
        "\(parameter) must be a key of 32 bytes, raw or in hexadecimal or base64, or refer to one: file://PATH or "
          + "env://NAME")
    }
    return Ciphers(wrapping: wrapping, plain: plain, fingerprint: key.withBytes { HashFunction.sha256.digest(of: $0) })
  }

  /// Accepts exactly 32 bytes, or, after trimming white space, 32 bytes, hexadecimal, or base64 with either alphabet.
  static func key(in contents: SecretBytes) -> SecretBytes? {
    if contents.count == 32 { return contents }
    return contents.withBytes { bytes -> SecretBytes? in
      let trimmed: Slice<UnsafeRawBufferPointer> = bytes.trimming { $0.isASCIIWhitespace }
      if trimmed.count == 32 { return SecretBytes(copying: trimmed) }
      let text = String(decoding: trimmed, as: UTF8.self)
      if text.utf8.count == 64, let decoded = Hex.decode(text) { return SecretBytes(copying: decoded) }
      guard text.utf8.count == 43 || text.utf8.count == 44 else { return nil }
      for alphabet in [Base64.Alphabet.standard, .url] {
        if let decoded = try? Base64.decode(text, alphabet: alphabet, padded: text.utf8.count == 44),
          decoded.count == 32
        {
          return SecretBytes(copying: decoded)
        }
      }
      return nil
    }
  }

  /// The content of a regular file that only its owner, and at most its group, can read.
  static func contents(of path: String, parameter: String) throws(SealError) -> SecretBytes {
    func refusal(_ action: String, _ cause: FileFailure) -> SealError {
      .refused("\(parameter): cannot \(action) the key file \(path): \(cause.reason)")
    }
    let file: OpenFile
    let status: stat
    do throws(FileFailure) { file = try .reading(path) } catch { throw refusal("open", error) }
    do throws(FileFailure) { status = try file.status() } catch { throw refusal("get the status of", error) }
    guard status.isRegularFile else {
      throw .refused("\(parameter): the key file \(path) is not a regular file")
    }
    let mode = status.st_mode & 0o777
    guard mode & 0o027 == 0 else {
      let others = mode & 0o007 != 0 ? "other users of this machine" : "the group"
      let digits = String(mode, radix: 8)
      throw .refused(
        "\(parameter): the key file \(path) is accessible to \(others) (mode 0\(digits)): set mode 0600 or 0640")
    }
    guard status.st_size <= maxFileBytes else {
      throw .refused("\(parameter): the key file \(path) is too long for a key of 32 bytes")
    }
    do throws(FileFailure) { return try file.readSecret(upTo: maxFileBytes) } catch { throw refusal("read", error) }
  }

  private static let maxFileBytes = 4096
}
