"""How a team uses Coffer, from end to end. Each test is a chapter, and `-s` shows its steps.

`team` has the servers, secrets and policies that the administrator prepared. `configuration` has the files that the
team keeps in Git. Chapters do not need each other. Those with "cluster" in their names use `pods`, a Kubernetes
cluster, in which the chart installs Coffer. `-k "not cluster"` tells the story without one, on three machines.
"""

import contextlib
import json
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from engines.rotation.owner import example
from engines.rotation.vendor import Vendor
from harness.client import Client
from harness.people import open_requests, person
from harness.program import Silence
from harness.programs import Missing
from harness.subscribers import Lines
from harness.waiting import HANG_LIMIT, eventually

from ..processes import Background
from .permissions import uses_only
from .pods import manifest
from .single_sign_on import Provider, login
from .team import Team, step

# The first chapter also waits for the cluster, the image and the administrator.
pytestmark = pytest.mark.timeout(600)


@pytest.fixture(scope="module")
def prepared_team(request, binary, tmp_path_factory):
    cluster = None
    if any(item.module is request.module and "pods" in item.fixturenames for item in request.session.items):
        with contextlib.suppress(Missing):
            cluster = request.getfixturevalue("cluster")
    team = Team(binary, cluster, tmp_path_factory.mktemp("team"))
    with team.closing:
        try:
            team.prepare()
        except BaseException:
            team.print_logs()
            raise
        yield team


@pytest.fixture
def team(prepared_team):
    yield prepared_team
    prepared_team.print_logs()  # pytest shows them if the chapter fails.


@pytest.fixture
def pods(team, cluster):
    """Where there can be no cluster, that fixture skips the chapter."""
    return team.pods


def wiki_works(team):
    """Its pod has the secret that Coffer has, and a login that the database accepts."""

    def read(path):
        return team.pods.read("wiki", "wiki", "/secrets/" + path)

    assert read("config/session_key") == team.administrator.read("secret/data/wiki/config")["data"]["session_key"]
    user = {"user": read("database/username"), "password": read("database/password")}
    assert team.postgresql.query("select count(*) from wiki_orders", **user) == ["0"]


def test_one_command_leads_to_a_pod_with_secrets_in_the_cluster(team, pods):
    with step(f"{team.seconds_to_secrets:.0f} s after `helm install`, the pod of the wiki has a secret and a login"):
        wiki_works(team)
    with step("three nodes serve"):
        assert len(team.installation.nodes) == 3
        for node in team.installation.nodes:
            assert Client(node, team.administrator.token).read("secret/data/wiki/config")["data"]
    with step("no container needed a second start"):
        restarts = pods.kubectl("get pods -n coffer -o=jsonpath={.items[*].status.containerStatuses[*].restartCount}")
        assert set(restarts.split()) == {"0"}
    with step("there is no root token, and no pod has shown one"):
        for accessor in team.administrator.request("LIST", "auth/token/accessors")["data"]["keys"]:
            # The pod that applies the files revokes its tokens at once.
            token = team.administrator.answer("POST", "auth/token/lookup-accessor", {"accessor": accessor})
            assert token.status != 200 or "root" not in token.json["data"]["policies"]
        assert [log.name for log in pods.cluster.logs.iterdir() if "hvs." in log.read_text(errors="replace")] == []
    with step("the audit log has the login of the wiki"):
        assert '"role":"wiki"' in team.installation.audit_log()


def test_a_pod_in_the_cluster_logs_in_with_its_service_account(team, pods):
    log_in = ("write", "-field=token", "auth/kubernetes/login", "role=billing", "jwt=@/vault-token/token")
    with step("the team deploys its applications"):
        pods.deploy("billing", "shop")

    with step("the pod of billing logs in, and reads its configuration"):
        token = pods.vault("billing", *log_in)
        config = json.loads(pods.vault("billing", "read", "-format=json", "secret/data/billing/config", token=token))
        assert config["data"]["data"] == {"key": "billing-key"}
    uses_only(team, Client(team.coffer, token), "billing")

    with step("the pod of shop cannot log in as billing"), pytest.raises(AssertionError, match="Code: 403"):
        pods.vault("shop", *log_in)


def test_a_pipeline_logs_in_with_the_token_of_its_job(team):
    branch = {"repository": "acme/billing", "ref": "refs/heads/main", "ref_protected": "true"}
    job = {"aud": "https://vault.example.com", "sub": "repo:acme/billing", **branch}
    pipeline = Client(team.coffer)
    forge, other_forge = team.forge, team.start_forge()

    def refused(token, error):
        pipeline.is_refused("POST", "auth/jwt/login", {"role": "gitea_cicd_billing", "jwt": token}, 400, error)

    with step("the pipeline of the protected branch logs in"):
        client = pipeline.login("auth/jwt/login", role="gitea_cicd_billing", jwt=forge.token(**job))
    uses_only(team, client, "billing", operates=True, uses_database=False)

    with step("other repositories and branches cannot log in"):
        refused(forge.token(**job | {"repository": "acme/shop"}), 'claim "repository" does not match')
        refused(forge.token(**job | {"ref": "refs/heads/try"}), 'claim "ref" does not match')
        refused(forge.token(**job | {"ref_protected": "false"}), 'claim "ref_protected" does not match')
    with step("tokens for another service, of another forge, or with another key are refused"):
        refused(forge.token(**job | {"aud": "https://registry.example.com"}), "error validating token")
        refused(forge.token(**job, iss=other_forge.url), "error validating token")
        refused(other_forge.token(**job, iss=forge.url), "error validating token")


def test_ann_logs_in_with_single_sign_on(team, tmp_path):
    api = team.closing.enter_context(Vendor(tmp_path))
    with step("the company's OpenID provider knows Ann, Bob and Cleo, who need a one-time password"):
        provider = Provider(team, api.keys)
        provider.add("ann", group="billing")
        provider.add("cleo", group="shop")
        provider.add("bob", group="marketing")
        provider.require_second_factor()
    with step("the administrator admits the people of billing"):
        team.administrator.write("secret/data/coffer/oidc", data={"client_secret": "sk-first"})
        team.add("people.hcl", provider.register("http://localhost:8250/oidc/callback"))

    with step("without the one-time password, Ann does not get past the provider"):
        assert provider.session("ann", passcode=False) is None
    with step("Ann logs in with `coffer login`"):
        ann = Client(team.coffer, login(team, provider, "ann"))
    uses_only(team, ann, "billing", operates=True)
    with step("her membership in the group is no difference from the files"):
        assert team.run_on_files("config", "plan") == "No changes.\n"
    with step("Bob of marketing cannot log in"), pytest.raises(AssertionError, match='claim "groups" does not match'):
        login(team, provider, "bob")

    with step("Coffer's own client secret is rotated, which ends the old one"):
        team.administrator.write("secret/data/rotators/authentik", data={"token": "admin-token"})
        rotation = example("authentik", api.server_port, api.certificate.authority, {"shop/authentik": "coffer/oidc"})
        (tmp_path / "rotation.hcl").write_text(rotation)
        flags = [f"-var={name}={value}" for name, value in team.variables.items()]
        team.run("config", "rotate", *flags, "authentik", tmp_path / "rotation.hcl", *team.files)
        assert "sk-first" not in api.keys.values()
    with step("Cleo logs in afterwards"):
        assert Client(team.coffer, login(team, provider, "cleo")).read("auth/token/lookup-self")["entity_id"]


@pytest.fixture(scope="module")
def people(prepared_team):
    administrator = prepared_team.administrator
    administrator.write("sys/auth/userpass", type="userpass")
    return {name: person(administrator, name) for name in ("rita", "olga", "omar")}


def test_a_second_team_gets_its_own_namespace(team, people):
    rita = {"VAULT_TOKEN": people["rita"].token, "VAULT_NAMESPACE": "research"}
    with step("the administrator hands a namespace to the people of research"):
        team.run("config", "apply", "research.hcl")
    with step("Rita mounts an engine there, and uses a path that the first team has, too"):
        team.run("secrets", "enable", "-path=secret", "kv-v2", **rita)
        team.run("kv", "put", "secret/billing/config", "key=research-key", **rita)
    with step("each team reads its own secret, and not that of the other"):
        billing, path = (
            team.administrator.login("auth/token/create", policies=["billing"]),
            "secret/data/billing/config",
        )
        assert people["rita"].read("research/" + path)["data"] == {"key": "research-key"}
        assert billing.read(path)["data"] == {"key": "billing-key"}
        people["rita"].is_refused("GET", path)
        billing.is_refused("GET", "research/" + path)


def test_an_incident_needs_a_second_person(team, people, tmp_path):
    olga, omar = people["olga"], people["omar"]
    with step("Olga is on call, and has no login for the database"):
        team.run("config", "apply", "on-call.hcl")
        olga.is_refused("GET", "postgres/creds/billing")
    with step("she asks for access, and Omar sees why and approves"), ThreadPoolExecutor() as terminal:
        # Five seconds stand for the hour.
        words = ("access", "request", "db-admin", "-reason=incident 42", "-ttl=5s", "-wait", "-field=token")
        waiting = terminal.submit(team.run, *words, VAULT_TOKEN=olga.token)
        (accessor,) = eventually(lambda: open_requests(omar), "the request arrives")
        request = omar.write("sys/control-group/request", accessor=accessor)
        assert (request["request_entity"]["name"], request["reason"]) == ("olga", "incident 42")
        team.run("approval", "approve", accessor, VAULT_TOKEN=omar.token)
    with step("her command continues with a token, which gets her into the database"):
        access = Client(team.coffer, waiting.result())
        user = access.read("postgres/creds/billing")
        query = "select count(*) from billing_orders"
        assert team.postgresql.query(query, user=user["username"], password=user["password"]) == ["0"]
    with step("when the time is up, the token and its database user are gone"):
        query = f"select 1 from pg_roles where rolname = '{user['username']}'"
        eventually(lambda: not team.postgresql.query(query), "the user ends", every=0.3)
        access.is_refused("GET", "auth/token/lookup-self")
    with step("one query shows the request, the approval and what she did"):
        (tmp_path / "audit.log").write_text(team.installation.audit_log())
        found = team.run(
            "audit", "query", "-format=json", "-approval=" + request["approval_id"], tmp_path / "audit.log"
        )
        paths = {entry["request"]["path"] for entry in json.loads(found)}
        assert paths >= {"sys/access/request/db-admin", "sys/control-group/authorize", "postgres/creds/billing"}


def test_an_application_that_leaves_the_files_loses_its_access(team, tmp_path):
    (tmp_path / "defaults.hcl").write_text('app_defaults { kv_mount = "secret" }')
    blog, secret = tmp_path / "blog.hcl", "secret/data/blog/config"
    with step("marketing declares a blog in files of its own"):
        blog.write_text('app "blog" {\n  generate "key" {}\n}')
        team.run("config", "apply", "-owner=marketing", tmp_path)
        application = team.administrator.login("auth/token/create", policies=["blog"])
        values = application.read(secret)["data"]
    with step("it removes the blog, which loses its role and its rights, but not its secret"):
        blog.unlink()
        team.run("config", "apply", "-owner=marketing", tmp_path)
        application.is_refused("GET", secret)
        assert team.administrator.answer("GET", "auth/kubernetes/role/blog").status == 404
        assert team.administrator.read(secret)["data"] == values


def test_an_application_hears_that_its_configuration_has_changed(team):
    secret = "secret/data/billing/config"
    with step("the application subscribes to changes of its configuration, which it may only read"):
        application = team.administrator.login("auth/token/create", policies=["billing"])
        leader = team.leader()  # A standby would redirect to it.
        stream = Lines(leader.port, application.token, timeout=HANG_LIMIT, tls=team.tls, host=leader.address)
        changes = stream.subscribe(f"kv*?path={secret}")
    with step("somebody changes the configuration of both applications"):
        before = application.read(secret)["metadata"]["version"]
        for name in ("shop", "billing"):
            key = team.administrator.read(f"secret/data/{name}/config")["data"]
            team.administrator.write(f"secret/data/{name}/config", data=key)
    with step("the application hears of its own change, and reads the new version"), contextlib.closing(changes):
        assert json.loads(changes.line())["data"]["event"]["metadata"]["path"] == secret
        assert application.read(secret)["metadata"]["version"] == before + 1


def test_one_rotation_reaches_all_applications_in_the_cluster(team, pods, tmp_path):
    def keys():
        secrets = (team.administrator.read(f"secret/data/{name}/config") for name in ("search", "support"))
        return {secret["data"]["openai_key"] for secret in secrets}

    with step("two applications get copies of a vendor's key"):
        team.administrator.write("secret/data/rotators/openai", data={"token": "admin-token"})
        team.administrator.write("secret/data/shop/openai", data={"id": "first", "key": "sk-first"})
        team.add("copies.hcl", {})
        assert keys() == {"sk-first"}
    with step("the key is rotated once, and both have the new one before the old one ends"), Vendor(tmp_path) as vendor:
        held = {}
        vendor.after = lambda method, status: held.update({method: keys()}) or status
        (tmp_path / "rotation.hcl").write_text(example("openai", vendor.server_port, vendor.certificate.authority))
        team.run("config", "rotate", "openai", tmp_path / "rotation.hcl")
        assert held["DELETE"] == set(vendor.keys.values()) != {"sk-first"}


@contextlib.contextmanager
def second_key(team, application):
    """The configuration has another key for a while. Later chapters find the first one."""
    team.administrator.write(f"secret/data/{application}/config", data={"key": "second-key"})
    try:
        yield
    finally:
        team.administrator.write(f"secret/data/{application}/config", data={"key": f"{application}-key"})


def with_psql(team, name):
    text = manifest(name).replace("PROGRAMS", team.postgresql.bin).replace("PORT", str(team.postgresql.port))
    return text.replace("LOADER", "lib64" if os.path.isdir("/usr/lib64") else "lib")


def test_the_operator_brings_secrets_into_the_cluster(team, pods):
    with step("the team of billing declares its login, and which secrets it needs"):
        pods.declare("billing", manifest("secrets.yaml"))
    with step("its configuration and a login for its database arrive as Secrets"):
        eventually(lambda: pods.secret("billing", "config").get("key") == "billing-key", "the key arrives", every=0.3)
        username = eventually(lambda: pods.secret("billing", "database"), "the login arrives", every=0.3)["username"]
    with step("a Job reads the orders with that login"):
        pods.kubectl("apply -n billing -f -", input=with_psql(team, "report.yaml"))
        assert pods.output("billing", "report") == f"{username}|0"
    with step("a change arrives without waiting for the next refresh"), second_key(team, "billing"):
        eventually(lambda: pods.secret("billing", "config")["key"] == "second-key", "the change arrives", within=15)
    with step("the configuration of shop does not arrive, and the resource says why"):
        conditions = "get vaultstaticsecret foreign -n billing -o jsonpath={.status.conditions}"
        eventually(lambda: "permission denied" in pods.kubectl(conditions), "the resource says why", every=0.3)
        assert pods.secret("billing", "foreign") == {}
    with step("without the resource, the login for the database ends"):
        pods.kubectl("delete vaultdynamicsecrets.secrets.hashicorp.com database -n billing")
        assert not team.postgresql.query(f"select 1 from pg_roles where rolname = '{username}'")


def test_the_agent_keeps_a_file_current_on_a_virtual_machine(team, tmp_path):
    config, database = tmp_path / "config.env", tmp_path / "database.env"

    def await_key(key):
        eventually(lambda: config.read_text() == f"KEY={key}\n", f"the file has {key}", tolerate=FileNotFoundError)

    with step("the administrator gives the machine an AppRole"):
        role = "auth/approle/role/billing"
        (tmp_path / "role-id").write_text(team.administrator.read(f"{role}/role-id")["role_id"])
        (tmp_path / "secret-id").write_text(team.administrator.write(f"{role}/secret-id")["secret_id"])
        (tmp_path / "agent.hcl").write_text(manifest("agent.hcl"))

    environment = {"PATH": os.environ["PATH"], **team.environment}
    with Background([team.binary, "agent", "-config=agent.hcl"], environment, tmp_path) as agent:
        with step("the agent writes a file for billing, and a login for its database"):
            await_key("billing-key")
            first_login = eventually(database.read_text, "the login arrives", tolerate=FileNotFoundError)
        with step("the file follows a change, and the login stays"):
            with second_key(team, "billing"):
                await_key("second-key")
                assert database.read_text() == first_login
            await_key("billing-key")
        with step("the agent ends when it is told to"):
            assert agent.stop() == 0


def test_a_connection_in_the_cluster_outlasts_the_replacement_of_its_login(team, pods, tmp_path):
    def users():
        return {file.name for file in tmp_path.glob("v-*") if file.read_text().startswith("0")}

    with step("an application holds a connection to its database"):
        tmp_path.chmod(0o777)
        pods.declare("billing", with_psql(team, "ledger.yaml").replace("OUTPUT", str(tmp_path)))
        (first,) = eventually(users, "it queries", every=0.3)
    with step("the operator replaces the login, and revokes the old one after the rollout"):
        pods.kubectl("annotate vaultdynamicsecrets.secrets.hashicorp.com ledger -n billing force-sync=1")
        eventually(lambda: users() - {first}, "the new pod queries", every=0.3)
        query = f"select 1 from pg_roles where rolname = '{first}'"
        eventually(lambda: not team.postgresql.query(query), "the old login ends", every=0.3)
    with step("no query has failed"):
        assert (tmp_path / "errors").read_text() == ""
    pods.kubectl("delete deployment,vaultdynamicsecrets.secrets.hashicorp.com ledger -n billing")


def annotated_pod(name, *command, application="shop"):
    """Metadata and spec of a pod that gets the configuration of its application as a file."""
    path = f"secret/data/{application}/config"
    annotations = {
        "agent-inject": "true",
        "role": application,
        # The application's role accepts only tokens that are meant for Coffer.
        "agent-service-account-token-volume-name": "vault-token",
        "agent-inject-secret-config.env": path,
        "agent-inject-template-config.env": '{{- with secret "' + path + '" }}\nKEY={{ .Data.data.key }}\n{{- end }}',
    }
    token = {"serviceAccountToken": {"path": "token", "audience": "vault"}}
    return {
        "metadata": {"name": name, "annotations": {"vault.hashicorp.com/" + k: v for k, v in annotations.items()}},
        "spec": {
            "serviceAccountName": application,
            "restartPolicy": "Never",
            "containers": [{"name": name, "image": "localhost/pause:1", "command": ["/bin/busybox", *command]}],
            "volumes": [{"name": "vault-token", "projected": {"sources": [token]}}],
        },
    }


def test_pods_in_the_cluster_get_files_through_annotations(team, pods):
    file = "/vault/secrets/config.env"
    pod = {"apiVersion": "v1", "kind": "Pod", **annotated_pod("web", "sleep", "3600")}
    template = annotated_pod("export", "sh", "-c", f". {file} && echo KEY=$key")
    job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "export"}, "spec": {"template": template}}

    pods.create_account("shop")
    pods.cluster.await_injector("shop", pod)
    annotations = template["metadata"]["annotations"]
    del annotations["vault.hashicorp.com/agent-inject-template-config.env"]
    annotations["vault.hashicorp.com/agent-inject-default-template"] = "env"
    with step("a pod with annotations reads its configuration from a file"):
        pods.kubectl("apply -n shop -f -", input=json.dumps(job))
        pods.start("shop", "web", json.dumps(pod))
        assert pods.read("shop", "web", file) == "KEY=shop-key"
    with step("a Job gets it as a variable, and ends although it has an agent"):
        assert pods.output("shop", "export") == "KEY=shop-key"
    with step("the file of the pod follows a change"), second_key(team, "shop"):
        eventually(lambda: pods.read("shop", "web", file) == "KEY=second-key", "the file follows", every=0.3)


def test_a_leaked_key_leaves_the_cluster(team, pods, tmp_path):
    template = annotated_pod("invoices", "sleep", "3600", application="billing")
    pod = {"apiVersion": "v1", "kind": "Pod", **template}

    def keys():
        """In the Secret, in the injected file, and in the variable of the Deployment's pod."""
        return [
            pods.secret("billing", "payments").get("key"),
            pods.read("billing", "invoices", "/vault/secrets/config.env").removeprefix("KEY="),
            pods.kubectl("exec -n billing deployment/payments -- /bin/busybox sh -c", "echo $KEY"),
        ]

    def await_key(key):
        eventually(lambda: keys() == [key] * 3, f"all have the key {key}", every=1, tolerate=AssertionError)

    with step("two workloads of billing get the key for payments"):
        team.administrator.write("secret/data/billing/config", data={"key": "leaked"})
        pods.declare("billing", manifest("payments.yaml"))
        pods.cluster.await_injector("billing", pod)
        pods.start("billing", "invoices", json.dumps(pod))
        await_key("leaked")
    with step("the key leaks; one command revokes the tokens of its readers, and stores a new one"):
        (tmp_path / "audit.log").write_text(team.installation.audit_log())
        team.run(
            "emergency", "revoke", f"-log={tmp_path}/audit.log", "-field=key", "secret/billing/config",
            "--", "echo", "billing-key",
        )  # fmt: skip
    with step("long before their intervals are over, the Secret, the file and the restarted pod have the new key"):
        await_key("billing-key")
        assert pods.kubectl("get deployment payments -n billing -o jsonpath={.metadata.generation}") == "2"


@pytest.fixture(scope="module")
def root_certificate(prepared_team):
    administrator = prepared_team.administrator
    with step("the administrator creates a root, and an authority below it that issues certificates"):
        root = administrator.write("root-ca/root/generate/internal", common_name="Root", key_type="ec", ttl="87600h")
        request = administrator.write(
            "certificates/intermediate/generate/internal", common_name="Issuing", key_type="ec"
        )
        signed = administrator.write("root-ca/root/sign-intermediate", csr=request["csr"], ttl="43800h")
        administrator.write("certificates/intermediate/set-signed", certificate="\n".join(signed["ca_chain"]))
    return root["certificate"]


class OpenSSL:
    """A client that trusts the root, with its files in a folder."""

    def __init__(self, folder, root):
        self.folder = folder
        self.put(root=root)

    def put(self, **files):
        for name, text in files.items():
            (self.folder / name).write_text(text + "\n")

    def attempt(self, words):
        return subprocess.run(["openssl", *words.split()], cwd=self.folder, capture_output=True, text=True)

    def run(self, words):
        done = self.attempt(words)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def objection(self, name, options=""):
        """Why the file `certificate` is not valid for this server; None if it is."""
        trust = "-x509_strict -purpose sslserver -CAfile root -untrusted chain"
        done = self.attempt(f"verify {trust} -verify_hostname {name} {options} certificate")
        return done.stdout + done.stderr if done.returncode else None


def test_a_server_gets_its_certificate_from_the_companys_authority(team, root_certificate, tmp_path):
    openssl = OpenSSL(tmp_path, root_certificate)
    server = team.administrator.login("auth/token/create", policies=["billing-certificates"])

    def sign(name):
        request = openssl.run(
            f"req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -subj /CN={name}"
        )
        return server.answer("POST", "certificates/sign/billing", {"csr": request})

    with step("the server gets a certificate for its own name, and no other"):
        answer = sign("billing.example.com")
        assert answer.status == 200, answer
        assert sign("shop.example.com").status == 400
    with step("clients that trust the root accept it"):
        signed = answer.json["data"]
        openssl.put(chain="\n".join(signed["ca_chain"]), certificate=signed["certificate"])
        assert openssl.objection("billing.example.com") is None
        assert openssl.objection("shop.example.com")
    with step("after the administrator has revoked it, they refuse it"):
        team.administrator.write("certificates/revoke", serial_number=signed["serial_number"])
        openssl.put(list=team.administrator.read("certificates/issuer/default/crl")["crl"])
        assert "revoked" in openssl.objection("billing.example.com", "-crl_check -CRLfile list")


def test_a_pod_in_the_cluster_gets_its_certificate_from_the_operator(team, pods, root_certificate, tmp_path):
    openssl = OpenSSL(tmp_path, root_certificate)
    with step("the operator brings a certificate and its key to a pod"):
        pods.declare("billing-certificates", manifest("certificate.yaml"))
        eventually(lambda: pods.secret("billing", "tls"), "the certificate arrives", every=0.3)
        pods.start("billing", "server", manifest("server.yaml"))
        certificate, key = (pods.read("billing", "server", "/tls/" + name) for name in ("tls.crt", "tls.key"))
    with step("clients that trust the root accept it"):
        openssl.put(chain=certificate, certificate=certificate, key=key)
        assert openssl.objection("billing.example.com") is None
        assert openssl.run("pkey -in key -pubout") == openssl.run("x509 -in certificate -noout -pubkey")


def test_coffer_loses_a_node_and_gets_a_snapshot_back(team):
    secret = "secret/data/billing/last"
    installation, token = team.installation, team.administrator.token

    def await_secret(node, what):
        client = Client(node, token)
        eventually(lambda: client.answer("GET", secret).status == 200, what, tolerate=(Silence, OSError))
        return client.read(secret)["data"]

    with step("all three nodes have a vote"):
        team.await_three_voters()

    with step("the leader is killed; a client of another node writes on, and nothing is lost"):
        leader = team.leader()
        survivor = next(node for node in installation.nodes if node != leader)
        team.administrator.write(secret, data={"order": 1})
        leader.kill()
        client = Client(survivor, token)
        assert await_secret(survivor, "another node leads") == {"order": 1}
        client.write(secret, data={"order": 2})

    with step("the killed node comes back, unseals itself, and has the newest data"):
        installation.await_return(leader)
        assert await_secret(leader, "the node serves") == {"order": 2}

    with step("a snapshot brings back what somebody has deleted"):
        snapshot = Client(team.leader(), token).answer("GET", "sys/storage/raft/snapshot")
        assert snapshot.status == 200, snapshot
        client.request("DELETE", "secret/metadata/billing/last")
        assert client.answer("GET", secret).status == 404
        restored = survivor.connection(token, 60).request("POST", "/v1/sys/storage/raft/snapshot", snapshot.body)
        assert restored.status in (200, 204), restored
        assert await_secret(survivor, "the secret is back") == {"order": 2}


def test_the_cluster_loses_all_pods(team, pods):
    key = team.administrator.read("secret/data/wiki/config")["data"]["session_key"]
    with step("all pods are deleted, and the new ones serve without help"):
        pods.kubectl("delete pods --all -n wiki --wait=false")
        pods.kubectl("delete pods --all -n coffer")
        team.installation.await_pods()
        team.await_three_voters()
    with step("a new pod of the wiki has the same secret, and a login"):
        pods.start("wiki", "wiki", manifest("wiki.yaml"))
        assert team.administrator.read("secret/data/wiki/config")["data"]["session_key"] == key
        wiki_works(team)


def test_the_cluster_loses_the_namespace_and_the_bucket_brings_it_back(team, pods):
    release = team.installation
    with step("the administrator has saved the key, as the notes say, and the bucket has a snapshot"):
        saved_key = release.save_key()
        release.await_snapshot(team.administrator, after=team.prepared)
    with step("somebody deletes the namespace, with all volumes and Secrets"):
        pods.cluster.use_disposable_volumes()
        pods.kubectl("delete namespace coffer")
    with step("the administrator installs the same values, with the key"):
        release.restore(saved_key)
        team.log_in()
        team.await_three_voters()
    with step("the secrets are back, also the database's password that only Coffer knew"):
        uses_only(team, team.administrator.login("auth/token/create", policies=["billing"]), "billing")
    with step("the operator serves the wiki again"):
        team.administrator.write("secret/data/wiki/config", data={"session_key": "new"})
        eventually(lambda: pods.secret("wiki", "wiki")["session_key"] == "new", "it arrives", every=0.5)
