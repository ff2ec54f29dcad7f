import Primitives
import Testing

@Suite struct AllowedNetworksTests {
  private func networks(_ blocks: String...) -> AllowedNetworks {
    AllowedNetworks(blocks.compactMap { AddressBlock($0) })
  }

  @Test func theDefaultProtectsTheMachineAndMetadataServices() {
    let refused: [String] = [
      "127.0.0.1", "127.9.9.9", "0.0.0.0", "0.1.2.3", "::", "::1", "169.254.169.254", "169.254.170.2", "fe80::1",
      "fe80::1%eth0", "100.100.100.200", "168.63.129.16", "192.0.0.192", "fd00:ec2::254", "fd00:ec2::23",
      "fd20:ce::254", "224.0.0.1", "::ffff:127.0.0.1", "::ffff:0.0.0.0", "::ffff:a9fe:a9fe", "::127.0.0.1",
      "64:ff9b::a9fe:a9fe", "2002:7f00:1::1",
      // No addresses.
      "", "localhost", "/run/socket", "0177.0.0.1", "2130706433", "[2001:db8::1]",
    ]
    #expect(refused.filter(AllowedNetworks.default.contains).isEmpty)
    let allowed: [String] = ["10.0.0.1", "192.0.2.1", "fd12::1", "2001:db8::1", "::ffff:10.0.0.1", "64:ff9b::a00:1"]
    #expect(allowed.filter(AllowedNetworks.default.contains) == allowed)
  }

  @Test func aListAllowsNothingElse() {
    #expect(networks("10.1.0.0/16").contains("10.1.2.3"))
    #expect(!networks("10.1.0.0/16").contains("10.2.0.1"))
    #expect(!networks("::/0").contains("::ffff:10.2.0.1"))
    #expect(!networks().contains("10.1.2.3"))
  }

  @Test func aProtectedRangeNeedsItsOwnBlock() {
    let withLoopback = networks("0.0.0.0/0", "127.0.0.0/8")
    #expect(withLoopback.contains("127.0.0.1"))
    #expect(!withLoopback.contains("169.254.169.254"))
    #expect(!withLoopback.contains("0.0.0.0"))
  }
}
