internal import CNGHTTP2
internal import Primitives

/// Header fields of a response in the format of nghttp2.
struct HeaderBlock: ~Copyable {
  private var bytes: ByteBuffer = .init(reserving: 256)
  /// Without addresses until `withFields`, because `bytes` can move.
  private var fields: [nghttp2_nv] = []

  init() { fields.reserveCapacity(8) }

  mutating func append(_ name: StaticString, decimal: Int) {
    append(name: { $0.append(name) }, value: { $0.append(decimal: Int64(decimal)) })
  }

  mutating func append(_ name: StaticString, bytes value: [UInt8]) {
    append(name: { $0.append(name) }, value: { $0.append(value) })
  }

  /// HTTP/2 requires lower-case names, and values without surrounding spaces.
  mutating func append(_ name: String, text value: String) {
    var name = name
    var value = value
    append { out in
      name.withUTF8 { for byte in $0 where byte.isTokenCharacter { out.append(byte.asciiLowercased) } }
    } value: { out in
      value.withUTF8 { text in
        for byte in text.trimming(while: { ResponseEncoder.sanitized($0).isBlank }) {
          out.append(ResponseEncoder.sanitized(byte))
        }
      }
    }
  }

  private mutating func append(name: (inout ByteBuffer) -> Void, value: (inout ByteBuffer) -> Void) {
    var field = nghttp2_nv()
    let start = bytes.count
    name(&bytes)
    field.namelen = bytes.count - start
    value(&bytes)
    field.valuelen = bytes.count - start - field.namelen
    fields.append(field)
  }

  /// The fields are only valid during the call.
  mutating func withFields(_ body: (UnsafeBufferPointer<nghttp2_nv>) -> Void) {
    var fields = fields
    self.fields = []
    bytes.withBytes { bytes in
      guard var next = UnsafeMutablePointer(mutating: bytes.baseAddress) else { return }
      for index in fields.indices {
        fields[index].name = next
        fields[index].value = next + fields[index].namelen
        next += fields[index].namelen + fields[index].valuelen
      }
      fields.withUnsafeBufferPointer(body)
    }
  }
}
