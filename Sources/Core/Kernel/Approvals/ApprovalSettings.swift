package import EngineAPI
internal import Primitives

package struct ApprovalSettings: Record {
  var maxTTL: TimeSpan = .hours(24)

  package init() {}

  package static let schema: RecordSchema<ApprovalSettings> = RecordSchema("the settings of approvals") { settings in
    settings.field(\.maxTTL, "max_ttl", "How long a request can wait for its approvals.")
      .checked("max_ttl must be more than 0 and at most a year") { $0 > .zero && $0 <= .hours(366 * 24) }
  }
}
