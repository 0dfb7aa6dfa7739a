"""Runs librdkafka's mock Kafka cluster in a separate process, which tests control by sending lines of JSON.

The mock keeps messages and committed offsets in memory, up to 5 MB per partition. A broker that is "down" refuses
connections. The mock cannot delete topics, limit request sizes or check passwords, so `Front` adds these behaviours of
Kafka 4.4."""
import base64
import contextlib
import ctypes
import json
import socket
import socketserver
import struct
import subprocess
import sys
import threading
import time

import oklog

LIBRARY = "librdkafka.so.1"
PRODUCER = 0
END, TOPIC, PARTITION, VALUE, KEY, MSGFLAGS, TIMESTAMP, HEADER = 0, 1, 3, 4, 5, 7, 8, 9  # rd_kafka_vtype_t
COPY = 2  # RD_KAFKA_MSG_F_COPY
# Kafka's request types.
PRODUCE, FETCH, METADATA, FIND_COORDINATOR = 0, 1, 3, 10
SASL_HANDSHAKE, API_VERSIONS, INIT_PRODUCER_ID, SASL_AUTHENTICATE = 17, 18, 22, 36
# Kafka's error codes.
MSG_SIZE_TOO_LARGE, NOT_ENOUGH_REPLICAS, TOPIC_DENIED, GROUP_DENIED, CLUSTER_DENIED, LOGIN_FAILED = 10, 19, 29, 30, 31, 58
ILLEGAL_SASL_STATE = 34
FLUSH_MS = 30_000


def there():
    try:
        ctypes.CDLL(LIBRARY)
        return True
    except OSError:
        return False


def version():
    """Returns librdkafka's version, such as (2, 0, 2)."""
    return tuple(ctypes.CDLL(LIBRARY).rd_kafka_version().to_bytes(4, "big")[:3])


def commit_marker(topic, partition):
    """Returns a Produce request that contains one control batch."""
    record = b"\0\0\0\x08\0\0\0\x01\x0c\0\0\0\0\0\0\0"  # key: version 0, "commit"
    record = bytes([2 * len(record)]) + record
    control = 0x30  # The flags for a transactional control batch.
    batch = struct.pack(">hiqqqhii", control, 0, 0, 0, 1, 0, -1, 1) + record
    batch = struct.pack(">qiibI", 0, len(batch) + 9, 0, 2, 0) + batch
    request = struct.pack(">hhih", PRODUCE, 3, 1, -1) + struct.pack(">hhii", -1, -1, 1000, 1)
    request += struct.pack(">h", len(topic)) + topic + struct.pack(">iii", 1, partition, len(batch)) + batch
    return struct.pack(">i", len(request)) + request


class Broker:
    """The interface through which tests control the mock cluster."""

    def __init__(self, brokers=1):
        self.process = subprocess.Popen([sys.executable, __file__, str(brokers)], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True)
        self.address = self.process.stdout.readline().strip()
        self.lock = threading.Lock()

    def do(self, what, **how):
        with self.lock:
            self.process.stdin.write(json.dumps({"do": what, **how}) + "\n")
            self.process.stdin.flush()
            answer = self.process.stdout.readline().strip()
        if answer != "done":
            raise AssertionError(f"{what}: {answer or 'the broker has ended'}")

    def make_topic(self, name, partitions=1):
        self.do("topic", name=name, partitions=partitions)

    def down(self):
        self.do("down")

    def up(self):
        self.do("up")

    def refuse(self, request, *errors):
        """Makes the next requests of type `request` fail with `errors`. Both are numeric codes from the Kafka
        protocol."""
        self.do("refuse", request=request, errors=errors)

    def keep_refusing(self, request, error):
        self.refuse(request, *[error] * 10_000)

    def stop_refusing(self, request):
        self.do("accept", request=request)

    def end_transaction(self, topic, partition=0):
        """Writes a transaction's commit marker, which occupies an offset but is not a message."""
        host, port = self.address.split(":")
        with socket.create_connection((host, int(port)), timeout=oklog.PATIENCE) as s:
            s.sendall(commit_marker(topic.encode(), partition))
            s.recv(1)

    def send(self, topic, *messages, partition=0):
        """Sends messages, each given as a value or as a dict of value, key, headers and ms. A value of None is a
        tombstone."""
        def text(value):
            return None if value is None else base64.b64encode(value).decode()
        for m in messages:
            m = m if isinstance(m, dict) else {"value": m}
            headers = [[name, text(value)] for name, value in m.get("headers", [])]
            self.do("send", topic=topic, partition=partition, value=text(m["value"]), key=text(m.get("key")),
                    headers=headers, ms=m.get("ms", int(time.time() * 1000)))
        self.do("flush")

    def kcat(self, topic, lines, *flags):
        """Sends each line as one message, using kcat. If the broker is down, this waits for it to return."""
        subprocess.run(["kcat", "-P", "-E", "-b", self.address, "-t", topic, *flags], input=b"".join(x + b"\n" for x in lines),
                       check=True, timeout=oklog.PATIENCE, capture_output=True)

    def lines(self, topic, *flags):
        """Returns all messages in the topic. A message appears twice if its producer resent it after getting no
        response."""
        done = subprocess.run(["kcat", "-C", "-b", self.address, "-t", topic, "-o", "beginning", "-e", "-q", *flags], check=True,
                              timeout=oklog.PATIENCE, capture_output=True)
        return done.stdout.splitlines()

    def stop(self):
        self.process.stdin.close()
        self.process.stdout.close()
        self.process.wait()


def read_frame(stream):
    size = stream.read(4)
    if len(size) < 4:
        raise ConnectionError("the connection was closed")
    return stream.read(int.from_bytes(size, "big"))


def frame(data):
    return struct.pack(">i", len(data)) + data


def string(text):
    return struct.pack(">h", len(text)) + text.encode()


def api_versions(newest):
    """Returns the body of an ApiVersions response, given the newest version of each request type."""
    versions = b"".join(struct.pack(">hhhx", request, 0, version) for request, version in newest.items())
    return struct.pack(">hB", 0, len(newest) + 1) + versions + bytes(5)


class Front(socketserver.ThreadingTCPServer):
    """A proxy for a mock broker. Clients that connect to `address` send all of their requests through it."""
    daemon_threads = True

    def __init__(self, broker):
        super().__init__(("127.0.0.1", 0), None)
        self.broker = broker
        self.address = self.advertised = "%s:%d" % self.server_address
        self.request_bytes_max = None  # Larger writes are rejected, as with the topic setting max.message.bytes.
        self.rejects_logins = False
        self.expects_logins = True  # A listener without SASL rejects the handshake.
        self.is_controller = False  # A KRaft controller supports none of the requests that clients need.
        self.produced = 0  # The number of Produce requests.
        self.fetched_by = []  # The connection of each Fetch request.
        self.fetched_bytes = 0  # The total size of the Fetch responses.
        self.replaced = {}
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def stop(self):
        self.shutdown()
        self.server_close()

    def recreate(self, topic, successor):
        """Replaces a topic with another one, whose name must have the same length. The committed offsets are lost too."""
        self.replaced = {string(topic): string(successor)}

    def finish_request(self, request, client_address):
        with contextlib.suppress(OSError, ValueError), oklog.connect(self.broker.address) as mock:
            for side in (request, mock):
                side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with request.makefile("rb") as requests, mock.makefile("rb") as responses:
                while True:
                    asked = read_frame(requests)
                    kind = int.from_bytes(asked[:2], "big")
                    if kind == FETCH:
                        self.fetched_by.append(client_address)
                    response = self.reject_login(kind, asked) if self.rejects_logins else self.relay(kind, asked, mock, responses)
                    if kind == FETCH:
                        self.fetched_bytes += len(response)
                    request.sendall(frame(response))

    def relay(self, kind, asked, mock, responses):
        if self.is_controller and kind == API_VERSIONS:
            return asked[4:8] + api_versions({FETCH: 11, API_VERSIONS: 3})
        if kind == PRODUCE:
            self.produced += 1
            if self.request_bytes_max and len(asked) > self.request_bytes_max:
                self.broker.refuse(PRODUCE, MSG_SIZE_TOO_LARGE)
        replaced = self.replaced
        for old, new in replaced.items():
            asked = asked.replace(old, new)
        mock.sendall(frame(asked))
        response = read_frame(responses)
        for old, new in replaced.items():
            response = response.replace(new, old)
        own, advertised = (b"127.0.0.1" + struct.pack(">i", oklog.place(a)[1]) for a in (self.broker.address, self.advertised))
        return response.replace(own, advertised)

    def reject_login(self, kind, asked):
        if kind == SASL_HANDSHAKE and not self.expects_logins:
            return asked[4:8] + struct.pack(">hi", ILLEGAL_SASL_STATE, 0)
        supported = {PRODUCE: 7, FETCH: 11, METADATA: 2, SASL_HANDSHAKE: 1, API_VERSIONS: 3, SASL_AUTHENTICATE: 0}
        return asked[4:8] + {
            API_VERSIONS: api_versions(supported),
            SASL_HANDSHAKE: struct.pack(">hi", 0, 2) + string("PLAIN") + string("SCRAM-SHA-512"),
            SASL_AUTHENTICATE: struct.pack(">h", LOGIN_FAILED) + string("Authentication failed: Invalid username or password")
            + bytes(4),
        }[kind]


class Cluster:
    """The mock cluster itself, which runs in the child process."""

    def __init__(self, brokers):
        self.lib = ctypes.CDLL(LIBRARY)
        for name in ("conf_new", "new", "mock_cluster_new", "mock_cluster_bootstraps"):
            getattr(self.lib, "rd_kafka_" + name).restype = ctypes.c_void_p
        self.lib.rd_kafka_err2str.restype = ctypes.c_char_p
        self.brokers = brokers
        self.cluster = ctypes.c_void_p(self.lib.rd_kafka_mock_cluster_new(self.producer({}), brokers))
        self.address = ctypes.string_at(self.lib.rd_kafka_mock_cluster_bootstraps(self.cluster)).decode()
        self.sender = self.producer({"bootstrap.servers": self.address, "message.max.bytes": "8000000"})

    def producer(self, settings):
        conf = ctypes.c_void_p(self.lib.rd_kafka_conf_new())
        why = ctypes.create_string_buffer(512)
        for name, value in {"log_level": "0", **settings}.items():
            if self.lib.rd_kafka_conf_set(conf, name.encode(), value.encode(), why, len(why)) != 0:
                raise ValueError(why.value)
        return ctypes.c_void_p(self.lib.rd_kafka_new(PRODUCER, conf, why, len(why)))

    def do(self, what):
        lib = self.lib
        if what["do"] == "topic":
            return lib.rd_kafka_mock_topic_create(self.cluster, what["name"].encode(), what["partitions"], 1)
        if what["do"] in ("down", "up"):
            change = getattr(lib, "rd_kafka_mock_broker_set_" + what["do"])
            return max(change(self.cluster, n + 1) for n in range(self.brokers))
        if what["do"] == "refuse":
            errors = (ctypes.c_int * len(what["errors"]))(*what["errors"])
            lib.rd_kafka_mock_push_request_errors_array(self.cluster, what["request"], ctypes.c_size_t(len(errors)), errors)
            return 0
        if what["do"] == "accept":
            lib.rd_kafka_mock_clear_request_errors(self.cluster, what["request"])
            return 0
        if what["do"] == "flush":
            return lib.rd_kafka_flush(self.sender, FLUSH_MS)
        return self.send(**{k: v for k, v in what.items() if k != "do"})

    def send(self, topic, partition, value, key, headers, ms):
        def data(encoded):
            if encoded is None:
                return ctypes.c_void_p(None), ctypes.c_size_t(0)
            held = base64.b64decode(encoded)
            return ctypes.c_char_p(held), ctypes.c_size_t(len(held))
        said = [TOPIC, ctypes.c_char_p(topic.encode()), PARTITION, ctypes.c_int32(partition), VALUE, *data(value),
                TIMESTAMP, ctypes.c_int64(ms), MSGFLAGS, COPY]
        if key is not None:
            said += [KEY, *data(key)]
        for name, content in headers:
            said += [HEADER, ctypes.c_char_p(name.encode()), *data(content)]
        return self.lib.rd_kafka_producev(self.sender, *said, END)


def main():
    cluster = Cluster(int(sys.argv[1]))
    print(cluster.address, flush=True)
    for line in sys.stdin:
        error = cluster.do(json.loads(line))
        print("done" if error == 0 else cluster.lib.rd_kafka_err2str(error).decode(), flush=True)


if __name__ == "__main__":
    main()
