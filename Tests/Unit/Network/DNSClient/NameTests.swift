import DNSClient
import Primitives
import Testing

@Suite struct NameTests {
  @Test func readsNames() {
    let name = DomainName("Shop.example.com.")
    #expect(name?.description == "shop.example.com")
    #expect(name == DomainName("shop.EXAMPLE.com"))
    let long = String(repeating: "a", count: 63)
    #expect(DomainName(long) != nil)
    #expect(DomainName([long, long, long, String(repeating: "b", count: 61)].joined(separator: ".")) != nil)
    let invalid = ["", ".", "a..b", ".a", "a b", "ä.de", long + "a", [long, long, long, long].joined(separator: ".")]
    for text in invalid { #expect(DomainName(text) == nil, "\(text)") }
  }

  @Test func convertsAddresses() {
    #expect(SocketAddress(host: "192.0.2.1", port: 53)?.description == "192.0.2.1:53")
    #expect(SocketAddress(host: "2001:db8::1", port: 53)?.description == "[2001:db8::1]:53")
    #expect(SocketAddress(host: "example.com", port: 53) == nil)
    #expect(SocketAddress(address: [1, 2, 3], port: 53) == nil)
  }

  @Test func readsSystemNameServers() {
    let text =
      "# comment\nsearch a.b\nnameserver 192.0.2.53\r\n\tnameserver\t2001:db8::1 \nnameserver x\noptions ndots:5\n"
    #expect(SystemNameServers.read(text).map(\.description) == ["192.0.2.53:53", "[2001:db8::1]:53"])
  }
}
