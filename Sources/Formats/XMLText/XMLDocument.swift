internal import Primitives

/// Reads the simple XML of cloud storage and AWS: elements that contain either text or other elements. Attributes are
/// skipped, and so are elements without content, such as `<a/>`.
package struct XMLDocument {
  private let roots: [XMLElement]
  /// The text begins like XML, but is not well-formed, has a DOCTYPE or is too deep. It has no elements then.
  package private(set) var isMalformed: Bool = false

  /// A text that is not XML has no elements.
  package init(_ bytes: [UInt8]) {
    // XML allows nothing before its declaration, but S3 sends blanks to keep a connection open.
    let text = bytes.withoutByteOrderMark.drop { $0.isASCIIWhitespace }
    let parsed = text.first == UInt8(ascii: "<") ? XMLParser.parse(text) : []
    roots = parsed ?? []
    isMalformed = parsed == nil
  }

  private init(contentOf element: XMLElement) { roots = element.children }

  /// The texts of all elements with this name that contain no others, in their order. `parent` limits them to those in
  /// elements of that name, at any depth.
  package func texts(_ name: String, in parent: String? = nil) -> [String] {
    roots.flatMap { element -> [String] in
      if parent == nil, element.name == name, let text = element.text { return [text] }
      return XMLDocument(contentOf: element).texts(name, in: element.name == parent ? nil : parent)
    }
  }

  package func text(_ name: String) -> String? { texts(name).first }

  /// The content of each element with this path, which begins with the outermost element.
  package func elements(_ path: String...) -> [XMLDocument] { find(path).map(XMLDocument.init(contentOf:)) }

  /// The text of the first element with this path.
  package func text(at path: String...) -> String? { find(path).compactMap(\.text).first }

  private func find(_ path: [String]) -> [XMLElement] {
    path.reduce([XMLElement(children: roots)]) { parents, name in
      parents.flatMap(\.children).filter { $0.name == name }
    }
  }
}
