internal import Glibc

/// Another build of the program beside this one, so that a change can be judged by its figures.
extension Bench {
  func compare(with other: String) throws {
    if only == "cluster" { return try cluster(against: other) }
    var bench = inFolder("other")
    bench.binary = other
    let (otherServer, otherWorks) = try bench.served(mayLackEngines: true)
    let (server, works) = try served()
    print("\(rounds) runs of \(text(seconds, 0)) s of each build in turns, \(connections) connections; medians.")
    print("CPU: the server's microseconds for one request. Other: \(other)\n")
    print(Self.line(["", "other/s", "this/s", "change", "other CPU", "this CPU", "change", "other p99", "this p99"]))
    for work in works where only.isEmpty || work.name.contains(only) {
      guard let otherWork = otherWorks.first(where: { $0.name == work.name }) else {
        print(Self.line([work.name, "missing"]))
        continue
      }
      var others: [Measurement] = []
      var these: [Measurement] = []
      for _ in 0..<rounds {
        others.append(try bench.measure(otherWork, otherServer))
        these.append(try measure(work, server))
      }
      var cells = [work.name]
      for (value, digits) in [(\Measurement.throughput, 0), (\Measurement.cost, 1)] {
        let (before, after) = (median(others.map { $0[keyPath: value] }), median(these.map { $0[keyPath: value] }))
        cells += [text(before, digits), text(after, digits), change(from: before, to: after)]
      }
      cells += [others, these].map { text(median($0.map { $0.percentile(0.99) }) * 1000, 1) }
      print(Self.line(cells))
      fflush(nil)
    }
    otherServer.stop()
    server.stop()
  }

  private func change(from before: Double, to after: Double) -> String {
    guard before > 0 else { return "-" }
    let percent = (after / before - 1) * 100
    return (percent < 0 ? "-" : "+") + text(abs(percent), 1) + " %"
  }
}
