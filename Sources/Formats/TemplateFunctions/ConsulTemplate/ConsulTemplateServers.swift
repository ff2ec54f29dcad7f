internal import GoTemplate
internal import Primitives

extension ConsulTemplate {
  /// Functions that ask Consul or Nomad. Templates can contain them, for example in a part that is never used. Without
  /// an argument they ask nobody and return nothing.
  static func defineServers(_ table: inout FunctionTable) {
    let lists = [
      "caRoots", "connect", "datacenters", "exportedServices", "importedServices", "ls", "nodes", "nomadService",
      "nomadServices", "nomadVarList", "nomadVarListSafe", "partitions", "peerings", "safeLs", "safeTree", "service",
      "services", "tree",
    ]
    func define(_ name: String, _ empty: @escaping @Sendable (FunctionCall) -> TemplateValue) {
      table.define(name, rest: .any) { call throws(TemplateError) in
        guard call.arguments.first.map({ !$0.isTrue }) ?? false else {
          throw TemplateError("Consul and Nomad are not supported")
        }
        return empty(call)
      }
    }
    for name in lists { define(name) { _ in .list([]) } }
    for name in ["node", "caLeaf", "nomadVar", "sockaddr"] { define(name) { _ in .null } }
    define("key") { _ in .string("") }
    define("keyExists") { _ in .bool(false) }
    define("keyExistsGet") { _ in .null }
    define("nomadVarExists") { _ in .bool(false) }
    define("keyOrDefault") { $0[1] }
    // These take what the functions above return, which is an empty list at most.
    for name in ["byKey", "byMeta", "byPort", "byTag", "explode"] {
      table.define(name, name == "byMeta" ? [.string, .list] : [.list]) { call throws(TemplateError) in
        guard call.list(call.arguments.count - 1).isEmpty else {
          throw TemplateError("Consul and Nomad are not supported")
        }
        return .map([:])
      }
    }
  }
}
