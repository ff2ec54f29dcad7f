import EngineFixture
import JSONText
import Primitives

@testable import PKIEngine

typealias MountedPKI = MountedFixture<PKIMount>

extension MountedPKI {
  convenience init() { self.init("pki/", maxTTL: .hours(87600)) { PKIMount(context: $0) } }

  @discardableResult
  func write(_ path: String, _ fields: JSONObject = [:]) throws -> TestResponse { try call(.update, path, fields) }
  func read(_ path: String) throws -> TestResponse { try call(.read, path) }
}
