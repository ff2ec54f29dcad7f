internal import Cryptography
internal import Primitives

/// The blocks of a PEM text, which can contain certificates and keys in any order.
struct PEMBlocks {
  private var blocks: [PEM.Block] = []
  /// Whether anything follows the line that ends the last valid block, or there is text and no block.
  private(set) var endsWithOtherText: Bool

  init(_ text: String) {
    endsWithOtherText = !text.isEmpty
    let marker = "-----BEGIN "
    // Other text can stand between the blocks.
    for part in text.split(separator: marker, omittingEmptySubsequences: false).dropFirst() {
      guard let block = PEM.first(in: marker + part) else {
        endsWithOtherText = true
        continue
      }
      blocks.append(block)
      let end = Array((part.split(separator: "-----END ", omittingEmptySubsequences: false).last ?? "").utf8)
      endsWithOtherText = end.dropLast().contains(UInt8(ascii: "\n"))
    }
  }

  /// The first one, or an empty text. OpenSSL gets only this block, because its work is paid for no other.
  var privateKey: String { filter { $0.hasSuffix("PRIVATE KEY") }.first ?? "" }

  /// The blocks with certain labels, each in PEM.
  func filter(_ isIncluded: (String) -> Bool) -> [String] {
    blocks.filter { isIncluded($0.label) }.map { PEM.encode($0.label, $0.bytes) }
  }
}
