internal import Archive
internal import Primitives

/// The compression of an audit log file, as log rotation may apply it.
private enum LogFormat {
  case plain
  case gzip(GzipReader)
  /// Needs another program for decompression.
  case compressed(tool: String)

  static let signatureBytes = 6

  init(signature: [UInt8]) {
    if signature.starts(with: [0x1F, 0x8B]) {
      self = .gzip(GzipReader())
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
  /// Passes the lines of a file to `body` until it returns false.
  package func lines(of path: String, _ body: (LineReader.Line) -> Bool) throws(CommandFailure) {
    var reader = LineReader()
    var continues = true
    var format: LogFormat?
    var isIntact = true
    // The first bytes, until the format is known.
    var buffer: [UInt8] = []
    func take(_ content: ArraySlice<UInt8>) { if continues { continues = reader.append(content, body) } }
    func read(_ chunk: ArraySlice<UInt8>) -> Bool {
      var chunk = chunk
      if format == nil {
        buffer += chunk
        guard buffer.count >= LogFormat.signatureBytes else { return true }
        format = LogFormat(signature: buffer)
        chunk = buffer[...]
      }
      switch format {
      case .plain?: take(chunk)
      case .gzip(let gzip)?: isIntact = (try? gzip.read(chunk) { take($0[...]) }) == true
      case .compressed?, nil: return false
      }
      return continues && isIntact
    }
    if case .failure(let error) = files.stream(expanded(path), read) {
      // The server may have compressed the file since the shell listed it.
      guard buffer.isEmpty, format == nil, case .success = files.stream(expanded(path) + ".gz", read) else {
        throw .local("Error reading the log: \(error)")
      }
    }
    switch format {
    case .gzip(let gzip)?:
      if continues, !isIntact || !gzip.isComplete {
        throw .local("Error reading the log: cannot decompress \(path), because it is cut off or damaged")
      }
    case .compressed(let tool)?: throw Self.cannotDecompress(path, tool: tool)
    case nil: take(buffer[...])
    case .plain?: break
    }
    if continues { reader.finish(body) }
  }

  private static func cannotDecompress(_ path: String, tool: String) -> CommandFailure {
    .local(
      "Error reading the log: cannot decompress \(path). Use \"\(tool) \(path) | …\" and - as the file")
  }
}
