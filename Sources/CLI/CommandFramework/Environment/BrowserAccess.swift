package import Primitives

/// The user's browser, and requests that it makes to this machine.
package struct BrowserAccess {
  /// Opens a URL. False if there is no browser.
  package var open: (_ url: String) -> Bool
  /// Passes the browser's requests to `response` until it returns a page that expects no more of them.
  ///
  /// - Parameter port: 0 for any free one.
  /// - Parameter timeout: for all requests together.
  /// - Parameter ready: called with the port once the browser can connect. Returns false to stop.
  /// - Returns: a failure if the port cannot be opened, or after the timeout.
  package var listen: Listen

  package typealias Listen = (
    _ host: String, _ port: UInt16, _ timeout: TimeSpan, _ ready: (_ port: UInt16) -> Bool,
    _ response: (BrowserRequest) -> BrowserPage
  ) -> Result<Void, FileError>

  package init(open: @escaping (_ url: String) -> Bool, listen: @escaping Listen) {
    self.open = open
    self.listen = listen
  }

  /// For programs without a browser.
  package static var none: BrowserAccess {
    BrowserAccess(open: { _ in false }, listen: { _, _, _, _, _ in .failure(FileError("cannot listen here")) })
  }
}

package struct BrowserRequest: Sendable, Equatable {
  package var path: String
  /// The fields of the query or of the form.
  package var fields: StringMap<String>
  /// Whether a process of this user, or of root, has sent the request.
  package var isFromThisUser = false

  package init(path: String, fields: StringMap<String>) {
    self.path = path
    self.fields = fields
  }

  /// A request target such as `/a?b=c`, with the form of a POST.
  package init(target: String, form: String = "") {
    let end = target.firstIndex(of: "?") ?? target.endIndex
    var fields: StringMap<String> = [:]
    for pair in (target[end...].dropFirst() + "&" + form).split(separator: "&") {
      let parts = pair.utf8.split(separator: UInt8(ascii: "="), maxSplits: 1, omittingEmptySubsequences: false)
      guard let rawName = parts.first, let name = PercentEncoding.decode(rawName, plusIsSpace: true),
        let value = PercentEncoding.decode(parts.count > 1 ? parts[1] : "".utf8[...], plusIsSpace: true)
      else { continue }
      fields[name] = value
    }
    self.init(path: String(target[..<end]), fields: fields)
  }
}

package struct BrowserPage: Sendable, Equatable {
  package var status: Int
  /// Shown as plain text.
  package var text: String
  /// Whether more requests are expected.
  package var continues: Bool
  /// Further lines of the response's header, such as `Location: …`.
  package var headers: [String] = []

  package init(status: Int, _ text: String, continues: Bool = false) {
    self.status = status
    self.text = text
    self.continues = continues
  }
}
