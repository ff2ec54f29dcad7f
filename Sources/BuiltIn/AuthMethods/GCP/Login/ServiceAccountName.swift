internal import Primitives

/// The email address of a service account, which names its project.
struct ServiceAccountName: Sendable, Equatable {
  private static let domain = ".iam.gserviceaccount.com"

  let email: String
  /// Nil for accounts that Google Cloud creates with the number of a project.
  let project: String?

  /// Nil if the text is not the address of a service account.
  init?(_ email: String) {
    let parts = email.utf8.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false)
    guard email.utf8.count <= 256, parts.count == 2, parts.allSatisfy({ !$0.isEmpty && $0.allSatisfy(Self.isAllowed) })
    else { return nil }
    let name = String(decoding: parts[0], as: UTF8.self)
    let host = String(decoding: parts[1], as: UTF8.self)
    guard host.hasSuffix(".gserviceaccount.com") else { return nil }
    self.email = email
    if host == "appspot.gserviceaccount.com" {
      project = name
    } else if host.hasSuffix(Self.domain) {
      // `NAME.DOMAIN` stands for the project `DOMAIN:NAME` of an organization.
      let labels = host.dropLast(Self.domain.count).split(separator: ".", maxSplits: 1).map(String.init)
      project = labels.count == 2 ? "\(labels[1]):\(labels[0])" : labels.first
    } else {
      project = nil
    }
  }

  private static func isAllowed(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"),
      UInt8(ascii: "."):
      true
    default: false
    }
  }
}
