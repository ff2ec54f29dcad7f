import CheckoutFixture
import ConfigurationAsCode
import Files
import Primitives
import Testing

@testable import ConfigurationCommands

@Suite struct ChartValuesTests {
  private func chartFile(_ name: String) throws -> String {
    String(decoding: try File.read(Checkout.path("Deploy/Helm/coffer/preset/\(name).hcl"), upTo: 4096), as: UTF8.self)
  }

  @Test func hasThePresetOfTheChart() throws {
    #expect(try chartFile("secret") == PresetFiles.secret + "\n")
    #expect(try chartFile("kubernetes") == PresetFiles.kubernetes + "\n")
  }

  @Test func outlinesEachOtherObjectOfThePreset() throws {
    func headings(_ text: String) -> [String] {
      let lines: [String] = text.split(separator: "\n").map { String($0) }
      let blocks = lines.filter { $0.first?.isLetter == true && $0.contains(" {") && !$0.hasPrefix("path") }
      return blocks.map { String($0.cut(at: " {").before) }
    }
    #expect(headings(try chartFile("administrators")) == headings(PresetFiles.administrators))
    #expect(headings(try chartFile("snapshots")) == headings(PresetFiles.snapshots))
  }
}
