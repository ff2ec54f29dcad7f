"""The objects that an original leaves, in a file, and their return to a cluster without the original.

Credentials expire, so a recording has none. It has the requests that the original sent to the server, and references
such as `«7 certificate json»` to the fields of their responses. Restoring sends the requests again. Times are relative
to the recording, and owners are named. Each line of a file is one request or one object.
"""

import base64
import calendar
import hashlib
import json
import re
import time
from pathlib import Path

from harness.client import Client

from .objects import data_of, timestamp, title

FOLDER = Path(__file__).parent / "recorded"
DATA_HASH = "reconcile.external-secrets.io/data-hash"
TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d"
REFERENCE = re.compile("«([^»]+)»")
STORED_MOUNTS = ("secret/", "kv1/")
METHODS = {"read": "GET", "create": "POST", "update": "POST"}


def seconds_of(text):
    return calendar.timegm(time.strptime(text[:19], "%Y-%m-%dT%H:%M:%S"))


def data_hash(name, data):
    """ESO's hash of a Secret: that of the text which Go prints for the map."""
    entries = (f"{key}:[{' '.join(map(str, value))}]" for key, value in sorted(data.items()))
    return hashlib.new(name, f"map[{' '.join(entries)}]".encode()).hexdigest()


def change_token(item, hash_name):
    """What ESO expects in `status.syncedResourceVersion` of a resource that nobody has edited since its last sync."""

    def printed(field):
        return " ".join(f"{key}:{value}" for key, value in sorted(item["metadata"].get(field, {}).items()))

    text = f"{{annotations:map[{printed('annotations')}] labels:map[{printed('labels')}]}}"
    return f"{item['metadata']['generation']}-{hashlib.new(hash_name, text.encode()).hexdigest()}"


def leaves(value, path=()):
    if isinstance(value, dict | list):
        for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
            yield from leaves(inner, (*path, str(key)))
    else:
        yield ".".join(path), value


def mapped(value, change):
    if isinstance(value, dict):
        return {key: mapped(inner, change) for key, inner in value.items()}
    return [mapped(inner, change) for inner in value] if isinstance(value, list) else change(value)


def references(number, path, data, lease_id):
    """What differs between two runs in a response, in each spelling that an operator gives it."""
    for field, value in leaves({**(data or {}), "lease_id": lease_id or None}):
        is_time = isinstance(value, str) and re.match(TIME, value)
        if path.startswith(STORED_MOUNTS) and not is_time:
            continue
        if isinstance(value, str) and len(value) >= 16:
            yield f"{number} {field}", value
            yield f"{number} {field} json", json.dumps(value)[1:-1]
        if field in ("expiration", "last_vault_rotation"):
            yield f"{number} {field} seconds", seconds_of(value) if is_time else value


class Recorder:
    """Begin before the original does, because it learns the requests from an audit device."""

    def __init__(self, site):
        self.site, self.log = site, Path(site.server.folder) / "requests.log"
        site.root.write("sys/audit/requests", type="file", options={"file_path": str(self.log), "log_raw": "true"})

    def exchanges(self):
        entries = [json.loads(line) for line in self.log.read_text().splitlines()]
        for entry in entries:
            request, response = entry["request"], entry.get("response") or {}
            is_original = "all" in (entry.get("auth") or {}).get("policies", [])
            is_done = entry["type"] == "response" and not entry.get("error") and request["operation"] in METHODS
            if is_original and is_done and not request["path"].startswith(("auth/", "sys/leases/")):
                sent = {"method": METHODS[request["operation"]], "path": request["path"], "body": request.get("data")}
                yield sent, response.get("data"), (response.get("secret") or {}).get("lease_id")

    def write(self, original, items):
        items = [item for item in items if item["kind"] != "Deployment"]
        exchanges = list(self.exchanges())
        responses = [dict(references(n, sent["path"], *rest)) for n, (sent, *rest) in enumerate(exchanges)]
        common = {"server": self.site.server.url, **{f"uid {title(item)}": item["metadata"]["uid"] for item in items}}
        now = int(time.time())
        lines = [json.dumps(recorded(item, original, responses, common, now), ensure_ascii=False) for item in items]
        used = {name.split()[0] for line in lines for name in REFERENCE.findall(line)}
        requests = [
            json.dumps({"request": number, **sent})
            for number, (sent, *_) in enumerate(exchanges)
            if str(number) in used or (sent["method"] == "POST" and sent["path"].startswith(STORED_MOUNTS))
        ]
        (FOLDER / f"{original.name}.jsonl").write_text("".join(f"{line}\n" for line in (*requests, *lines)))


def recorded(item, original, responses, common, now):
    metadata = item["metadata"]
    kept = ("name", "namespace", "generation", "labels", "annotations", "finalizers", "ownerReferences")
    result = {**item, "metadata": {key: metadata[key] for key in kept if key in metadata}}
    writers = sorted(metadata.get("managedFields", []), key=lambda each: "f:finalizers" in str(each["fieldsV1"]))
    result["managers"] = [each["manager"] for each in writers if "subresource" not in each]
    result["statusManagers"] = [each["manager"] for each in writers if "subresource" in each]
    if item["kind"] == "Secret":
        result["data"] = {key: value.decode("latin-1") for key, value in data_of(item).items()}
    if item["kind"] == "Namespace":
        del result["status"]

    # Responses share values, such as the time of expiry. The one that has most in common with the object is its own.
    text = "\n".join(str(value) for _, value in leaves(result))
    ranked = sorted(responses, key=lambda values: -sum(str(value) in text for value in values.values()))
    known = [pair for values in (common, *ranked) for pair in values.items() if str(pair[1]) in text]
    known.sort(key=lambda pair: -len(str(pair[1])))

    def generalized(value):
        if isinstance(value, int) and abs(value - now) < 10**7:
            return next((f"«{name}»" for name, each in known if each == value), f"«seconds {value - now}»")
        if not isinstance(value, str):
            return value
        for name, each in known:
            value = value.replace(str(each), f"«{name}»")
        return f"«time {seconds_of(value) - now}»" if re.fullmatch(TIME + "Z", value) else value

    result = mapped(result, generalized)
    assert "PRIVATE KEY" not in str(result), f"{title(item)} has a key that no response explains"
    if REFERENCE.search(str(result.get("data"))) and DATA_HASH in metadata.get("annotations", {}):
        assert metadata["annotations"][DATA_HASH] == data_hash(original.hash_name, data_of(item))
        result["metadata"]["annotations"][DATA_HASH] = None
    return result


def identity(item):
    return item["apiVersion"], title(item)


def restore(site, original, names=None):
    """Creates the objects with these names, or all, and the workloads of their cases."""
    manifests = {identity(item): item for item in original.manifests(site.server.url)}
    workloads = [item for item in manifests.values() if item["kind"] == "Deployment"]
    lines = [json.loads(line) for line in (FOLDER / f"{original.name}.jsonl").read_text().splitlines()]
    items, requests = [line for line in lines if "kind" in line], [line for line in lines if "request" in line]
    assert set(manifests) <= set(map(identity, items + workloads)), "record the new cases"
    if names is not None:
        items, workloads = ([item for item in each if item["metadata"]["name"] in names] for each in (items, workloads))
        used = {name.split()[0] for name in REFERENCE.findall(str(items))}
        requests = [line for line in requests if str(line["request"]) in used or line["path"].split("/")[-1] in names]

    client = Client(site.server).login("auth/approle/login", role_id="shop", secret_id="secret-id")
    values, now = {"server": site.server.url}, int(time.time())
    for line in requests:
        is_read = line["method"] == "GET"
        query = "&".join(f"{key}={value}" for key, value in (line["body"] or {}).items()) if is_read else ""
        path = f"{line['path']}?{query}" if query else line["path"]
        response = client.request(line["method"], path, None if is_read else line["body"]) or {}
        values.update(references(line["request"], line["path"], response.get("data"), response.get("lease_id")))

    def value_of(name):
        word, _, offset = name.partition(" ")
        if word in ("seconds", "time"):
            return now + int(offset) if word == "seconds" else timestamp(now + int(offset))
        return values[name]

    def filled(value):
        return REFERENCE.sub(lambda match: str(value_of(match[1])), value) if isinstance(value, str) else value

    def typed(value):
        whole = REFERENCE.fullmatch(value) if isinstance(value, str) else None
        return value_of(whole[1]) if whole else filled(value)

    for item in workloads:
        site.objects.create(item)
    for line in items:
        item = mapped(line, filled if line["kind"] == "Secret" else typed)
        if item["kind"] == "Secret":
            data = {key: value.encode("latin-1") for key, value in item["data"].items()}
            item["data"] = {key: base64.b64encode(value).decode() for key, value in data.items()}
            annotations = item["metadata"].get("annotations", {})
            if annotations.get(DATA_HASH, "") is None:
                annotations[DATA_HASH] = data_hash(original.hash_name, data)
        values[f"uid {title(item)}"] = create(site.objects, item, manifests.get(identity(item)))["metadata"]["uid"]


def create(objects, item, declared):
    """With the generation, and under the names of the managers, that it had. `declared` is the user's manifest."""
    metadata, managers = dict(item["metadata"]), item["managers"] or ["kubectl-create"]
    generation, finalizers = metadata.pop("generation", 1), metadata.pop("finalizers", None)
    fields = {key: value for key, value in item.items() if key not in ("status", "managers", "statusManagers")}
    # An original that adds its finalizer also writes the spec in its own spelling, which counts as an edit.
    first = declared if generation > 1 else {**fields, "metadata": metadata}
    if item["kind"] == "Secret":
        # The site has the one of the login, and a sync that was under way can have left another.
        objects.delete(item)
    created = objects.create(first, managers[0])
    if finalizers or generation > 1:
        edit = {"spec": item["spec"]} if generation > 1 else {}
        created = objects.patch(item, managers[-1], metadata={"finalizers": finalizers}, **edit)
    assert created["metadata"].get("generation", 1) == generation, title(item)
    if item.get("status"):
        objects.patch(item, item["statusManagers"][-1], status=item["status"])
    return created
