internal import Glibc

/// The first quarter of the seeds or rounds of a random test. `make test-long` asks for all of them.
package func sampled<Rounds: Collection>(_ all: Rounds) -> [Rounds.Element] {
  getenv("COFFER_ALL_ROUNDS") == nil ? Array(all.prefix((all.count + 3) / 4)) : Array(all)
}
