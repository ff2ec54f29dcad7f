internal import EngineAPI
internal import Kernel
internal import Primitives

/// Endpoints that clients and the user interface call, but whose response is always empty.
extension SystemEngine {
  static let emptyEndpointRoutes: [Route<SystemEngine>] = [
    Route(
      "activation-flags/", summary: "Permanently activated features. Always empty",
      [.read: { _, _ in .data(["activated": []]) }]),
    Route(
      "well-known/", summary: "Addresses that engines register below /.well-known/. Always empty",
      [.read: { _, _ in .data([:]) }, .list: { _, _ in .none }]),
    Route("well-known/{label:any}", summary: "One address below /.well-known/", [.read: { _, _ in .none }]),
    Route(
      "experiments", summary: "The available and enabled experiments. Always empty",
      [.read: { _, _ in .data(["available": [], "enabled": []]) }]),
  ]
}
