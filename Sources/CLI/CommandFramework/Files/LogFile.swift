internal import Archive
internal import Primitives

/// The compression of an audit log file, as log rotation may apply it.
private enum LogFormat {
  case plain
  case gzip
  /// Needs another program for decompression.
  case compressed(tool: String)

  static let signatureBytes = 6

  init(signature: [UInt8]) {
    if signature.starts(with: [0x1F, 0x8B]) {
      self = .gzip
    } else if signature.starts(with: [0x28, 0xB5, 0x2F, 0xFD]) {
      self = .compressed(tool: "zstdcat")
    } else if signature.starts(with: [0xFD, 0x37, 0x7A, 0x58, 0x5A]) {
      self = .compressed(tool: "xzcat")
    } else if signature.starts(with: [0x42, 0x5A, 0x68]) {
      self = .compressed(tool: "bzcat")
    } else {
      self = .plain
    }
  }
}

extension CommandEnvironment {
  /// Unlike other files, a decompressed file is in memory as a whole.
  private static let maxDecompressedBytes = 512 << 20

  /// Passes the lines of a file to `body` until it returns false.
  package func lines(of path: String, _ body: (LineReader.Line) -> Bool) throws(CommandFailure) {
    var reader = LineReader()
    var continues = true
    var format: LogFormat?
    // The first bytes until the format is known, or a whole compressed file.
    var buffer: [UInt8] = []
    func read(_ chunk: ArraySlice<UInt8>) -> Bool {
      if case .plain? = format {
        continues = reader.append(chunk, body)
        return continues
      }
      buffer += chunk
      if format == nil && buffer.count >= LogFormat.signatureBytes { format = LogFormat(signature: buffer) }
      switch format {
      case nil: return true
      case .gzip?: return buffer.count <= Self.maxDecompressedBytes
      case .compressed?: return false
      case .plain?:
        continues = reader.append(buffer[...], body)
        buffer = []
        return continues
      }
    }
    if case .failure(let error) = files.stream(expanded(path), read) {
      // The server may have compressed the file since the shell listed it.
      guard buffer.isEmpty, format == nil, case .success = files.stream(expanded(path) + ".gz", read) else {
        throw .local("Error reading the log: \(error)")
      }
    }
    switch format {
    case .gzip?:
      guard let decompressed = Gzip.unpack(buffer, limit: Self.maxDecompressedBytes) else {
        throw Self.cannotDecompress(path, tool: "zcat")
      }
      continues = reader.append(decompressed[...], body)
    case .compressed(let tool)?: throw Self.cannotDecompress(path, tool: tool)
    case nil: continues = reader.append(buffer[...], body)
    case .plain?: break
    }
    if continues { reader.finish(body) }
  }

  private static func cannotDecompress(_ path: String, tool: String) -> CommandFailure {
    .local(
      "Error reading the log: cannot decompress \(path). Use \"\(tool) \(path) | …\" and - as the file")
  }
}
