internal import COpenSSL
internal import CPKCS12
internal import Cryptography
internal import GoTemplate
internal import Primitives

/// Charges what OpenSSL will need for a key or a PKCS #12 archive. The input decides that, by the rounds of its
/// password functions and the length of its numbers. It is read as leniently as OpenSSL does (BER, X.690).
struct KeyWork {
  private struct Element {
    /// Without the bit for constructed elements.
    var tag: Int
    var encoding: ArraySlice<UInt8> = []
    var content: ArraySlice<UInt8> = []
    var children: [Element] = []
  }

  private static let integer = 2
  private static let octets = 4
  private static let identifier = 6
  /// The identifiers of all password functions begin with one of these (RFC 8018 and RFC 7292).
  private static let schemes: [[UInt8]] = [[42, 134, 72, 134, 247, 13, 1, 5], [42, 134, 72, 134, 247, 13, 1, 12, 1]]
  private static let stepsForRound = 8

  private let password: String
  private let execution: TemplateExecution

  private init(password: String, execution: TemplateExecution) {
    // Whatever OpenSSL can decrypt afterwards must be readable here, or its contents would cost nothing.
    coffer_pkcs12_add_rc2()
    self.password = password
    self.execution = execution
  }

  static func pay(archive: [UInt8], password: String, _ execution: TemplateExecution) throws(TemplateError) {
    let work = KeyWork(password: password, execution: execution)
    var rest = archive[...]
    guard let root = try work.read(&rest) else { throw TemplateError("the archive or its password is wrong") }
    // The third part has the rounds of the checksum.
    for part in root.children.dropFirst(2) { try execution.spend(steps: rounds(part) * stepsForRound) }
    try work.visit(root)
  }

  /// For the first private key of a text in PEM.
  static func pay(key pem: String, _ execution: TemplateExecution) throws(TemplateError) {
    let key = PEM.first(in: PEMBlocks(pem).privateKey)?.bytes ?? []
    try KeyWork(password: "", execution: execution).visit(encoded: key)
  }

  /// Calculating with a number takes cubic time.
  static func pay(numberBytes count: Int, _ execution: TemplateExecution) throws(TemplateError) {
    let words = min(count, 1 << 20) / 64
    try execution.spend(steps: words * words * words * 100)
  }

  private func visit(encoded bytes: [UInt8]) throws(TemplateError) {
    var rest = bytes[...]
    // Archives and keys contain only sequences in this way. Other bytes are keys, salts or hashes.
    if let first = bytes.first, first == 0x30 || first == 0x3F, let element = try read(&rest) { try visit(element) }
  }

  private func visit(_ element: Element) throws(TemplateError) {
    try execution.enter()
    defer { execution.leave() }
    if element.tag == Self.octets { return try visit(encoded: try joined(element)) }
    if element.tag == Self.integer { return try Self.pay(numberBytes: element.content.count, execution) }
    for (index, child) in element.children.enumerated() {
      guard let name = child.children.first, name.tag == Self.identifier,
        Self.schemes.contains(where: { name.content.starts(with: $0) })
      else {
        try visit(child)
        continue
      }
      // Encrypted parts can contain more encrypted parts. An empty password has two encodings.
      let passwords = password.isEmpty ? ["", nil] : [password]
      try execution.spend(steps: Self.rounds(child) * Self.stepsForRound * (passwords.count + 1))
      guard index + 1 < element.children.count else { continue }
      let encrypted = try joined(element.children[index + 1])
      for password in passwords { try visit(encoded: Self.decrypted(encrypted, Array(child.encoding), password)) }
    }
  }

  /// The numbers among the parameters of a password function are its rounds and the length of the key, or the three
  /// factors of scrypt.
  private static func rounds(_ element: Element) -> Int {
    let limit = 1 << 30
    let numbers = element.children.filter { $0.tag == integer }.map { number in
      max(1, number.content.reduce(0) { min($0 << 8 | Int($1), limit) })
    }
    let factors = numbers.count == 2 ? [numbers[0], (numbers[1] + 31) / 32] : Array(numbers.prefix(3))
    return element.children.reduce(factors.reduce(1) { min($0 * $1, limit) }) { max($0, rounds($1)) }
  }

  /// With the padding. Empty if OpenSSL cannot use the algorithm.
  private static func decrypted(_ bytes: [UInt8], _ algorithm: [UInt8], _ password: String?) -> [UInt8] {
    defer { ERR_clear_error() }
    let parsed = algorithm.withUnsafeBufferPointer { buffer in
      var position = buffer.baseAddress
      return d2i_X509_ALGOR(nil, &position, buffer.count)
    }
    defer { X509_ALGOR_free(parsed) }
    let context = EVP_CIPHER_CTX_new()
    defer { EVP_CIPHER_CTX_free(context) }
    var out = [UInt8](repeating: 0, count: bytes.count + 64)
    var count: Int32 = 0
    guard let scheme = parsed?.pointee, context != nil,
      EVP_PBE_CipherInit(scheme.algorithm, password, -1, scheme.parameter, context, 0) == 1,
      EVP_CIPHER_CTX_set_padding(context, 0) == 1,
      EVP_CipherUpdate(context, &out, &count, bytes, Int32(clamping: bytes.count)) == 1
    else { return [] }
    return Array(out.prefix(Int(count)))
  }

  // MARK: BER

  /// A string can be in pieces.
  private func joined(_ element: Element) throws(TemplateError) -> [UInt8] {
    try execution.allocate(bytes: element.encoding.count)
    var bytes = Array(element.content)
    for child in element.children { bytes += try joined(child) }
    return bytes
  }

  /// Nil if the element is incomplete. A part that is not valid ends its parent, whose other parts still count.
  private func read(_ rest: inout ArraySlice<UInt8>) throws(TemplateError) -> Element? {
    try execution.allocate(bytes: 128)
    try execution.enter()
    defer { execution.leave() }
    let whole = rest
    guard let first = rest.popFirst() else { return nil }
    var element = Element(tag: Int(first & 0xDF))
    if first & 0x1F == 0x1F {
      var number = 0
      while let byte = rest.popFirst() {
        number = min(number << 7 | Int(byte & 0x7F), 0x1F)
        if byte < 0x80 { break }
      }
      element.tag = Int(first & 0xC0) | number
    }
    guard let form = rest.popFirst() else { return nil }
    if form == 0x80 {
      while !rest.starts(with: [0, 0]) {
        guard let child = try read(&rest) else { return nil }
        element.children.append(child)
      }
      rest = rest.dropFirst(2)
    } else {
      let digits = rest.prefix(form < 0x80 ? 0 : Int(form & 0x7F))
      let length = form < 0x80 ? Int(form) : digits.reduce(0) { min($0 << 8 | Int($1), 1 << 40) }
      var content = rest.dropFirst(digits.count).prefix(length)
      guard content.count == length else { return nil }
      rest = rest.dropFirst(digits.count + length)
      if first & 0x20 == 0 { element.content = content }
      while first & 0x20 != 0, !content.isEmpty, let child = try read(&content) { element.children.append(child) }
    }
    element.encoding = whole.dropLast(rest.count)
    return element
  }
}
