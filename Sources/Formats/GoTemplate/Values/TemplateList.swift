internal import Primitives

/// Go's slice. It does not change; functions return new ones.
package final class TemplateList: Sendable {
  package let values: [TemplateValue]
  /// The declared type of the elements.
  package let elements: ElementType
  /// How deeply lists and maps are nested, this one included.
  let height: Int

  package init(_ values: [TemplateValue], of elements: ElementType = .any) {
    self.values = values
    self.elements = elements
    height = 1 + values.reduce(0) { max($0, $1.height) }
  }
}
