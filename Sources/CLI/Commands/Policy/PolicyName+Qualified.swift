internal import AccessPolicy
internal import Client
internal import Primitives

/// `a/b/:dev` is the policy `dev` of the namespace `a/b`. Names of policies can contain slashes and colons themselves.
extension PolicyName {
  init(qualified text: String) {
    if let mark = text.firstRange(of: "/:") {
      self.init(text[mark.upperBound...].lowercased(), in: NamespaceSpelling.prefix(String(text[..<mark.lowerBound])))
    } else {
      self.init(text.lowercased())
    }
  }

  var qualified: String { namespace.isEmpty ? name : "\(namespace):\(name)" }
}
