internal import Primitives

/// The tour that `help start` prints, for people who have only the program.
enum FirstSteps {
  static func text(programName: String) -> String {
    """
    1. Start a server for a trial. It keeps its data in memory, and logs you in as its administrator.
       It has a KV engine at secret/. Other servers need "coffer secrets enable -path=secret kv-v2".

        $ coffer server -dev

    2. In another terminal, store a secret and read it.

        $ export VAULT_ADDR=http://127.0.0.1:8200
        $ coffer kv put secret/shop/db password=example
        $ coffer kv get secret/shop/db

    3. Give an application access: a policy, and a role that has it. In a policy, the path of a secret
       has data/ after the mount.

        $ echo 'path "secret/data/shop/*" { capabilities = ["read"] }' | coffer policy write shop -
        $ coffer auth enable approle
        $ coffer write auth/approle/role/shop token_policies=shop
        $ ID=$(coffer read -field=role_id auth/approle/role/shop/role-id)
        $ KEY=$(coffer write -f -field=secret_id auth/approle/role/shop/secret-id)

    4. Log in as the application, and read the secret. VAULT_TOKEN overrides your own stored token.

        $ APP=$(coffer login -method=approle -token-only role_id="$ID" secret_id="$KEY")
        $ VAULT_TOKEN=${APP:?} coffer kv get -field=password secret/shop/db

    5. If a request gets "permission denied", ask why. The output has the missing rule.

        $ coffer policy explain -policy=shop update secret/data/shop/db

       To add it, run "coffer policy read shop > shop.hcl", edit that file, and run
       "coffer policy write shop shop.hcl". Existing tokens get the change at once.

    6. Give a colleague a login with the same policy. For single sign-on, see "coffer auth help oidc".

        $ coffer auth enable userpass
        $ coffer write auth/userpass/users/mona password=example token_policies=shop

       She logs in with "coffer login -method=userpass username=mona".

    7. Import the secrets that you have. This also reads JSON, YAML, SOPS, Bitwarden and 1Password.

        $ echo 'API_KEY=example' > example.env
        $ coffer migrate file secret/shop/env example.env

    8. For a server that keeps its data, see "coffer help server". Save a backup of such a server with
       "coffer operator raft snapshot save backup.snap", and test that file with
       "coffer operator raft snapshot open backup.snap".

    "coffer doctor" checks any server. If it takes no regular snapshots, you get the command for that.
    """.replacing("coffer ", with: programName + " ")
  }
}
