import SocketStream
import Testing

@Suite struct SystemAddressTests {
  @Test func findsNumericHosts() throws {
    for host in ["127.0.0.1", "::1"] { #expect(NameLookup.numericHosts(of: host) == [host]) }
    #expect(try NameLookup.addresses(of: nil, port: "0").compactMap(\.host).sorted() == ["0.0.0.0", "::"])
  }

  @Test func limitsPaths() {
    #expect(SystemAddress(unixPath: String(repeating: "a", count: 107)) != nil)
    #expect(SystemAddress(unixPath: String(repeating: "a", count: 108)) == nil)
  }
}
