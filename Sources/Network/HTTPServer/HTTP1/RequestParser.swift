internal import Glibc
internal import Primitives

/// Parses a stream of bytes into HTTP/1 requests (RFC 9112). A state machine without I/O: the caller passes all
/// received bytes, split in any way, and gets events.
struct RequestParser {
  enum Event {
    /// All bytes are consumed, but the request is not complete.
    case incomplete
    /// The client waits for status 100 before it sends the body (RFC 9110, section 10.1.1). At most once for each
    /// request.
    case continueExpected
    case request(RequestHead, body: [UInt8])
    /// The stream is invalid. All later calls return this event, too.
    case failure(HTTPFailure)
  }

  /// The parser's position in a request.
  enum Phase {
    case betweenRequests
    case head
    case body
    case failed
  }

  private enum State {
    case head
    case body(remaining: Int)
    case chunkSize(value: Int, digits: Int)
    case chunkExtension(size: Int)
    case chunkSizeEnd(size: Int)
    case chunkData(remaining: Int)
    case chunkDataCR
    case chunkDataLF
    case trailer
    case failed(HTTPFailure)
  }

  private let headerBytes: Int
  private let headerCount: Int
  private let maxBody: Int
  private let spool: ((RequestHead) -> SpoolFolder?)?

  private var state = State.head
  /// An unfinished head, or an unfinished line of a trailer section.
  private var partial: [UInt8] = []
  private var progress = HeadProgress()
  /// The head of the request whose body is being read.
  private(set) var current = RequestHead()
  private var body: [UInt8] = []
  /// Nil if the body stays in memory, and has the limit `maxBody`.
  private(set) var spoolFolder: SpoolFolder?
  /// What comes before `body`, if that is too much for memory. The caller takes it with the request.
  var spooledBody: SpoolFile?
  /// Bytes of chunk extensions and trailers in this request. They are ignored, so their limit is low.
  private var overhead = 0

  /// - Parameter maxBody: in bytes. Zero or less means no limit.
  init(headerBytes: Int, headerCount: Int, maxBody: Int, spool: ((RequestHead) -> SpoolFolder?)? = nil) {
    self.spool = spool
    self.headerBytes = headerBytes
    self.headerCount = headerCount
    self.maxBody = maxBody > 0 ? maxBody : .max
  }

  var phase: Phase {
    switch state {
    case .head: partial.isEmpty ? .betweenRequests : .head
    case .failed: .failed
    default: .body
    }
  }

  /// Memory that the unfinished request uses.
  var bufferedBytes: Int { partial.count + body.count }

  /// The bytes of the unfinished body that have arrived, and their declared number.
  var bodyProgress: (received: Int, length: Int?) {
    let received = body.count + (spooledBody?.count ?? 0)
    guard case .length(let length) = current.framing else { return (received, nil) }
    return (received, length)
  }

  /// Allocates the memory of an admitted body at once. A client could claim any length, so the amount is limited.
  mutating func allocateBody() { body.reserveCapacity(min(bodyProgress.length ?? 0, 2 << 20)) }

  /// Consumes bytes up to the next event. Except after `incomplete` and `failure`, the caller passes the rest again.
  mutating func consume(_ input: UnsafeBufferPointer<UInt8>) -> (consumed: Int, event: Event) {
    do throws(HTTPFailure) {
      var at = 0
      while true {
        let rest = UnsafeBufferPointer(rebasing: input[at...])
        if case .failed(let failure) = state { throw failure }
        if rest.isEmpty { return (at, .incomplete) }
        let (consumed, event) = try step(rest)
        at += consumed
        if let event { return (at, event) }
      }
    } catch {
      fail(error)
      return (input.count, .failure(error))
    }
  }

  /// Gives up the unfinished request and frees its memory, which would count towards the server's limit.
  mutating func fail(_ failure: HTTPFailure) {
    state = .failed(failure)
    partial = []
    body = []
    spooledBody = nil
  }

  private mutating func step(_ input: UnsafeBufferPointer<UInt8>) throws(HTTPFailure) -> (Int, Event?) {
    switch state {
    case .head: return try readHead(input)
    case .body(let remaining):
      let count = min(remaining, input.count)
      append(input, count)
      if count == remaining { return (count, finish()) }
      state = .body(remaining: remaining - count)
      return (count, nil)
    case .chunkData(let remaining):
      let count = min(remaining, input.count)
      append(input, count)
      state = count == remaining ? .chunkDataCR : .chunkData(remaining: remaining - count)
      return (count, nil)
    case .trailer: return try readTrailer(input)
    case .failed(let failure): throw failure
    default:
      try readChunkFraming(input[0])
      return (1, nil)
    }
  }

  // MARK: Head

  private mutating func readHead(_ input: UnsafeBufferPointer<UInt8>) throws(HTTPFailure) -> (Int, Event?) {
    if partial.isEmpty {
      progress = HeadProgress()
      switch progress.search(input, limit: headerBytes) {
      case .end(let end): return (end + 2, try startBody(UnsafeBufferPointer(rebasing: input[progress.start..<end])))
      case .more:
        partial.append(contentsOf: input)
        return (input.count, nil)
      case .malformed: throw .badRequest("malformed request")
      case .tooLong: throw .headersTooLarge
      }
    }
    let before = partial.count
    let accepted = min(input.count, max(0, headerBytes + 1 - before))
    partial.append(contentsOf: UnsafeBufferPointer(rebasing: input[..<accepted]))
    let result = partial.withUnsafeBufferPointer { progress.search($0, limit: headerBytes) }
    switch result {
    case .end(let end):
      let bytes = partial
      partial = []
      let start = progress.start
      let event = try bytes.withBytes { head throws(HTTPFailure) in
        try startBody(UnsafeBufferPointer(rebasing: head[start..<end]))
      }
      return (end + 2 - before, event)
    case .more: return (accepted, nil)
    case .malformed: throw .badRequest("malformed request")
    case .tooLong: throw .headersTooLarge
    }
  }

  /// The search for the end of a head, over several calls.
  private struct HeadProgress {
    enum Result {
      /// The offset of the empty line.
      case end(Int)
      case more
      case malformed
      case tooLong
    }

    /// The start of the request line, after empty lines, which are skipped (RFC 9112, section 2.2).
    var start = 0
    private var lineStart = 0
    private var scanned = 0

    mutating func search(_ bytes: UnsafeBufferPointer<UInt8>, limit: Int) -> Result {
      let window = min(bytes.count, limit)
      guard let base = bytes.baseAddress else { return .more }
      while scanned < window, let result = memchr(base + scanned, 10, window - scanned) {
        let at = result - UnsafeMutableRawPointer(mutating: base)
        guard firstByteFits(bytes, window), at > lineStart, bytes[at - 1] == 13 else { return .malformed }
        scanned = at + 1
        if at - 1 == lineStart {
          if start != lineStart { return .end(lineStart) }
          start = at + 1
        }
        lineStart = at + 1
      }
      guard firstByteFits(bytes, window) else { return .malformed }
      scanned = window
      return bytes.count > limit ? .tooLong : .more
    }

    /// Rejects input early that cannot be a request, such as a TLS handshake.
    private func firstByteFits(_ bytes: UnsafeBufferPointer<UInt8>, _ window: Int) -> Bool {
      start >= window || bytes[start].isTokenCharacter || bytes[start] == 13
    }
  }

  private mutating func startBody(_ head: UnsafeBufferPointer<UInt8>) throws(HTTPFailure) -> Event? {
    current = try RequestHead(parsing: head, maxFields: headerCount)
    overhead = 0
    switch current.framing {
    case .none: return finish()
    case .length(let length):
      spoolFolder = SpoolFolder.mayBeNeeded(length: length, limit: maxBody) ? spool?(current) : nil
      guard length <= maxBody || spoolFolder != nil else { throw .bodyTooLarge }
      body.reserveCapacity(min(length, BodyIntake.smallBytes))
      state = .body(remaining: length)
    case .chunked:
      spoolFolder = spool?(current)
      state = .chunkSize(value: 0, digits: 0)
    }
    return current.expectsContinue ? .continueExpected : nil
  }

  private mutating func finish() -> Event {
    let event = Event.request(current, body: body)
    current = RequestHead()
    body = []
    state = .head
    return event
  }

  // MARK: Body

  private mutating func append(_ input: UnsafeBufferPointer<UInt8>, _ count: Int) {
    body.append(contentsOf: UnsafeBufferPointer(rebasing: input[..<count]))
    guard body.count > SpoolFolder.pieceBytes, let spoolFolder else { return }
    let file = spooledBody ?? SpoolFile(in: spoolFolder)
    spooledBody = file
    file.drain(&body)
  }

  /// Parses everything except the data of chunks (RFC 9112, section 7.1), byte by byte.
  private mutating func readChunkFraming(_ byte: UInt8) throws(HTTPFailure) {
    switch state {
    case .chunkSize(let value, let digits):
      if let digit = Hex.value(byte).map({ Int($0) }) {
        guard digits < 15 else { throw .badRequest("chunk length too large") }
        state = .chunkSize(value: value << 4 | digit, digits: digits + 1)
        return
      }
      guard digits > 0 else { throw .badRequest("malformed chunk length") }
      guard value <= maxBody &- body.count || spoolFolder != nil else { throw .bodyTooLarge }
      switch byte {
      case 13: state = .chunkSizeEnd(size: value)
      case UInt8(ascii: ";"): state = .chunkExtension(size: value)
      default: throw .badRequest("malformed chunk length")
      }
    case .chunkExtension(let size):
      try countOverhead(1)
      if byte == 13 {
        state = .chunkSizeEnd(size: size)
      } else if byte < 0x20 && byte != 9 || byte == 0x7F {
        throw .badRequest("malformed chunk extension")
      }
    case .chunkSizeEnd(let size):
      guard byte == 10 else { throw .badRequest("malformed chunk length") }
      state = size == 0 ? .trailer : .chunkData(remaining: size)
    case .chunkDataCR:
      guard byte == 13 else { throw .badRequest("malformed chunk") }
      state = .chunkDataLF
    case .chunkDataLF:
      guard byte == 10 else { throw .badRequest("malformed chunk") }
      state = .chunkSize(value: 0, digits: 0)
    default: throw .badRequest("malformed chunk")
    }
  }

  private mutating func readTrailer(_ input: UnsafeBufferPointer<UInt8>) throws(HTTPFailure) -> (Int, Event?) {
    var count = 0
    for byte in input {
      count += 1
      try countOverhead(1)
      if byte != 10 {
        partial.append(byte)
        continue
      }
      guard partial.popLast() == 13 else { throw .badRequest("malformed trailer") }
      if partial.isEmpty { return (count, finish()) }
      try partial.withBytes { line throws(HTTPFailure) in try RequestHead.checkField(line) }
      partial.removeAll(keepingCapacity: true)
    }
    return (count, nil)
  }

  private mutating func countOverhead(_ count: Int) throws(HTTPFailure) {
    overhead += count
    guard overhead <= headerBytes else { throw .headersTooLarge }
  }
}

extension [UInt8] {
  /// `withUnsafeBufferPointer` with typed throws.
  func withBytes<R, E: Error>(_ body: (UnsafeBufferPointer<UInt8>) throws(E) -> R) throws(E) -> R {
    let result = withUnsafeBufferPointer { bytes -> Result<R, E> in
      do throws(E) { return .success(try body(bytes)) } catch { return .failure(error) }
    }
    return try result.get()
  }
}
