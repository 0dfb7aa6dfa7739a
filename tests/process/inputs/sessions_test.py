"""Tests acknowledged sessions against the real binary, using the examples in docs/reference/protocol.md and
connections that break at every possible byte."""
import os
import pathlib
import re
import socket
import struct
import subprocess
import time
import unittest

import oklog
from tour import pattern_of, read_tour

TOP = pathlib.Path(__file__).resolve().parents[3]
TOOL = os.environ.get("SESSION_BYTES")


def session_bytes(stream, blocks, lines, size, *again):
    """Returns a list of byte strings, which holds a stream's announcement followed by its blocks."""
    made = subprocess.run([TOOL, str(int(time.time() * 1000)), str(stream), str(blocks), str(lines), str(size), *again],
                          capture_output=True, check=True)
    parts, at = [], 0
    for size_of_part in map(int, made.stderr.split()):
        parts.append(made.stdout[at:at + size_of_part])
        at += size_of_part
    return parts


class Session:
    def __init__(self, address):
        self.socket = oklog.connect(address)
        self.socket.sendall(b"OKLOG/2 ack=durable enc=blocks\n")
        self.heard = self.socket.makefile("rb")
        assert self.heard.readline().startswith(b"OK ")

    def reset(self):
        """Resets the connection, as a firewall does after it has dropped the connection's state."""
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.heard.close()
        self.socket.close()

    def end(self):
        self.socket.shutdown(socket.SHUT_WR)
        rest = self.heard.read()
        self.heard.close()
        self.socket.close()
        return rest


class Sessions(oklog.Case):
    def test_the_examples_on_the_protocol_page_work(self):
        n = self.node().start()
        steps = read_tour((TOP / "docs/reference/protocol.md").read_text(), "sessions")
        self.assertGreater(len(steps), 3, "the transcripts are gone")
        ports = {"7651": n.fast, "7652": n.durable}
        env = oklog.environment({"OKLOG_STORE": n.api, "PATH": os.path.dirname(oklog.BIN) + ":" + os.environ["PATH"]})
        for command, expected in steps:
            told = re.sub(r"localhost (765\d)", lambda m: ports[m.group(1)].replace(":", " "), command)
            printed = subprocess.run(["bash", "-c", told], capture_output=True, env=env, timeout=oklog.PATIENCE).stdout.decode()
            self.assertTrue(pattern_of(expected).fullmatch(printed), f"$ {told}\n{printed}")

    def test_lines_are_stored_exactly_once_if_an_ingest_session_is_interrupted_at_any_byte_and_then_resent(self):
        n = self.node(*oklog.QUICK).start()
        streams, blocks, step = 64, 16, 64
        for stream in range(1, streams + 1):
            whole = b"".join(session_bytes(stream, blocks, 30, 60))
            # Interrupt the session at every 64th byte, at different offsets for each stream, and then send it in
            # full.
            for cut in range(stream % step, len(whole), step):
                s = Session(n.fast if cut % 2 else n.durable)
                s.socket.sendall(whole[:cut])
                s.reset()
            last = Session(n.durable)
            last.socket.sendall(whole.replace(b"\nBLOCK ", b"\nAGAIN ", 1))
            self.assertRegex(last.end(), rb"ACK %d\n\Z" % blocks)
        self.assertGreater(len(whole), 8000)
        lines = n.lines("-topic", "web").splitlines()
        self.assertEqual(len(lines), streams * blocks * 30)
        self.assertEqual(len(set(lines)), len(lines))


if __name__ == "__main__":
    unittest.main()
