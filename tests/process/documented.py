"""Extracts commands and third-party settings from the manual, so that the tests run exactly what users copy.

In the manual, a `<!-- NAME -->` marker precedes each block of settings. The settings send lines to the host n1,
usually on port 7650."""
import pathlib
import re
import shlex

import oklog

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
PAGES = ("docs/agent.md", "docs/shippers.md", "docs/reference/agents.md", "docs/reference/brokers.md",
         "docs/reference/otlp.md", "docs/reference/senders.md", "docs/reference/syslog.md")
TEXT = "".join((TOP / page).read_text(encoding="utf-8") for page in PAGES)


def settings(name: str, address: str, shown: int = 7650) -> str:
    """Returns the named block of settings, with n1 and the port `shown` replaced by `address`."""
    found = re.search(rf"<!-- {re.escape(name)} -->\n+```\w*\n(.*?)^```", TEXT, re.S | re.M)
    if found is None:
        raise AssertionError(f"none of {PAGES} has settings for {name}")
    host, port = oklog.place(address)
    return re.sub(r"\bn1\b", host, found.group(1)).replace(str(shown), str(port))


def agent(begins: str, where: str, ingester: str, instead: dict[str, str]) -> list[str]:
    """Returns the arguments, without `oklog`, of the manual's `oklog forward` command that starts with `begins`.

    The spool is placed in `where`, n1 is replaced by `ingester`, and the replacements in `instead` are applied."""
    return command("oklog forward " + begins, {**instead, " n1": f" -spool {where}/spool tcp://{ingester}"})[1:]


def command(begins: str, instead: dict[str, str]) -> list[str]:
    """Returns the words of the manual's command that starts with `begins`, after applying the replacements in
    `instead`.

    Fails if the command does not contain one of the strings to be replaced."""
    found = re.search("^" + re.escape(begins) + ".*$", TEXT, re.M)
    if found is None:
        raise AssertionError(f"none of {PAGES} has a command that begins with {begins}")
    line = found.group()
    for shown, here in instead.items():
        if shown not in line:
            raise AssertionError(f"{line} does not name {shown}")
        line = line.replace(shown, here)
    return shlex.split(line, comments=True)
