package import DNSClient
package import Primitives

/// A name server that knows these addresses and texts, and nothing else. Nothing goes to a network.
package struct ScriptedDNS: DNSTransport {
  package var addresses: StringMap<[[UInt8]]>
  package var texts: StringMap<[String]>

  package init(addresses: StringMap<[[UInt8]]> = [:], texts: StringMap<[String]> = [:]) {
    self.addresses = addresses
    self.texts = texts
  }

  package func exchange(
    _ query: [UInt8], with server: SocketAddress, overTCP: Bool, within limit: TimeSpan, accepts: ([UInt8]) -> Bool
  ) throws(DNSFailure) -> [UInt8] {
    var labels: [String] = []
    var at = 12
    while query[at] > 0 {
      labels.append(String(decoding: query[at + 1...at + Int(query[at])], as: UTF8.self))
      at += 1 + Int(query[at])
    }
    let name = labels.joined(separator: ".")
    let type = query[at + 2]
    let data: [[UInt8]] =
      type == 16
      ? (texts[name] ?? []).map { [UInt8($0.utf8.count)] + Array($0.utf8) }
      : (addresses[name] ?? []).filter { $0.count == (type == 1 ? 4 : 16) }
    var message = query
    message[2] = 0x81
    message[7] = UInt8(data.count)
    for data in data { message += [0xC0, 12, 0, type, 0, 1, 0, 0, 0, 9, 0, UInt8(data.count)] + data }
    return message
  }
}
