internal import JSONText
internal import Primitives

/// The stored record of a value of version 1: the lease duration that reads return, then the value as JSON.
struct PlainRecord {
  /// In seconds. Nil if the value contains no valid duration.
  let leaseDuration: Int64?
  let json: ArraySlice<UInt8>

  private static let format: UInt8 = 1

  static func encode(_ fields: JSONObject) -> [UInt8] {
    let duration = leaseDuration(of: fields)
    let json = JSONText(sorting: .object(fields)).bytes
    var writer = ByteWriter(reserving: json.count + 10)
    writer.byte(format)
    writer.byte(duration == nil ? 0 : 1)
    writer.int64(duration ?? 0)
    writer.raw(json)
    return writer.bytes
  }

  init(_ bytes: [UInt8]) throws(ByteReader.Damaged) {
    var reader = ByteReader(bytes)
    guard try reader.byte() == Self.format else { throw ByteReader.Damaged() }
    let isSet = try reader.byte() != 0
    let seconds = try reader.int64()
    leaseDuration = isSet ? seconds : nil
    json = reader.rest
  }

  /// The duration in the value's field `ttl`, or in `lease` if there is no `ttl`. Each write computes it, so that reads
  /// need not parse the value.
  private static func leaseDuration(of fields: JSONObject) -> Int64? {
    guard let raw = fields["ttl"] ?? fields["lease"] else { return nil }
    switch raw {
    case .null: return 0
    case .number(let number): return number.int64
    case .string(let text): return text.isEmpty ? 0 : TimeSpan(api: text)?.seconds
    case .bool, .array, .object: return nil
    }
  }
}
