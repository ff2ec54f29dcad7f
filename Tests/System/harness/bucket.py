"""A stand-in for S3 on loopback, with any bucket: PUT, GET, HEAD, DELETE, lists, versions, and uploads in parts. It checks that requests are signed, but not how."""

import itertools
import time
import urllib.parse
from xml.sax.saxutils import escape

from harness.http_mock import MockHandler, MockServer


class Bucket:
    def __init__(self, host="127.0.0.1"):
        self.objects, self.parts = {}, {}
        # When each object was stored, and the method and key of each request.
        self.times, self.requests = {}, []
        # Object Lock is turned on, and has a rule that locks new objects.
        self.has_object_lock, self.has_default_retention = False, True
        # Each connection ends without a response.
        self.is_away = False
        # Tells by a request's method and key whether it gets status 403.
        self.refuses = lambda method, key: False
        # By key, the status of a download that fails. With 200, the connection ends after the header.
        self.faults = {}
        # The prefix of each listing.
        self.listings = []
        # With versioning, the contents of each key by their versions, oldest first. None is a delete marker.
        self.has_versioning, self.may_delete_versions = False, True
        self.versions, self.version_ids = {}, map(str, itertools.count())
        # The access key and the region of each request.
        self.signers = []
        outer = self

        class Handler(MockHandler):
            protocol_version = "HTTP/1.1"

            def do_PUT(self):
                outer.answer(self)

            do_GET = do_HEAD = do_POST = do_DELETE = do_PUT

        self.server = MockServer(Handler, host)
        self.address = self.server.url

    def answer(self, request):
        url = urllib.parse.urlsplit(request.path)
        key, query = urllib.parse.unquote(url.path), dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        body = request.read_body()
        if self.is_away:
            request.close_connection = True
            return None
        self.requests.append((request.command, key))
        is_head, headers = request.command == "HEAD", {"ETag": '"tag"'}
        if self.refuses(request.command, key) or ("versionId" in query and not self.may_delete_versions):
            return request.reply(403, b"" if is_head else b"<Error><Code>AccessDenied</Code></Error>")
        if request.command == "GET" and (fault := self.faults.get(key)):
            return self.fail(request, fault)
        status, answer = self.perform(request.command, key, query, body)
        if status == 200 and self.versions.get(key):
            headers["x-amz-version-id"] = next(reversed(self.versions[key]))
        if request.command in ("PUT", "POST"):
            self.times[key] = time.time()
        if not request.headers.get("Authorization", "").startswith("AWS4-HMAC-SHA256 "):
            status, answer = 403, b"<Error><Code>AccessDenied</Code></Error>"
        else:
            scope = request.headers["Authorization"].partition("Credential=")[2].split("/")
            self.signers.append((scope[0], scope[2]))
        request.reply(status, b"" if is_head else answer, headers)

    @staticmethod
    def fail(request, status):
        if status != 200:
            return request.reply(status, b"<Error><Code>Fault</Code></Error>")
        request.send_response(200)
        request.send_header("Content-Length", "1000")
        request.end_headers()
        request.close_connection = True

    def change(self, key, content):
        """None deletes the object."""
        if self.has_versioning:
            self.versions.setdefault(key, {})[next(self.version_ids)] = content
        self.show(key, content)

    def show(self, key, content):
        if content is None:
            self.objects.pop(key, None)
        else:
            self.objects[key] = content

    def refuse_claims(self):
        """As for credentials that may only read. A restore does not wait then."""
        self.refuses = lambda method, key: method == "PUT" and "/claims/" in key

    def perform(self, method, key, query, body):
        if "object-lock" in query:
            if not self.has_object_lock:
                return 404, b"<Error><Code>ObjectLockConfigurationNotFoundError</Code></Error>"
            rule = b"<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule>"
            settings = b"<ObjectLockEnabled>Enabled</ObjectLockEnabled>" + (rule if self.has_default_retention else b"")
            return 200, b"<ObjectLockConfiguration>" + settings + b"</ObjectLockConfiguration>"
        if "uploads" in query:
            return 200, b"<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>"
        if method == "PUT" and "partNumber" in query:
            self.parts[key, int(query["partNumber"])] = body
        elif method == "POST":
            self.change(key, b"".join(part for (name, _), part in sorted(self.parts.items()) if name == key))
        elif method == "PUT":
            self.change(key, body)
        elif method == "DELETE" and "versionId" in query:
            self.versions[key].pop(query["versionId"], None)
            self.show(key, next(reversed(self.versions[key].values()), None))
            return 204, b""
        elif method == "DELETE":
            self.change(key, None)
            return 204, b""
        elif "list-type" in query:
            self.listings.append(query.get("prefix", ""))
            names = [
                name[len(key) :] for name in sorted(self.objects) if name.startswith(key + query.get("prefix", ""))
            ]
            contents = "".join(f"<Contents><Key>{escape(name)}</Key></Contents>" for name in names)
            return 200, f"<ListBucketResult><IsTruncated>false</IsTruncated>{contents}</ListBucketResult>".encode()
        elif key not in self.objects:
            return 404, b"<Error><Code>NoSuchKey</Code></Error>"
        else:
            return 200, self.objects[key]
        return 200, b""

    def close(self):
        self.server.server_close()
