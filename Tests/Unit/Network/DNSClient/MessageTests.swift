import Primitives
import Testing

@testable import DNSClient

/// A message as a name server sends it.
func response(
  to question: DNSQuestion, id: UInt16, flags: UInt16 = 0x8180,
  _ records: [(type: UInt16, name: [UInt8], data: [UInt8])]
) -> [UInt8] {
  var message = question.encoded(id: id)
  message.replaceSubrange(2..<4, with: [UInt8(flags >> 8), UInt8(flags & 0xFF)])
  message[7] = UInt8(records.count)
  for record in records {
    message += record.name + [UInt8(record.type >> 8), UInt8(record.type & 0xFF), 0, 1, 0, 0, 0, 60]
    message += [UInt8(record.data.count >> 8), UInt8(record.data.count & 0xFF)] + record.data
  }
  return message
}

/// A reference to the name of the question.
let asked: [UInt8] = [0xC0, 12]

@Suite struct MessageTests {
  private let name = DomainName("Shop.example.com.")!

  @Test func readsNames() {
    #expect(name.description == "shop.example.com")
    #expect(name == DomainName("shop.EXAMPLE.com"))
    let long = String(repeating: "a", count: 63)
    #expect(DomainName(long) != nil)
    #expect(DomainName([long, long, long, String(repeating: "b", count: 61)].joined(separator: ".")) != nil)
    let invalid = ["", ".", "a..b", ".a", "a b", "ä.de", long + "a", [long, long, long, long].joined(separator: ".")]
    for text in invalid { #expect(DomainName(text) == nil, "\(text)") }
  }

  @Test func encodesQuestions() {
    let message = DNSQuestion(DomainName("a.bc")!, .txt).encoded(id: 0x1234)
    #expect(message == [0x12, 0x34, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 1, 97, 2, 98, 99, 0, 0, 16, 0, 1])
  }

  @Test func readsRecords() throws {
    let question = DNSQuestion(name, .a)
    let other = DomainName("x.y")!
    let message = response(
      to: question, id: 7,
      [
        (5, asked, other.encoded), (1, other.encoded, [192, 0, 2, 1]),
        (28, other.encoded, Array(repeating: 1, count: 16)), (16, other.encoded, [2, 97, 98, 0, 1, 99]),
        (99, other.encoded, [1, 2, 3]),
      ])
    let read = try #require(DNSResponse(message, to: question, id: 7))
    #expect(read.outcome == .success && !read.isTruncated)
    #expect(
      read.records == [
        DNSRecord(name, .alias(other)), DNSRecord(other, .address([192, 0, 2, 1])),
        DNSRecord(other, .address(Array(repeating: 1, count: 16))), DNSRecord(other, .text(Array("abc".utf8))),
      ])
    #expect(DNSResponse(message, to: question, id: 8) == nil)
    #expect(DNSResponse(message, to: DNSQuestion(name, .txt), id: 7) == nil)
    #expect(DNSResponse(message, to: DNSQuestion(other, .a), id: 7) == nil)
    #expect(DNSResponse(question.encoded(id: 7), to: question, id: 7) == nil)
  }

  @Test func readsOutcomes() {
    let question = DNSQuestion(name, .a)
    func outcome(_ flags: UInt16) -> DNSResponse? {
      DNSResponse(response(to: question, id: 7, flags: flags, []), to: question, id: 7)
    }
    #expect(outcome(0x8183)?.outcome == .noSuchName)
    #expect(outcome(0x8185)?.outcome == .failure(5))
    #expect(outcome(0x8380)?.isTruncated == true)
  }

  @Test func keepsSpecialBytesOfNames() {
    let question = DNSQuestion(name, .txt)
    for labels: [[UInt8]] in [[], [Array("a.1\\23$_".utf8), [0, 49, 32, 255]]] {
      let target = DomainName(labels: labels)!
      let message = response(to: question, id: 7, [(5, asked, target.encoded), (16, target.encoded, [0])])
      let expected = [DNSRecord(name, .alias(target)), DNSRecord(target, .text([]))]
      #expect(DNSResponse(message, to: question, id: 7)?.records == expected)
    }
  }

  @Test func truncatedResponsesCanEndWithinARecord() {
    let question = DNSQuestion(name, .a)
    let message = response(to: question, id: 7, flags: 0x8380, [(1, asked, [1, 2, 3, 4])])
    #expect(DNSResponse(message.dropLast(2), to: question, id: 7)?.isTruncated == true)
  }

  @Test func refusesCirclesOfReferences() {
    let question = DNSQuestion(name, .a)
    let start = UInt8(question.encoded(id: 7).count)
    for name: [UInt8] in [[0xC0, start], [1, 97, 0xC0, start], [0xC0, start + 2], [0xFF, 0xFF], [0x80, 1]] {
      #expect(DNSResponse(response(to: question, id: 7, [(1, name, [1, 2, 3, 4])]), to: question, id: 7) == nil)
    }
  }

  /// Changes and cuts valid responses. The reader refuses them or not, and never ends the process.
  @Test func survivesDamagedResponses() {
    let question = DNSQuestion(name, .txt)
    let whole = response(
      to: question, id: 7,
      [(5, asked, DomainName("x.y")!.encoded), (16, asked, [3, 97, 98, 99]), (1, asked, [1, 2, 3, 4])])
    let random = RandomSource.seeded(3)
    var refused = 0
    for _ in 0..<20_000 {
      let bytes = random.bytes(6)
      var message = whole
      // Not in the question, which would refuse most of them.
      for at in stride(from: 0, to: 4, by: 2) {
        message[question.encoded(id: 7).count + Int(bytes[at]) % 40] = bytes[at + 1]
      }
      if bytes[4] < 60 { message.removeLast(Int(bytes[5]) % message.count) }
      if DNSResponse(message, to: question, id: 7) == nil { refused += 1 }
    }
    #expect(refused > 1000 && refused < 20_000)
  }

  @Test func readsSystemNameServers() {
    let text =
      "# comment\nsearch a.b\nnameserver 192.0.2.53\r\n\tnameserver\t2001:db8::1 \nnameserver x\noptions ndots:5\n"
    #expect(SystemNameServers.read(text).map(\.description) == ["192.0.2.53:53", "[2001:db8::1]:53"])
  }
}
