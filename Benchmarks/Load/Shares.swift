/// Works in turns with the references, and what came of it.
extension Bench {
  func measure(_ all: [Work], _ server: ServedProcess) throws {
    let works = all.filter { only.isEmpty || $0.name.contains(only) }
    if works.isEmpty { return }
    let nginx = try Nginx(folder: folder, answering: Self.readBytes).server
    defer { nginx.stop() }
    let plain = request("GET", "/v1/kv/data/k1", token: "hvs." + String(repeating: "x", count: 24))
    let signs = works.contains { $0.reference == .rsaSignatures }
    var references: [Measurement] = []
    var signatures: [Double] = []
    var results = [[Measurement]](repeating: [], count: works.count)
    var shares = [[Double]](repeating: [], count: works.count)
    for _ in 0..<rounds {
      let reference = try load(connections).run(against: nginx, [plain])
      references.append(reference)
      if signs { signatures.append(try signaturesByOpenSSL(seconds: seconds, folder: folder)) }
      for (place, work) in works.enumerated() {
        let result = try measure(work, server)
        results[place].append(result)
        let whole = work.reference == .nginx ? reference.throughput : signatures.last ?? 0
        shares[place].append(result.throughput / whole)
      }
    }
    print(Self.line(Self.columns + ["user us", "worst p99", "share"]))
    print(Self.line(["nginx"] + cells(references) + details(references) + ["100.0 %"]))
    for (place, work) in works.enumerated() {
      let share = text(median(shares[place]) * 100, 1) + " %"
      print(Self.line([work.name] + cells(results[place]) + details(results[place]) + [share]))
    }
    compareLogins(works, results)
    compareCertificates(works, results)
    if signs { print("openssl speed, RSA 2048: \(text(median(signatures), 0)) signatures/s, the whole of that share") }
  }

  func measure(_ work: Work, _ server: ServedProcess) throws -> Measurement {
    // The audit log of a benchmark grows by a gigabyte in seconds, and then the disk is what is measured.
    truncateAudit()
    do {
      let result = try load(work.connections ?? connections).run(against: server, work.requests)
      // wrk ends without the last responses. The server still works for them, and with slow ones that would count as
      // time of the next measurement.
      if result.percentile(0.5) > 0.05 { server.awaitIdle(atMost: 30) }
      return result
    } catch {
      throw Problem("\(work.name): \(error)")
    }
  }

  private func load(_ connections: Int) -> Wrk { Wrk(connections: connections, seconds: seconds, folder: folder) }

  static let columns = ["", "requests/s", "p50 ms", "p99 ms", "CPU us", "anon. MB"]

  /// The medians for one line of a table with these columns.
  func cells(_ measured: [Measurement]) -> [String] {
    func middle(_ value: (Measurement) -> Double) -> Double { median(measured.map(value)) }
    return [
      text(middle(\.throughput), 0), text(middle { $0.percentile(0.5) } * 1000, 2),
      text(middle { $0.percentile(0.99) } * 1000, 2), text(middle(\.cost), 1), text(middle(\.megabytes), 1),
    ]
  }

  /// The time outside the kernel, and the 99th percentile of the worst round, because a median hides rare stalls.
  private func details(_ measured: [Measurement]) -> [String] {
    [text(median(measured.map(\.userCost)), 1), text((measured.map { $0.percentile(0.99) }.max() ?? 0) * 1000, 2)]
  }

  /// A line of a table: the name, and numbers to the right.
  static func line(_ cells: [String]) -> String {
    var line = cells[0] + String(repeating: " ", count: max(0, 22 - cells[0].utf8.count))
    for cell in cells.dropFirst() { line += String(repeating: " ", count: max(1, 11 - cell.utf8.count)) + cell }
    return line
  }

  func median(_ values: [Double]) -> Double {
    let sorted = values.sorted()
    return sorted.isEmpty ? 0 : sorted[sorted.count / 2]
  }
}
