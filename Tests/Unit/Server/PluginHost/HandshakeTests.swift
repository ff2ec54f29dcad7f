import Primitives
import Testing

@testable import PluginHost

struct HandshakeTests {
  @Test(arguments: ["1|5|unix|/tmp/p/s|grpc|AQID", "1|5|unix|/tmp/p/s|grpc|AQID|true\r"])
  func aPluginNamesItsSocketAndCertificate(line: String) throws {
    let handshake = try Handshake(line, folder: "/tmp/p")
    #expect(handshake.socket == "/tmp/p/s")
    #expect(handshake.certificate == [1, 2, 3])
  }

  @Test(arguments: [
    "", "usage: tool", "2|5|unix|/tmp/p/s|grpc|AQID", "1|4|unix|/tmp/p/s|grpc|AQID", "1|5|unix|/tmp/p/s|netrpc|AQID",
    "1|5|unix|/tmp/p/s|grpc", "1|5|unix|/tmp/p/s|grpc|", "1|5|unix|/tmp/p/s|grpc|!", "1|5|tcp|127.0.0.1:1|grpc|AQID",
    "1|5|unix|/tmp/p/|grpc|AQID", "1|5|unix|/tmp/ps|grpc|AQID", "1|5|unix|/tmp/p/../s|grpc|AQID",
  ])
  func anythingElseIsRefused(line: String) {
    #expect(throws: PluginFailure.self) { try Handshake(line, folder: "/tmp/p") }
  }
}
