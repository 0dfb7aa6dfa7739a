"""Runs rsyslog in its usual lossless setup, with imfile, a synced disk queue, and RELP to a second rsyslog."""
# mypy: allow-untyped-calls
import pathlib
import shutil
import subprocess
import tempfile
import time

from node_under_test import cpu_seconds, memory
from ports import free_port

PROGRAM = "/usr/sbin/rsyslogd"

SENDER = """
global(workDirectory="{dir}/state")
module(load="imfile")
module(load="omrelp")
template(name="line" type="string" string="<13>%timestamp% %hostname% bench:%msg%")
ruleset(name="out") {{
  action(type="omrelp" target="127.0.0.1" port="{port}" template="line" queue.type="Disk" queue.filename="queue"
         queue.syncQueueFiles="on" queue.dequeueBatchSize="1024" action.resumeRetryCount="-1")
}}
input(type="imfile" File="{files}" Tag="bench" ruleset="out")
"""
RECEIVER = """
global(workDirectory="{dir}/state")
module(load="imrelp")
template(name="line" type="string" string="%msg%\\n")
ruleset(name="in") {{ action(type="omfile" file="{dir}/received" template="line" sync="on") }}
input(type="imrelp" port="{port}" ruleset="in")
"""


class Rsyslog:
    def __init__(self, text: str, **values: object) -> None:
        self.dir = pathlib.Path(tempfile.mkdtemp(prefix="oklog-bench-rsyslog."))
        (self.dir / "state").mkdir()
        config = self.dir / "conf"
        config.write_text(text.format(dir=self.dir, **values))
        self.process = subprocess.Popen([PROGRAM, "-n", "-f", config, "-i", self.dir / "pid"], stderr=subprocess.DEVNULL)

    def __enter__(self) -> "Rsyslog":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        shutil.rmtree(self.dir, ignore_errors=True)


def send(files: str, lines: int, limit: float = 30) -> tuple[int, float, float, int]:
    """Returns the lines received, the elapsed seconds, and the sender's CPU seconds and peak memory. It stops after
    `limit` seconds even if some lines have not arrived."""
    port = free_port()
    with Rsyslog(RECEIVER, port=port) as receiver:
        begun = time.monotonic()
        with Rsyslog(SENDER, port=port, files=files) as sender:
            received, count, read = receiver.dir / "received", 0, 0
            while count < lines and time.monotonic() - begun < limit:
                time.sleep(0.05)
                if received.exists():
                    with open(received, "rb") as new:
                        new.seek(read)
                        while piece := new.read(1 << 20):
                            read += len(piece)
                            count += piece.count(b"\n")
            pid = sender.process.pid
            return count, time.monotonic() - begun, cpu_seconds(pid), memory(pid, "VmHWM")
