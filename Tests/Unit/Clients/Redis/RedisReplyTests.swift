import Primitives
import Testing

@testable import Redis

@Suite struct RedisReplyTests {
  private func parsed(_ text: String) throws -> RedisReply? { try RedisReply.parse(Array(text.utf8)) }

  @Test func replies() throws {
    #expect(try parsed("+OK\r\n") == .text("OK"))
    #expect(try parsed("-ERR no\r\n") == .error("ERR no"))
    #expect(try parsed(":12\r\n") == .integer(12))
    #expect(try parsed("$4\r\na\r\nb\r\n") == .text("a\r\nb"))
    #expect(try parsed("$-1\r\n") == .missing && parsed("*-1\r\n") == .list(nil))
    #expect(try parsed("*2\r\n+a\r\n*1\r\n:1\r\n") == .list([.text("a"), .list([.integer(1)])]))
  }

  @Test func incompleteRepliesNeedMoreBytes() throws {
    let whole = Array("*2\r\n$3\r\nabc\r\n*1\r\n+x\r\n".utf8)
    for count in 0..<whole.count { #expect(try RedisReply.parse(Array(whole[..<count])) == nil) }
    #expect(try RedisReply.parse(whole) != nil)
  }

  @Test(arguments: [
    "HTTP/1.1 400\r\n", "$9999999999\r\n", ":x\r\n", "*99999999999999999999\r\n",
    String(repeating: "*1\r\n", count: 20),
  ])
  func otherTextIsRefused(_ text: String) { #expect(throws: RedisError.self) { try parsed(text) } }

  @Test func randomBytesDoNotCrash() {
    let random = RandomSource.seeded(11)
    let alphabet = Array("*$+-:0123\r\n\r\n".utf8)
    for _ in 0..<5000 {
      let bytes = (0..<random.below(40)).map { _ in alphabet[Int(random.below(UInt64(alphabet.count)))] }
      _ = try? RedisReply.parse(bytes)
    }
  }
}
