"""Runs real S3 servers on free loopback ports. s3rver (from npm) validates little, Ceph's gateway validates requests
strictly, and MinIO supports versioning and object locks.

    server = s3_servers.S3rver(directory).start()
    oklog.Node(where, flags=server.node_flags(), env=server.env())
    ...
    server.stop()"""
import base64
import hashlib
import os
import shutil
import socket
import subprocess
import urllib.parse
import uuid
import xml.etree.ElementTree as ElementTree

import npm_clients
import oklog

BUCKET = "logs"


class Server:
    """The base class of the S3 servers. It sends requests with curl, so that they do not depend on oklog's signing
    code."""

    key_id = secret = ""

    def __init__(self, where):
        self.where = where
        self.port = oklog.free_port()
        self.processes = []
        os.makedirs(where, exist_ok=True)

    @property
    def endpoint(self):
        return f"http://127.0.0.1:{self.port}"

    def env(self):
        return {"AWS_ACCESS_KEY_ID": self.key_id, "AWS_SECRET_ACCESS_KEY": self.secret, "AWS_SESSION_TOKEN": "",
                "AWS_REGION": "us-east-1"}

    def flags(self):
        return ["-bucket.endpoint", self.endpoint]

    def node_flags(self, prefix="prod"):
        return ["-bucket", f"s3://{BUCKET}/{prefix}", *self.flags()]

    def spawn(self, *command, env=None):
        with open(os.path.join(self.where, "server.log"), "ab") as log:
            self.processes.append(subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.where,
                                                   env=env))

    def log(self):
        with open(os.path.join(self.where, "server.log"), errors="replace") as log:
            return log.read()

    def wait_for(self, condition, what):
        def ready():
            if any(p.poll() is not None for p in self.processes):
                raise AssertionError("the S3 server has ended:\n" + self.log()[-4000:])
            return condition()
        return oklog.until(ready, what, patience=3 * oklog.PATIENCE)

    def stop(self):
        for process in reversed(self.processes):
            process.kill()
            process.wait()
        self.processes = []

    def request(self, method, target, body=b"", headers=()):
        """Returns the status and the body of the response. The status is 0 if the server does not respond."""
        sending = ["--data-binary", "@-", "-H", "Content-Type: application/octet-stream"] if method == "PUT" else []
        sending += [word for header in headers for word in ("-H", header)]
        done = subprocess.run(["curl", "-s", "--noproxy", "*", "-m", "30", "-X", method, "-w", "%{http_code}", *sending,
                               "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{self.key_id}:{self.secret}",
                               "-H", "x-amz-content-sha256: " + hashlib.sha256(body).hexdigest(),
                               f"{self.endpoint}/{BUCKET}{target}"], input=body, capture_output=True, check=False)
        return int(done.stdout[-3:]), done.stdout[:-3]

    def keys(self, part=""):
        """Returns all keys that contain `part`."""
        found, after = [], ""
        while True:
            page = ElementTree.fromstring(self.wait_for(lambda: self.page_after(after), "a listing"))
            found += [key.text for key in page.iterfind("{*}Contents/{*}Key")]
            if page.findtext("{*}IsTruncated") != "true":
                return [key for key in found if part in key]
            after = found[-1]

    def page_after(self, key):
        """Returns the listing page after `key`, or None on failure. s3rver fails whenever an object changes during a
        listing."""
        status, text = self.request("GET", "?list-type=2" + (key and "&start-after=" + urllib.parse.quote(key, safe="")))
        return text if status == 200 else None

    def get(self, key):
        status, body = self.request("GET", "/" + key)
        assert status == 200, body
        return body

    def put(self, key, body):
        status, said = self.request("PUT", "/" + key, body)
        assert status == 200, said

    def delete(self, key):
        status, said = self.request("DELETE", "/" + key)
        assert status == 204, said


S3RVER_PATCHES = """
// s3rver removes empty directories, and crashes if an upload is about to write into one.
require("fs").rmdir = (path, done) => done();

// S3 stores nothing of an interrupted upload, but s3rver overwrites the object with the part that it received.
const { Readable } = require("stream");
const Store = require(require("path").join(process.argv[1], "../../lib/stores/filesystem.js"));
const putObject = Store.prototype.putObject;
Store.prototype.putObject = async function (object) {
  if (!Buffer.isBuffer(object.content)) {
    const chunks = [];
    await new Promise((done, fail) => object.content.on("data", (c) => chunks.push(c)).on("end", done).on("error", fail));
    object.content = Readable.from(chunks);
  }
  return putObject.call(this, object);
};
"""


class S3rver(Server):
    """The s3rver server, which ignores hashes and conditional headers. After stop(), it can be restarted with the
    same objects and port."""

    key_id = secret = "S3RVER"

    def start(self, *flags):
        npm_clients.install()
        program = npm_clients.HOME / "node_modules" / "s3rver" / "bin" / "s3rver.js"
        with open(os.path.join(self.where, "patches.js"), "w") as script:
            script.write(S3RVER_PATCHES)
        # s3rver needs the legacy provider because it encrypts continuation tokens with DES.
        self.spawn("node", "--openssl-legacy-provider", "--require", "./patches.js", str(program), "--silent",
                   "--directory", "objects", "--address", "127.0.0.1", "--port", str(self.port), "--no-vhost-buckets", *flags,
                   "--configure-bucket", BUCKET)
        self.wait_for(self.listens, "s3rver")
        return self

    def listens(self):
        with socket.socket() as s:
            return s.connect_ex(("127.0.0.1", self.port)) == 0


class Minio(Server):
    """A MinIO server with a versioned bucket and an encryption key named "logs-key"."""

    key_id, secret = "test-key-id", "test-secret-key"

    @staticmethod
    def installed():
        return shutil.which("minio") is not None

    def start(self, lock=False):
        env = {"PATH": os.environ["PATH"], "HOME": self.where, "MINIO_ROOT_USER": self.key_id, "MINIO_ROOT_PASSWORD": self.secret,
               "MINIO_UPDATE": "off", "MINIO_BROWSER": "off",
               "MINIO_KMS_SECRET_KEY": "logs-key:" + base64.b64encode(bytes(range(32))).decode()}
        self.spawn("minio", "server", "--quiet", "--address", f"127.0.0.1:{self.port}", "objects", env=env)
        headers = ["x-amz-bucket-object-lock-enabled: true"] if lock else []
        self.wait_for(lambda: self.request("PUT", "", headers=headers)[0] == 200, "MinIO")
        if lock:
            self.configure("object-lock", "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>"
                           "<DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule>"
                           "</ObjectLockConfiguration>")
        else:
            self.configure("versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
        return self

    def configure(self, what, text):
        md5 = base64.b64encode(hashlib.md5(text.encode()).digest()).decode()
        status, said = self.request("PUT", f"?{what}=", text.encode(), ["Content-MD5: " + md5])
        assert status == 200, said

    def versions(self, key, kind="Version"):
        """Returns the version IDs of an object. Pass `kind="DeleteMarker"` to list its delete markers instead."""
        status, text = self.request("GET", "?prefix=" + urllib.parse.quote(key, safe="") + "&versions=")
        assert status == 200, text
        return [one.text for one in ElementTree.fromstring(text).iterfind("{*}" + kind + "/{*}VersionId")]


class Ceph(Server):
    """A Ceph cluster with one monitor, one in-memory OSD and the S3 gateway."""

    key_id, secret = "test-key-id", "test-secret-key"

    @staticmethod
    def installed():
        return all(shutil.which(program) for program in ("radosgw", "ceph-mon", "ceph-osd", "ceph"))

    def run(self, program, *args):
        done = subprocess.run([program, "-c", self.conf, *args], capture_output=True, text=True, timeout=2 * oklog.PATIENCE,
                              cwd=self.where, check=False)
        if done.returncode != 0:
            raise AssertionError(f"{program} {' '.join(args)}:\n{done.stdout}{done.stderr}")

    def configure(self, cluster, monitor):
        self.conf = os.path.join(self.where, "ceph.conf")
        settings = {
            "fsid": cluster, "mon host": monitor, "public addr": "127.0.0.1", "cluster addr": "127.0.0.1",
            "ms bind msgr1": "false", "keyring": f"{self.where}/keyring", "run dir": self.where, "admin socket": '""',
            "log file": '""', "mon cluster log file": "/dev/null", "crash dir": self.where, "mon data": f"{self.where}/mon",
            "osd data": f"{self.where}/osd", "rgw data": self.where, "mon data avail crit": 0,
            "osd objectstore": "memstore", "memstore device bytes": 4 << 30, "osd pool default size": 1,
            "osd pool default pg num": 1, "osd pool default pgp num": 1, "osd crush chooseleaf type": 0,
            "mon allow pool size one": "true", "paxos propose interval": 0.05,
            "rgw frontends": f"beast endpoint=127.0.0.1:{self.port}", "rgw thread pool size": 16,
        }
        with open(self.conf, "w") as conf:
            conf.write("[global]\n" + "".join(f"{name} = {value}\n" for name, value in settings.items()))

    def start(self):
        cluster, osd, monitor = str(uuid.uuid4()), str(uuid.uuid4()), f"[v2:127.0.0.1:{oklog.free_port()}]"
        self.configure(cluster, monitor)
        everything = ["--cap", "mon", "allow *", "--cap", "osd", "allow *"]
        self.run("ceph-authtool", "--create-keyring", "keyring", "--gen-key", "-n", "mon.", "--cap", "mon", "allow *")
        for name in ("client.admin", "osd.0"):
            self.run("ceph-authtool", "keyring", "--gen-key", "-n", name, *everything)
        self.run("monmaptool", "--create", "--addv", "a", monitor, "--fsid", cluster, "monmap")
        self.run("ceph-mon", "--mkfs", "-i", "a", "--monmap", "monmap")
        self.spawn("ceph-mon", "-c", self.conf, "-f", "-i", "a", "--public-addrv", monitor)
        self.run("ceph", "osd", "create", osd)
        os.makedirs(os.path.join(self.where, "osd"))
        self.run("ceph-osd", "--mkfs", "-i", "0", "--osd-uuid", osd)
        self.spawn("ceph-osd", "-c", self.conf, "-f", "-i", "0")
        self.run("radosgw-admin", "user", "create", "--uid", "test", "--display-name", "test", "--access-key", self.key_id,
                 "--secret", self.secret)
        self.spawn("radosgw", "-c", self.conf, "-f")
        self.wait_for(lambda: self.request("PUT", "")[0] == 200, "Ceph's gateway")
        return self
