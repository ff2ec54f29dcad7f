internal import HCL
internal import JSONText
internal import Primitives

extension PolicySet {
  /// A rule on one line that allows the request when it is added to the policies. Nil if another rule denies or
  /// controls the path.
  ///
  /// It is made of the request alone. The smallest rule of an explanation contains permissions of other rules, which
  /// not everybody may know.
  package func plainRule(for request: AccessRequest) -> String? {
    guard decidingRule(request)?.permissions.control.isEmpty != false else { return nil }
    let capabilities = [request.operation.rawValue] + (request.needsSudo ? ["sudo"] : [])
    let path = String(decoding: acl.base, as: UTF8.self) + request.path
    let text =
      "path \(HCLText.quoted(path)) { capabilities = \(HCLText.list(capabilities.map { .string($0) })) }"
    guard let policy = try? Policy(name: "\0added", text: text),
      adding(policy).allows(request)
    else { return nil }
    return text
  }
}
