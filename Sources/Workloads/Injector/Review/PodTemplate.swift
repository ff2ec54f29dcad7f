internal import GoTemplate
internal import JSONText
package import Primitives

/// What a template of a pod's agent will request, as far as that is known before it is rendered.
package struct PodTemplate: Sendable, Equatable {
  /// The end of the names of its annotations.
  package let name: String
  package private(set) var calls: [TemplateCall] = []
  /// The functions that it calls, without Go's own.
  package private(set) var functions: StringSet = []
  /// Why the agent will refuse it.
  package private(set) var problem: String?
  /// Why it can make more requests than `calls`.
  package private(set) var gap: String?

  /// - Parameter section: `template` in the agent's configuration.
  init(_ name: String, _ section: JSONValue) {
    self.name = name
    guard let text = section["contents"]?.stringValue else {
      gap = "is a file of the container"
      return
    }
    var options = TemplateSet.Options()
    options.leftDelimiter = section["left_delimiter"]?.stringValue ?? options.leftDelimiter
    options.rightDelimiter = section["right_delimiter"]?.stringValue ?? options.rightDelimiter
    do throws(TemplateError) {
      for call in try PlannedCall.all(in: text, name: name, options: options) { add(call) }
    } catch { problem = error.description }
  }

  private mutating func add(_ call: PlannedCall) {
    functions.insert(call.function)
    guard ["secret", "secrets", "pkiCert"].contains(call.function), let first = call.arguments.first else { return }
    guard let path = first else {
      gap = "has a path that is known only when it is rendered"
      return
    }
    let parameters = call.arguments.dropFirst()
    // The text can be secret, so the message leaves it out.
    if parameters.contains(where: { $0.map { !$0.trimmingWhitespace().isEmpty && !$0.utf8.contains(0x3D) } ?? false }) {
      problem = "an argument of \(call.function) is not KEY=VALUE"
    }
    let isWrite = call.function == "pkiCert" || !parameters.isEmpty
    if let found = TemplateCall(call.function == "secrets" ? .list : isWrite ? .update : .read, path) {
      calls.append(found)
    } else if call.function != "secrets" {
      problem = "the path of \(call.function) is empty"
    }
  }
}

/// A request of a template, such as `secret "kv/app"`.
package struct TemplateCall: Sendable, Equatable {
  package enum Operation: Sendable { case read, list, update }

  package let operation: Operation
  /// Without a query, and without slashes around it.
  package let path: String
  /// Of `?version=2`; 0 for the latest.
  package let version: Int64

  /// Nil without a path.
  init?(_ operation: Operation, _ text: String) {
    let parts = text.trimmingWhitespace().utf8.split(
      separator: UInt8(ascii: "?"), maxSplits: 1, omittingEmptySubsequences: false)
    let segments = parts.first?.split(separator: UInt8(ascii: "/")) ?? []
    if segments.isEmpty { return nil }
    self.operation = operation
    path = segments.map { String(decoding: $0, as: UTF8.self) }.joined(separator: "/")
    let parameter = parts.dropFirst().first?.split(separator: UInt8(ascii: "&")).first {
      $0.starts(with: "version=".utf8)
    }
    version = parameter.flatMap { Int64(String(decoding: $0.dropFirst("version=".utf8.count), as: UTF8.self)) } ?? 0
  }
}
