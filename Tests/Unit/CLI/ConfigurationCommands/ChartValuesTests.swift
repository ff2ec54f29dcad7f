import CheckoutFixture
import Files
import Primitives
import Testing

@testable import ConfigurationCommands

@Suite struct ChartValuesTests {
  @Test func hasThePresetOfTheChart() throws {
    let file = try File.read(Checkout.path("Deploy/Helm/coffer/preset/secret.hcl"), upTo: 4096)
    #expect(String(decoding: file, as: UTF8.self) == ChartValues.presetSecrets + "\n")
  }
}
