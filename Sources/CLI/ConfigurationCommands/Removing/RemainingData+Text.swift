internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

extension RemainingData {
  fileprivate var commandLines: [String] {
    commands.map { PlainText.oneLine((["coffer"] + $0.map(PlainText.shellWord)).joined(separator: " ")) }
  }

  var json: JSONValue { ["application": .string(app), "data": .string(title), "commands": .strings(commandLines)] }
}

extension [RemainingData] {
  var lines: [String] {
    map(\.app).withoutDuplicates().flatMap { app in
      ["", PlainText.oneLine("Data of the application \"\(app)\" remains. To delete it:")]
        + filter { $0.app == app }.flatMap { data in
          ["  # " + PlainText.oneLine(data.title)] + data.commandLines.map { "  " + $0 }
        }
    }
  }
}
