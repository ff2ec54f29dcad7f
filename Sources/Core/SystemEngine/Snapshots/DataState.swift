internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let since: Field<String> = .string("since", "States from earlier responses, separated by commas.")
}

extension SystemEngine {
  static let dataStateRoutes: [Route<SystemEngine>] = [
    Route(
      "data-state", traits: [.noPolicy, .everyNamespace, .followsCaller, .preflight, .unaudited, .nonBlocking],
      fields: [Fields.since.description], summary: "The state of the data, and which earlier states it includes",
      help:
        "Every token may ask. A state is not included if it is of another cluster, or newer than a restored backup. "
        + "restore_id differs after each restore. withholds_work is true while the server must not change other systems.",
      [.read: { try dataState($1) }])
  ]

  private static func dataState(_ call: Call) throws -> Reply {
    let history = try call.active.state.history
    let asked = (try call[Fields.since] ?? "").split(separator: ",").map(String.init)
    guard asked.count <= 32 else { throw EngineError.invalid("since has more than 32 states") }
    var data: JSONObject = [
      "state": .string(try history.state() ?? ""), "included": .strings(try asked.filter(history.includes)),
    ]
    data["restore_id"] = try call.active.state.lastRestore.get().map { .string($0.id) }
    if try call.active.state.role.delaysTimedWork { data["withholds_work"] = true }
    return .data(data)
  }
}
