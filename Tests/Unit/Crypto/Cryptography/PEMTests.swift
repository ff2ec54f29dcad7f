import Cryptography
import Testing

/// Windows editors write a byte order mark at the start of a file, so concatenated files contain several.
@Test func byteOrderMarksBetweenBlocksAreIgnored() {
  let blocks = [PEM.encode("CERTIFICATE", [1, 2]), PEM.encode("CERTIFICATE", [3])]
  let text = blocks.map { "\u{feff}" + $0 }.joined()
  #expect(PEM.all(in: text)?.map(\.bytes) == [[1, 2], [3]])
  #expect(PEM.first(in: text)?.bytes == [1, 2])
}
