package import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// The values that applications declare, and that their secrets lack, as the server knows them.
package struct UnenteredValues {
  package struct Value {
    package let policy: String
    package let secret: String
    package let key: String
    package let isGenerated: Bool
  }

  package static let path: String = "sys/config/missing-values"

  package let all: [Value]
  package let isComplete: Bool

  package init(_ client: APIClient) throws(APIError) {
    let data = try client.read(Self.path)?.data
    all = (data?["values"]?.arrayValue ?? []).map {
      Value(
        policy: $0["policy"].cell, secret: $0["secret"].cell, key: $0["key"].cell, isGenerated: $0["generated"] == true)
    }
    isComplete = data?["complete"] == true
  }

  static func findings(_ client: APIClient) -> [DoctorFinding] {
    let check = "applications"
    let missing: UnenteredValues
    do throws(APIError) { missing = try UnenteredValues(client) } catch {
      return [DoctorFinding(unread: path, for: check, error)]
    }
    let lost = missing.all.filter(\.isGenerated).map { value in
      DoctorFinding(
        .warning, check, PlainText.oneLine("the generated value \(value.key) is no longer in \(value.secret)"),
        advice: "coffer config plan says how to bring it back")
    }
    let keys = StringMap(grouping: missing.all.filter { !$0.isGenerated }, by: \.secret).mapValues {
      $0.map(\.key).joined(separator: ", ")
    }
    return lost
      + keys.sorted { $0.key < $1.key }.map { secret, keys in
        DoctorFinding(
          .warning, check, PlainText.oneLine("nobody has entered \(keys) in \(secret)"),
          advice: "coffer kv patch PATH KEY=VALUE, or kv put if the secret is new")
      } + (missing.isComplete ? [] : [DoctorFinding(.skipped, check, "not all declared values were checked")])
  }
}
