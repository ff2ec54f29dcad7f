internal import Glibc

/// The environment variables of this process.
package enum ProcessEnvironment {
  package static func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }
}
