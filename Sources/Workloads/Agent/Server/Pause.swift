internal import Glibc
internal import Primitives

enum Pause {
  static func sleep(_ span: TimeSpan) {
    var time = timespec(tv_sec: Int(span.nanoseconds / 1_000_000_000), tv_nsec: Int(span.nanoseconds % 1_000_000_000))
    var left = timespec()
    while nanosleep(&time, &left) != 0 && errno == EINTR { time = left }
  }
}
