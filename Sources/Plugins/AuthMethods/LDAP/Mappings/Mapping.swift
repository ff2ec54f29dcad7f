internal import JSONText
internal import Primitives
internal import StorageAPI

/// What a mount adds to a user or a group of the directory.
struct Mapping {
  static let damaged = StoreError.damaged("a user or group cannot be read: write it again or restore a snapshot")

  var policies: [String] = []
  /// Further groups. Only for users.
  var groups: [String] = []

  init() {}

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited),
      let policies = record["policies"]?.arrayValue, let groups = record["groups"]?.arrayValue
    else { throw Self.damaged }
    self.policies = policies.compactMap(\.stringValue)
    self.groups = groups.compactMap(\.stringValue)
  }

  var encoded: [UInt8] {
    JSONText(["policies": .strings(policies), "groups": .strings(groups)] as JSONObject).bytes
  }
}
