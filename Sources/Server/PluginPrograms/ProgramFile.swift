internal import CSandbox
internal import Cryptography
internal import Files
internal import Glibc
internal import Primitives

/// A plugin's program. The same open file is hashed and executed, so that renaming another into its place changes
/// nothing.
struct ProgramFile: Sendable {
  private static let maxBytes: Int = 2 << 30
  private static let magic: [UInt8] = [0x7F] + "ELF".utf8

  let file: OpenFile
  let status: stat
  private let sha256: [UInt8]

  init(_ path: String, sha256: [UInt8]) throws(PluginStartError) {
    do {
      file = try OpenFile(path, flags: O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_NOCTTY)
      status = try file.status()
    } catch { throw PluginStartError(error.description) }
    self.sha256 = sha256
    guard status.isRegularFile else { throw PluginStartError("\(path) is not a regular file") }
    guard status.st_mode & 0o111 != 0 else { throw PluginStartError("\(path) is not executable: run chmod +x on it") }
    guard try read(Self.magic.count, at: 0) == Self.magic else {
      throw PluginStartError("\(path) is not a compiled program for Linux: scripts cannot be plugins")
    }
    // Executing such a file cancels the signal that ends a plugin with the server.
    guard !coffer_has_file_capabilities(file.descriptor) else {
      throw PluginStartError("\(path) has capabilities, which plugins cannot use: remove them with setcap -r")
    }
  }

  func verify() throws(PluginStartError) {
    let digest = IncrementalDigest(.sha256)
    var offset = 0
    while case let piece = try read(256 << 10, at: offset), !piece.isEmpty {
      digest.update(piece)
      offset += piece.count
      guard offset <= Self.maxBytes else { throw PluginStartError("\(file.path) is larger than 2 GiB") }
    }
    guard digest.finish() == sha256 else {
      throw PluginStartError(
        "\(file.path) does not have the checksum \(Hex.encode(sha256)): "
          + "restore the file, or register the plugin with the file's SHA-256 checksum")
    }
  }

  private func read(_ count: Int, at offset: Int) throws(PluginStartError) -> [UInt8] {
    var code: Int32 = 0
    let piece = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      var result: Int
      repeat { result = pread(file.descriptor, buffer.baseAddress, count, offset) } while result < 0 && errno == EINTR
      if result < 0 { code = errno }
      filled = max(result, 0)
    }
    guard code == 0 else { throw PluginStartError(FileFailure(.read, file.path, code: code).description) }
    return piece
  }
}
