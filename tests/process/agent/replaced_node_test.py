"""Tests what an agent reports if another node takes over the address of an ingester that it knew."""
import os
import pathlib
import signal
import unittest

import oklog
from agent_case import AgentCase


class ReplacedNode(AgentCase):
    def start_node(self, name, *flags):
        where = os.path.join(self.where, name)
        os.mkdir(where)
        return self.node(*flags, where=where).start()

    def test_the_agent_logs_why_it_does_not_use_the_address(self):
        durable = ("-ingest.durable", oklog.free_address())
        first = self.start_node("first")
        second = self.start_node("second", *durable, "-peer", first.addresses["cluster"])
        flags = ("-file", self.append("app.log", "hello\n"), first.durable)
        agent = self.agent(*flags)
        known = pathlib.Path(self.where, "spool", "cluster")
        oklog.until(lambda: known.exists() and known.read_text().count("member") == 2, "the agent to learn of the second node")

        # The agent logs repeated failures less often, so it is paused until the new node listens.
        agent.send_signal(signal.SIGSTOP)
        first.kill()
        second.kill()
        self.start_node("third", *durable)
        agent.send_signal(signal.SIGCONT)
        self.append("app.log", "again\n")
        self.until_logged("a different node now uses this address")


if __name__ == "__main__":
    unittest.main()
