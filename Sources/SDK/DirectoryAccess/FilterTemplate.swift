package import LDAPClient
internal import NameTemplates
package import Primitives

/// The filter of a search, with placeholders such as `{{.Username}}`. Values are escaped, so they can neither extend
/// the filter nor contain wildcards.
package enum FilterTemplate {
  /// Nil if the template is valid.
  static func syntaxError(_ template: String) -> String? {
    do throws(NameTemplateError) {
      _ = try NameTemplate(template)
      return nil
    } catch { return error.reason }
  }

  package static func render(
    _ template: String, _ values: StringMap<String>, now: Timestamp, random: RandomSource
  ) throws(LDAPError) -> String {
    do throws(NameTemplateError) {
      // A filter from a file ends with a line break.
      let template = try NameTemplate(template.trimmingWhitespace())
      return try template.render(values.mapValues { SearchFilter.escape($0) }, now: now, random: random)
    } catch { throw LDAPError(.usage, "the filter cannot be rendered: \(error.reason)") }
  }
}
