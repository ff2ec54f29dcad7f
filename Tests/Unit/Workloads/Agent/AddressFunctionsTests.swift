import GoTemplate
import Primitives
import Testing

@testable import Agent

@Suite struct AddressFunctionsTests {
  private let machine = [
    InterfaceAddress(name: "lo", bytes: [127, 0, 0, 1], maskBits: 8, flags: ["up", "loopback"]),
    InterfaceAddress(name: "docker0", bytes: [172, 17, 0, 1], maskBits: 16, flags: ["up"]),
    InterfaceAddress(
      name: "eth0", bytes: [0xFE, 0x80] + Array(repeating: 0, count: 13) + [1], maskBits: 64, flags: ["up"],
      isDefault: true),
    InterfaceAddress(name: "eth0", bytes: [10, 1, 2, 3], maskBits: 20, flags: ["up"], isDefault: true),
    InterfaceAddress(name: "eth1", bytes: [11, 0, 0, 9], maskBits: 24, flags: ["up"]),
  ]

  @Test(arguments: [
    (#"GetInterfaceIP "lo""#, "127.0.0.1"), (#"GetInterfaceIP "eth0""#, "10.1.2.3"), (#"GetInterfaceIP "no""#, ""),
    (#"GetInterfaceIPs "eth0""#, "10.1.2.3 fe80::1"), ("GetPrivateIP", "10.1.2.3"), ("GetPublicIP", "11.0.0.9"),
    ("GetPrivateIPs", "172.17.0.1 10.1.2.3"),
    (#"GetDefaultInterfaces | exclude "type" "IPv6" | attr "network""#, "10.1.0.0"),
    (#"GetPrivateInterfaces | include "network" "172.16.0.0/12" | attr "netmask""#, "255.255.0.0"),
    (#"GetAllInterfaces | exclude "rfc" "1918|6890" | join "string" ",""#, "11.0.0.9/24"),
    (#"GetAllInterfaces | include "flags" "forwardable" | sort "-size" | limit 2 | join "name" ",""#, "eth1,eth0"),
    (#". | unique "name" | offset -3 | join "name" ",""#, "docker0,eth0,eth1"),
  ])
  func results(action: String, wanted: String) throws {
    #expect(try AddressFunctions.evaluate(action, machine).text == wanted)
  }

  @Test(arguments: [
    #". | include "colour" "red""#, #". | attr "colour""#, ". | offset 9", #""a" | attr "name""#, "env",
  ])
  func mistakesAreErrors(action: String) {
    #expect(throws: TemplateError.self) { try AddressFunctions.evaluate(action, machine) }
  }

  @Test func templatesSeeTheMachine() {
    let text = TemplateText(source: .contents(#"{{ sockaddr "GetInterfaceIP \"^lo$\"" }}"#))
    let outcome = TemplateRenderer(text: text, destination: "", variables: [:]).render([:]).outcome
    let output: [UInt8]? = if case .complete(let bytes) = outcome { bytes } else { nil }
    #expect(output == Array("127.0.0.1".utf8))
  }
}
