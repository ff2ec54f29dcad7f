package import Primitives

/// Why policies deny a request. If there are several reasons, this is the first.
package enum DenialReason: Sendable, Equatable {
  /// No rule matches the path.
  case noRule
  /// The rule that decides contains `deny`.
  case denied
  case missingCapability(AccessOperation)
  /// The rule requires response wrapping, and the request has none.
  case notWrapped(minimum: TimeSpan?, maximum: TimeSpan?)
  case wrappedTooShortly(minimum: TimeSpan)
  case wrappedTooLong(maximum: TimeSpan)
  /// The request lacks a parameter that the rule requires.
  case missingParameter(String)
  /// The rule denies the parameter with any value.
  case deniedParameter(String)
  case deniedValue(String)
  /// The rule has a list of allowed parameters that does not contain this one.
  case unlistedParameter(String)
  case unlistedValue(String)
  /// Comparing them with those of the rule would take too long.
  case tooManyValues(String)
  /// The rules allow the request once other people have approved it.
  case needsApproval
  /// The route is protected, and the rule grants the operation but not `sudo`.
  case missingSudo

  /// The kind in the API.
  package var kind: String {
    switch self {
    case .noRule, .denied, .missingCapability: "capability"
    case .notWrapped, .wrappedTooShortly, .wrappedTooLong: "wrapping"
    case .missingParameter: "required_parameter"
    case .deniedParameter, .deniedValue, .tooManyValues: "denied_parameter"
    case .unlistedParameter, .unlistedValue: "allowed_parameter"
    case .needsApproval: "approval"
    case .missingSudo: "sudo"
    }
  }

  /// The parameter that caused the denial.
  package var parameter: String? {
    switch self {
    case .missingParameter(let name), .deniedParameter(let name), .deniedValue(let name), .unlistedParameter(let name),
      .unlistedValue(let name), .tooManyValues(let name):
      name
    default: nil
    }
  }

  /// The message. It contains no values from the request.
  package var description: String {
    switch self {
    case .noRule: "no rule matches the path"
    case .denied: "the rule that decides says deny"
    case .missingCapability(let operation): "the rule that decides does not grant \"\(operation.rawValue)\""
    case .notWrapped(let minimum, let maximum):
      "the rule requires response wrapping with a TTL" + Self.bounds(minimum, maximum)
    case .wrappedTooShortly(let minimum): "the wrapping TTL must be at least \(minimum.goDescription)"
    case .wrappedTooLong(let maximum): "the wrapping TTL must be at most \(maximum.goDescription)"
    case .missingParameter(let name): "the required parameter \"\(name)\" is missing"
    case .deniedParameter(let name): "the parameter \"\(name)\" is denied"
    case .deniedValue(let name): "the value of the parameter \"\(name)\" is denied"
    case .unlistedParameter(let name): "the parameter \"\(name)\" is not in the list of allowed parameters"
    case .unlistedValue(let name): "the value of the parameter \"\(name)\" is not in the list of allowed values"
    case .tooManyValues(let name): "the parameter \"\(name)\" is too large to compare it with the rule's values"
    case .needsApproval: "the request needs approval"
    case .missingSudo: "the path is protected, and the rule that decides does not grant \"sudo\""
    }
  }

  private static func bounds(_ minimum: TimeSpan?, _ maximum: TimeSpan?) -> String {
    let parts = [minimum.map { "of \($0.goDescription) or more" }, maximum.map { "of \($0.goDescription) or less" }]
    return " " + parts.compactMap { $0 }.joined(separator: " and ")
  }
}
