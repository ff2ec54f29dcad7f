internal import GoTemplate
internal import Primitives

/// The template function `sockaddr`. Its argument is an action of a template, with functions for the machine's
/// addresses.
enum AddressFunctions {
  private typealias Addresses = [InterfaceAddress]

  static func define(in table: inout FunctionTable, returned: @escaping @Sendable ([UInt8]) -> Void) {
    table.define("sockaddr", rest: .string) { call throws(TemplateError) in
      try call.execution.spend(steps: 20_000)
      let action = call.arguments.indices.map { call.text($0) }.joined(separator: " ")
      let output = try evaluate(action, try InterfaceAddress.all())
      returned(output.bytes)
      return .string(output)
    }
  }

  static func evaluate(_ action: String, _ all: [InterfaceAddress]) throws(TemplateError) -> ByteString {
    var functions = FunctionTable()
    try defineSources(&functions, all)
    defineFilters(&functions)
    var templates = TemplateSet(functions: functions)
    try templates.parse("sockaddr", "{{ \(action) }}")
    return try templates.render("sockaddr", value(all))
  }

  private static func defineSources(_ table: inout FunctionTable, _ all: Addresses) throws(TemplateError) {
    let ordered = try all.sorted(inOrder: "type,size")
    let usable = try ordered.sorted(inOrder: "default").filter { $0.isForwardable && $0.flags.contains("up") }
    let lists = [
      ("All", all), ("Default", all.filter(\.isDefault)), ("Private", usable.filter(\.isPrivate)),
      ("Public", usable.filter { !$0.isPrivate }),
    ]
    for (name, list) in lists { table.define("Get\(name)Interfaces") { _ in value(list) } }
    for (name, isPrivate) in [("Private", true), ("Public", false)] {
      table.define("Get\(name)IP") { _ in .string(usable.first { $0.isPrivate == isPrivate }?.address ?? "") }
      table.define("Get\(name)IPs") { _ in words(ordered.filter { $0.isPrivate == isPrivate && $0.isForwardable }) }
    }
    table.define("GetInterfaceIP", [.string]) { call throws(TemplateError) in
      let named = try ordered.filtered(by: "name", call.text(0))
      return .string(
        (named.first(where: \.isForwardable) ?? named.first { $0.flags.contains("loopback") })?.address ?? "")
    }
    table.define("GetInterfaceIPs", [.string]) { call throws(TemplateError) in
      words(try ordered.filtered(by: "name", call.text(0)))
    }
  }

  private static func defineFilters(_ table: inout FunctionTable) {
    for name in ["include", "exclude"] {
      table.define(name, [.string, .string, .any]) { call throws(TemplateError) in
        value(try addresses(call).filtered(by: call.text(0), call.text(1), keeps: name == "include"))
      }
    }
    table.define("sort", [.string, .any]) { call throws(TemplateError) in
      value(try addresses(call).sorted(inOrder: call.text(0)))
    }
    table.define("limit", [.int, .any]) { call throws(TemplateError) in
      guard call.integer(0) >= 0 else { throw TemplateError("the limit must not be negative") }
      return value(Array(try addresses(call).prefix(Int(clamping: call.integer(0)))))
    }
    table.define("offset", [.int, .any]) { call throws(TemplateError) in
      let list = try addresses(call)
      let count = Int(clamping: call.integer(0).magnitude)
      guard count <= list.count else { throw TemplateError("the offset exceeds the number of addresses") }
      return value(Array(call.integer(0) < 0 ? list.suffix(count) : list.dropFirst(count)))
    }
    table.define("unique", [.string, .any]) { call throws(TemplateError) in
      let list = try addresses(call)
      let keys = try attributes(call)
      return value(list.indices.filter { $0 == 0 || keys[$0] != keys[$0 - 1] }.map { list[$0] })
    }
    table.define("attr", [.string, .any]) { call throws(TemplateError) in
      .string(try addresses(call).first?.attribute(call.text(0)) ?? "")
    }
    table.define("join", [.string, .string, .any]) { call throws(TemplateError) in
      .string(try attributes(call).joined(separator: call.text(1)))
    }
  }

  private static func value(_ list: Addresses) -> TemplateValue { .list(list.map { .object($0) }) }
  private static func words(_ list: Addresses) -> TemplateValue { .string(list.map(\.address).joined(separator: " ")) }

  /// The attribute that the first argument names, of each address.
  private static func attributes(_ call: FunctionCall) throws(TemplateError) -> [String] {
    try addresses(call).map { (address) throws(TemplateError) in try address.attribute(call.text(0)) }
  }

  /// The last argument: a list of addresses, or one.
  private static func addresses(_ call: FunctionCall) throws(TemplateError) -> Addresses {
    let last = call.arguments.last ?? .null
    let values = if case .list(let list) = last { list.values } else { [last] }
    return try values.map { (value) throws(TemplateError) -> InterfaceAddress in
      guard case .object(let address as InterfaceAddress) = value else { throw TemplateError("expected addresses") }
      return address
    }
  }
}
