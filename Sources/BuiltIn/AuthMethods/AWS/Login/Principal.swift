internal import Primitives

/// A user or role of IAM, as STS names the caller of a request.
struct AWSPrincipal: Sendable, Equatable {
  enum Kind: String, Sendable { case user, role }

  let kind: Kind
  let partition: String
  let account: String
  /// Without a path.
  let name: String
  /// As STS returned it. For an assumed role, it contains the name of the session.
  let callerARN: String
  /// As STS returned it: the ID of the user, or the ID of the role and the name of the session.
  let userID: String

  /// Nil for all other callers, such as the root user or a federated user.
  init?(arn: String, userID: String) {
    // `arn:aws:sts::ACCOUNT:assumed-role/ROLE/SESSION` or `arn:aws:iam::ACCOUNT:user/PATH/NAME`.
    let parts = arn.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    guard parts.count == 6, parts[0] == "arn", parts[1].hasPrefix("aws"), parts[4].utf8.count == 12, !userID.isEmpty
    else { return nil }
    let resource = parts[5].utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    guard !resource.contains("") else { return nil }
    switch (parts[2], resource[0]) {
    case ("sts", "assumed-role") where resource.count == 3:
      kind = .role
      name = resource[1]
    case ("iam", "user") where resource.count >= 2:
      kind = .user
      name = resource[resource.count - 1]
    default: return nil
    }
    partition = parts[1]
    account = parts[4]
    callerARN = arn
    self.userID = userID
  }

  /// The name of the session of a role. For the role of a machine, EC2 sets it to the machine's ID.
  var session: String? {
    kind == .role ? callerARN.split(separator: "/").last.map(String.init) : nil
  }

  /// The ARN without a path and without a session.
  var canonicalARN: String { "arn:\(partition):iam::\(account):\(kind.rawValue)/\(name)" }
  /// Remains the same as long as the user or role exists. A new one with the same name has another ID.
  var uniqueID: String {
    userID.utf8.split(separator: UInt8(ascii: ":")).first.map { String(decoding: $0, as: UTF8.self) } ?? ""
  }
}
