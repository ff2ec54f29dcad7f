"""The database roles of applications on a real PostgreSQL, through migrations and changes of the login."""

import pytest

DECLARATIONS = """
mount "kvv2" { type = "kv-v2" }
mount "postgres" { type = "database" }
database_connection "postgres" "main" {
  plugin_name    = "postgresql-database-plugin"
  connection_url = "postgresql://{{username}}:{{password}}@127.0.0.1:PORT/postgres?sslmode=disable"
  username       = "manager"
  password       = "${env.PASSWORD}"
  allowed_roles  = ["*"]
}
"""
APPLICATION = """
app "%s" {
  service_accounts = []
  database         = "main"
  grants           = [%s]
  share_role_with  = [%s]
}
"""


def test_tables_outlive_the_logins_that_made_them(admin, postgresql):
    def apply(**grants):
        def listed(names):
            return ", ".join(f'"{name}"' for name in names)

        text = DECLARATIONS.replace("PORT", str(postgresql.port))
        for app, roles in grants.items():
            text += APPLICATION % (app, listed(roles), listed(grants.keys() - {app}))
        admin.save("roles/a.hcl", text)
        admin.run("config apply roles", variables={"PASSWORD": "first"})

    def with_new_login(app, sql):
        user = admin.read(f"postgres/creds/{app}")
        return postgresql.query(sql, user["username"], user["password"])

    postgresql.query("CREATE ROLE manager LOGIN CREATEROLE PASSWORD 'first'")
    for role in ("erp_role", "shop_role", "audit_role"):
        postgresql.query(
            f"CREATE ROLE {role}; GRANT {role} TO manager WITH ADMIN OPTION; GRANT CREATE ON SCHEMA public TO {role}"
        )
    apply(erp=["erp"], shop=["shop", "erp"], audit=["shop"])
    for app in ("erp", "shop"):
        with_new_login(app, f"CREATE TABLE {app} (id serial); INSERT INTO {app} DEFAULT VALUES")
        assert with_new_login(app, f"ALTER TABLE {app} ADD total int; SELECT id FROM {app}") == ["1"]

    # Shared roles count, but they are not passed on.
    assert with_new_login("shop", "SELECT id FROM erp") == ["1"]
    assert with_new_login("audit", "SELECT id FROM shop") == ["1"]
    with pytest.raises(RuntimeError, match="permission denied"):
        with_new_login("audit", "SELECT id FROM erp")

    apply(erp=["erp"], shop=["shop", "audit"], audit=["shop"])
    assert with_new_login("shop", "SELECT id FROM shop") == ["1"]
    with pytest.raises(RuntimeError, match="permission denied"):
        with_new_login("shop", "SELECT id FROM erp")

    admin.write("sys/leases/revoke-prefix/postgres/creds", sync=True)
    assert postgresql.query("SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'") == []
    assert with_new_login("erp", "SELECT id FROM erp") == ["1"]
