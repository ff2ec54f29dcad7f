# A second team manages a namespace by itself. Its people log in at the root.

group "research" { member_entities = ["rita"] }

namespace "research" {
  policy "admin" {
    policy = "path \"*\" { capabilities = [\"create\", \"read\", \"update\", \"delete\", \"list\", \"sudo\"] }"
  }
  group "admins" {
    policies      = ["admin"]
    member_groups = ["../research"]
  }
}
