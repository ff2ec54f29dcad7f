# Whoever is on call gets into the database of billing for an hour, if a colleague agrees.

group "on-call" { member_entities = ["olga", "omar"] }

policy "db-admin" {
  policy = "path \"postgres/creds/billing\" { capabilities = [\"read\"] }"
}
access_role "db-admin" {
  policies         = ["db-admin"]
  requester_groups = ["on-call"]
  approver_groups  = ["on-call"]
}
