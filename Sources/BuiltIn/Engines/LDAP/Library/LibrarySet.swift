internal import EngineAPI
internal import Primitives

/// Accounts that clients can borrow.
struct LibrarySet: Record, Equatable {
  static let ttlField: Field<TimeSpan> = .duration("ttl", "How long an account is lent.")

  /// The usernames, in the order in which the accounts are lent.
  var usernames: [String] = []
  var ttl = TimeSpan.hours(24)
  var maxTTL = TimeSpan.hours(24)
  /// Anybody with access to the set can return its accounts.
  var anyoneReturns = false

  static let schema: RecordSchema<LibrarySet> = RecordSchema("a set of the library", durations: .seconds) { set in
    set.field(\.usernames, "service_account_names", "The usernames of the accounts.").essential()
      .adjusted { names in
        var found: StringSet = []
        return names.filter { !$0.isEmpty && found.insert($0.lowercased()).inserted }
      }
      .checked("at least one service account must be configured") { !$0.isEmpty }
      .required("\"service_account_names\" must be provided")
    set.field(\.ttl, ttlField)
    set.field(\.maxTTL, "max_ttl", "The maximum duration, including renewals.")
    set.field(
      \.anyoneReturns, "disable_check_in_enforcement", "Whether others than the borrower can return an account.")
    set.rule { set, _ in
      guard set.maxTTL > .zero, set.maxTTL < set.ttl else { return }
      throw EngineError.invalid(
        "max_ttl (\(set.maxTTL.goDescription)) may not be less than ttl (\(set.ttl.goDescription))")
    }
  }
}
