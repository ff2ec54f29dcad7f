internal import Primitives

/// What policies decide about a request.
enum Verdict: String {
  case allow, deny, approval
}
