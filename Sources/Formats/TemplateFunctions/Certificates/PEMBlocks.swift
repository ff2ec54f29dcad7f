internal import Cryptography
internal import Primitives

/// The blocks of a PEM text, which can contain certificates and keys in any order.
struct PEMBlocks {
  private var blocks: [PEM.Block] = []

  init(_ text: String) {
    let marker = "-----BEGIN "
    // Other text can stand between the blocks.
    for part in text.split(separator: marker, omittingEmptySubsequences: false).dropFirst() {
      if let block = PEM.first(in: marker + part) { blocks.append(block) }
    }
  }

  /// The first one, or an empty text. OpenSSL gets only this block, because its work is paid for no other.
  var privateKey: String { filter { $0.hasSuffix("PRIVATE KEY") }.first ?? "" }

  /// The blocks with certain labels, each in PEM.
  func filter(_ isIncluded: (String) -> Bool) -> [String] {
    blocks.filter { isIncluded($0.label) }.map { PEM.encode($0.label, $0.bytes) }
  }
}
