"""Reserves loopback ports for servers that cannot choose their own, or that must keep them across a restart."""
import random
import socket

# The kernel never assigns these ports, because they are below the ephemeral range. The process tests use lower ones.
PORTS = range(28000, 30000)


def free_port() -> int:
    """Returns a TCP and UDP port that no other benchmark will use until this process ends."""
    for port in random.SystemRandom().sample(PORTS, len(PORTS)):
        with socket.socket(socket.AF_UNIX) as lock, socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
            try:
                lock.bind(f"\0oklog-bench-port-{port}")
                tcp.bind(("127.0.0.1", port))
                udp.bind(("127.0.0.1", port))
            except OSError:
                continue
            lock.detach()  # This leaves the lock open.
            return port
    raise SystemExit(f"All ports from {PORTS[0]} to {PORTS[-1]} are in use.")
