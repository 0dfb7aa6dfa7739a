"""Runs the commands in the manual that no script in tours/ covers, and sets up the files and servers that they need.

Also checks that oklog can parse every command line in the manual, including those that would need a cluster, a
message queue or root to run."""
import http.server
import json
import os
import pathlib
import re
import shlex
import subprocess
import threading
import time
import unittest

import issuer
import oklog
from tour import read_tour

TOP = pathlib.Path(__file__).resolve().parents[3]
PAGES = [TOP / "README.md", *sorted(TOP.glob("docs/**/*.md"))]
WRITTEN = {TOP / f"docs/reference/{name}.md" for name in ("flags", "losses", "metrics", "routes")}  # These are generated.
# This matches code blocks in every language. If it skipped some, it would mistake their closing fences for opening
# ones.
BLOCK = re.compile(r"^```([^\n]*)\n(.*?)^```", re.S | re.M)
ANY_BLOCK = re.compile(r"^```.*?^```", re.S | re.M)
CONFIG = re.compile(r"^```yaml\n((?:inputs|ingesters):.*?)^```", re.S | re.M)
SPAN = re.compile(r"`([^`\n]+)`")
COMMAND = re.compile(r"(?<![\w./-])oklog(?= [a-z])(?! oklog )")  # In `exec oklog oklog`, the first is a container.
WORD = re.compile(r"""(?!\d>)(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\|&;<>()])+""")
NO_FLAG = "--no-such-flag"
REFUSED = "flag provided but not defined: -no-such-flag"
# The first four commands have no flags, and "oklog gossip" is the name of a key.
NO_COMMANDS = {"help", "version", "completion", "manual", "gossip"}


def shown_lines(text: str) -> list[str]:
    """Returns the lines that a reader might type: commands in code blocks, and inline code that begins with
    "oklog"."""
    lines = []
    for kind, block in BLOCK.findall(text):
        rows = block.replace("\\\n", " ").splitlines()
        if kind == "console":
            rows = [row[2:] for row in rows if row.startswith("$ ")]
        lines += rows if kind in ("sh", "console") else []
    spans = [span for span in SPAN.findall(ANY_BLOCK.sub("", text)) if span.startswith("oklog ")]
    return lines + [span for span in spans if "..." not in span]


def commands_in(line: str) -> list[list[str]]:
    """Returns the arguments of each oklog command in the line, up to the next shell operator or redirection."""
    found = []
    line = re.sub(r"(?<=\s)#\s.*", "", line)
    for start in COMMAND.finditer(line):
        at, words = start.end(), []
        while word := WORD.match(line, at + len(line[at:]) - len(line[at:].lstrip())):
            words += [] if word.group().startswith('"${@') else ["".join(shlex.split(word.group()))]
            at = word.end()
        found.append(words)
    return found


def refusal(words: list[str]) -> str:
    """Returns the error with which oklog rejects these arguments, or an empty string if they are valid.

    An unknown flag is appended so that the command never runs. It is appended twice, because the preceding flag may
    consume the first one as its value."""
    files = ["/dev/null" if before == "-config" and "://" not in word else word for before, word in zip(["", *words], words)]
    done = oklog.run(*files, NO_FLAG, NO_FLAG)
    said = done.stderr.decode(errors="replace")
    return "" if REFUSED in said else said.splitlines()[0]


class EveryDocument(unittest.TestCase):
    maxDiff = None

    def test_oklog_can_parse_every_command_line_in_the_manual(self) -> None:
        known = re.findall(r"^  ([a-z]+) {2,}", oklog.run("help", "-all").stdout.decode(), re.M)
        known += ["keep", "standing", "transfer"]  # Steps that are run with an older version need the older names.
        used: dict[str, list[tuple[str, list[str]]]] = {}
        for page in PAGES:
            for line in shown_lines(page.read_text(encoding="utf-8")) if page not in WRITTEN else []:
                for verb, *words in commands_in(line):
                    used.setdefault(verb, []).append((f"{page.relative_to(TOP)}: oklog {verb} {shlex.join(words)}", words))
        self.assertGreater(sum(map(len, used.values())), 100, "the commands are gone")
        self.assertEqual(set(used) - set(known) - NO_COMMANDS, set(), used)
        wrong = []
        for verb in set(used) & set(known):
            # To save time, parse all uses of a command in one call. Check them individually only if that call fails.
            if refusal([verb, *(word for _, words in used[verb] for word in words)]):
                wrong += [f"{where}: {why}" for where, words in used[verb] if (why := refusal([verb, *words]))]
        self.assertEqual("\n".join(wrong), "")

    def test_each_flag_mentioned_in_the_manual_exists(self) -> None:
        """Checks flags with a dot in their name, such as `-store.path`. A flag may belong to any command."""
        known = set(re.findall(r"^\* `(-[^` =]+)", oklog.run("manual", "markdown").stdout.decode(), re.M))
        for page in PAGES:
            text = ANY_BLOCK.sub("", page.read_text(encoding="utf-8"))
            for flag in re.findall(r"`(-[a-z]+[.][a-z.-]*[a-z])(?=[ `=])", text):
                self.assertIn(flag, known, page.relative_to(TOP))

    def test_each_script_mentioned_in_the_manual_exists(self) -> None:
        for page in PAGES:
            for line in shown_lines(page.read_text(encoding="utf-8")):
                for path in re.findall(r"(?:^| )(scripts/[\w./-]+)", line):
                    self.assertTrue((TOP / path).exists(), f"{page.relative_to(TOP)}: {path}")

    def test_the_documentation_check_detects_a_misspelt_flag_in_an_example_command(self) -> None:
        line = "oklog query -q 'a b' 2>x | x; echo $(oklog members -store n1) # oklog is"
        self.assertEqual(commands_in(line), [["query", "-q", "a b"], ["members", "-store", "n1"]])
        self.assertIn("-qeury", refusal(["query", "-qeury", "x"]))
        self.assertEqual(refusal(["query", "-q"]), "")

    def test_the_documentation_check_still_finds_shell_commands_after_a_code_block_in_another_language(self) -> None:
        page = "```yaml\na: 1\n```\n\n```sh\noklog tail\n```\n\n```json\n{}\n```\n\n```console\n$ oklog topics\nshop\n```\n"
        self.assertEqual(shown_lines(page), ["oklog tail", "oklog topics"])


class Configs(oklog.Case):
    def test_each_agent_config_in_the_manual_is_valid(self) -> None:
        oklog.run("tls", self.where, "localhost")
        os.rename(self.where + "/ca.crt", self.where + "/ca.pem")
        self.private_file("agent.token", "x" * 40)
        self.private_file("kafka.conf", "sasl.password=x\n")
        checked = 0
        for page in PAGES:
            for text in CONFIG.findall(page.read_text(encoding="utf-8")):
                file = self.private_file("agent.yaml", text.replace("/etc/oklog/", self.where + "/"))
                done = oklog.run("forward", "-config", file, "-config.check")
                self.assertEqual(done.returncode, 0, f"{page.relative_to(TOP)}:\n{text}{done.stderr.decode()}")
                checked += 1
        self.assertGreater(checked, 3, "the configs are gone")

    def test_the_sample_node_config_is_the_packaged_file_and_is_valid(self) -> None:
        page = (TOP / "docs/reference/packages.md").read_text(encoding="utf-8")
        sample = page.split("<!-- oklog.yaml -->\n```yaml\n")[1].split("```")[0]
        self.assertEqual(sample, (TOP / "scripts/package.d/oklog.yaml").read_text(encoding="utf-8"))
        sample = re.sub("/(etc|var/lib)/oklog/", self.where + "/", sample)
        everything, optional = re.subn(r"^#(?=\w)", "", sample, flags=re.M)
        self.assertGreater(optional, 10, "the optional settings are gone")
        misspelt = everything.replace("store.segment-retain:", "store.retain:")
        for text, code in ((sample, 0), (everything, 0), (misspelt, 2)):
            done = oklog.run("ingeststore", "-config", self.private_file("oklog.yaml", text), "-config.check")
            self.assertEqual(done.returncode, code, text + done.stderr.decode())

    def test_the_node_settings_in_the_guide_are_valid(self) -> None:
        page = (TOP / "docs/configuration.md").read_text(encoding="utf-8")
        settings = page.split("<!-- node settings -->\n```yaml\n")[1].split("```")[0]
        done = oklog.run("ingeststore", "-config", self.private_file("oklog.yaml", settings), "-config.check")
        self.assertEqual(done.returncode, 0, done.stderr.decode())


class Receiver:
    """A mock webhook that accepts every POST request."""

    def __init__(self) -> None:
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                self.rfile.read(int(self.headers["Content-Length"]))
                self.send_response(200)
                self.send_header("Content-Length", "0")
                self.end_headers()

            def log_message(self, *args: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.address = f"127.0.0.1:{self.server.server_address[1]}"
        self.thread = threading.Thread(target=self.server.serve_forever, daemon=True)
        self.thread.start()

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()
        self.thread.join()


def alike(printed: str) -> list[list[str]]:
    """Splits the output into lines of words, replacing numbers and size units with "N" so that they compare equal."""
    return [[re.sub(r"^\d[\d.]*$|^[kMG]?B$", "N", word) for word in line.split()] for line in printed.splitlines()]


class Shown(oklog.Case):
    """Runs the manual's code blocks, after replacing their addresses and paths with those of the test."""

    def setUp(self) -> None:
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.env = oklog.environment({"OKLOG_STORE": self.n.api, "HOME": self.where, "STATE_DIRECTORY": self.where,
                                      "PATH": os.path.dirname(oklog.BIN) + ":" + os.environ["PATH"]})

    def write(self, name: str, text: str) -> str:
        path = pathlib.Path(self.where, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="ascii")
        return str(path)

    def shell(self, command: str, **how: object) -> "subprocess.Popen[str]":
        process = subprocess.Popen(["bash", "-c", "exec " + command if "|" not in command else command], cwd=self.where,
                                   env=self.env, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(self.end, process)
        return process

    def prints(self, command: str) -> str:
        process = self.shell(command)
        printed, errors = process.communicate(timeout=oklog.PATIENCE)
        self.assertEqual(process.returncode, 0, f"$ {command}\n{printed}{errors}")
        return printed

    def block(self, page: str, marker: str) -> list[str]:
        found = re.search(rf"<!-- {marker} -->\n```sh\n(.*?)```", (TOP / page).read_text(encoding="utf-8"), re.S)
        assert found, f"{page} has no block {marker}"
        return found.group(1).splitlines()


class WithANode(Shown):
    def test_the_session_in_the_readme_has_the_output_that_oklog_prints(self) -> None:
        steps = read_tour((TOP / "README.md").read_text(encoding="utf-8"), "session")
        lines = [*steps[0][1], "status=200 path=/api/orders", *["status=502 path=/api/cart/quote"] * 110,
                 *["status=504 path=/api/orders"] * 8, *['service=checkout version=2.14.0 msg="request timed out"'] * 55]
        self.write("shop.log", "".join(line + "\n" for line in lines))
        self.prints(f"cat shop.log | oklog forward tcp://{self.n.durable}")
        for command, expected in steps:
            on_terminal = self.prints(f"env NO_COLOR=1 script -qec {shlex.quote(command)} /dev/null </dev/null")
            self.assertEqual(on_terminal.splitlines(), expected)

    def test_the_first_steps_in_the_readme_work(self) -> None:
        touch, start = self.block("README.md", "first steps")
        append, search = self.block("README.md", "first search")
        tail, send = self.block("README.md", "more steps")
        agent, = re.findall("`(oklog forward .*?)`", (TOP / "README.md").read_text(encoding="utf-8"))
        self.prints(touch)
        file = self.where + "/addresses"
        ports = "".join(f" -{flag} :0" for flag in ("api", "cluster", "ingest.fast", "ingest.durable"))
        node = self.shell(f"{start}{ports} -addr.file {file}")
        oklog.until(lambda: os.path.exists(file), "the node")
        own = json.loads(pathlib.Path(file).read_text(encoding="ascii"))["api"]
        self.prints(append)
        shown = search.replace("query", "query -store " + own)
        oklog.until(lambda: self.shell(shown).communicate()[0] == "ERROR payment failed\n", "the line that was appended")
        self.assertEqual(self.prints(tail.replace("tail", "tail -store " + own)), "ERROR payment failed\n")
        node.terminate()
        self.assertEqual(node.wait(oklog.PATIENCE), 0)

        fast = "tcp://" + self.n.fast
        self.write("old.log", "GET /tea 200\nerror: no milk\n")
        self.prints(send.replace("old.log", "old.log " + fast))
        self.assertEqual(self.prints(search), "error: no milk\n")

        self.write("log/shop/cart.log", "an error in the cart\n")
        running = self.shell(agent.replace("-system", "-file 'log/**/*.log'").replace("HOST", fast))
        oklog.until(lambda: "cart" in self.prints(search), "what the agent reads")
        running.terminate()
        self.assertEqual(running.wait(oklog.PATIENCE), 0)

    def test_the_everyday_tasks_in_the_readme_do_what_their_comments_say(self) -> None:
        tasks = [line.split("  #")[0] for line in self.block("README.md", "everyday tasks")]
        search, count, per_minute, top, percentile, slowest, follow, alert, retention, erase, status = tasks
        lines = ["level=error path=/pay status=504 took=3s user=1042 msg=Timeout",
                 "level=info path=/healthz status=200 took=900ms msg=timeout",
                 'level=fatal path=/pay status=500 took=5ms user=7 msg="Connection refused"']
        self.n.forward("".join(line + "\n" for line in lines).encode(), "-label", "service=shop")
        self.n.forward(b"timeout and panic\n", "-label", "service=mail")
        self.assertEqual(self.prints(search), lines[0] + "\n")
        self.assertEqual(self.prints(count), "2\n")
        minutes = [int(row.split("\t")[1]) for row in self.prints(per_minute).splitlines()]
        self.assertEqual(sum(minutes), 2)
        self.assertIn(len(minutes), (60, 61))
        self.assertEqual(self.prints(top), "/pay\t2\n")
        self.assertIn("/pay\t3\n/healthz\t0.9\n", self.prints(percentile))
        self.assertEqual(self.prints(slowest).splitlines(), lines)

        followed = pathlib.Path(self.write("followed", ""))
        self.shell(follow + " >followed")
        oklog.until(lambda: followed.read_text(encoding="ascii").splitlines() == [lines[0], lines[2]], "the stored errors")
        self.n.forward(b"level=info msg=fine\nlevel=error msg=new\n")
        oklog.until(lambda: followed.read_text(encoding="ascii").splitlines()[2:] == ["level=error msg=new"], "the new error")

        hook = Receiver()
        self.addCleanup(hook.close)
        self.prints(alert.replace("https://chat.example", "http://" + hook.address))
        self.assertRegex(self.prints("oklog alert list"), "errors .* more than 10 in 5m")
        self.assertIn("audit will be kept for 90d", self.prints(retention))
        self.prints(erase + " -yes")
        self.assertEqual(self.n.lines("-where", "user"), lines[2].encode() + b"\n")
        oklog.until(lambda: self.shell(status).communicate()[0].startswith("OK"), "a healthy status")

    def test_the_readme_finds_the_errors_in_the_logs_of_an_ordinary_server(self) -> None:
        """The agent sees a private /var/log and no journal. A namespace makes it root, so it needs no sudo."""
        start, = self.block("README.md", "system logs")
        search, = self.block("README.md", "system search")
        now = time.strftime("%Y/%m/%d %H:%M:%S", time.gmtime())
        self.write("log/nginx/error.log", f"{now} [error] 812#812: *1 connect() failed (111: Connection refused)\n" * 2 +
                   f"{now} [notice] 812#812: signal process started\n")
        self.write("log/shop/shop.log", "ERROR payment failed\nINFO payment accepted\n")
        script = 'mount --bind log /var/log && mount -t tmpfs none /run && exec "$@"'
        as_root = f"unshare --map-root-user --mount sh -c {shlex.quote(script)} sh"
        if self.shell(as_root + " true").wait(oklog.PATIENCE) != 0:
            self.skipTest("mount namespaces are unavailable")
        self.shell(f"{start.replace('sudo', as_root)} -spool {self.where}/spool tcp://{self.n.fast}")
        oklog.until(lambda: self.shell(search).communicate()[0] == "nginx\t2\nshop\t1\n", "the errors of both services")

    def test_the_documented_ways_to_send_lines_work(self) -> None:
        pipe, files, agent, _, status = self.block("docs/agent.md", "ways to send")
        fast = "tcp://" + self.n.fast
        self.prints(pipe.replace("journalctl -fo with-unit", "echo piped").replace("n1", fast))
        self.write("app.log.1", "old\n")
        self.write("app.log", "new\n")
        self.prints(files.replace("n1", fast))
        self.write("log/a/b.log", "followed\n")
        file = self.where + "/agent"
        flags = f"-api 127.0.0.1:0 -addr.file {file} "
        self.shell(agent.replace("/var/log", self.where + "/log").replace("n1", flags + fast))
        oklog.until(lambda: self.n.lines("-where", "env=prod") == b"followed\n", "what the agent reads")
        self.assertEqual(self.n.lines(), b"piped\nold\nnew\nfollowed\n")
        address = re.search(r"127[\d.]+:\d+", pathlib.Path(file).read_text(encoding="ascii"))
        assert address
        oklog.until(lambda: "b.log" in self.prints(re.sub(r"localhost:\d+", address.group(), status)), "its status")

    def test_the_documented_alert_commands_work(self) -> None:
        hook = Receiver()
        self.addCleanup(hook.close)
        self.write("message.txt", "{{title}}")
        for line in self.block("docs/alerts.md", "rules"):
            command = re.sub(r"https://\S+", f"http://{hook.address}/", line)
            self.prints(command.replace("alertmanager://am:9093", "alertmanager://" + hook.address))
        self.assertEqual(len(self.prints("oklog alert list").splitlines()), 3)

    def test_nodes_start_with_the_flags_shown_in_the_manual(self) -> None:
        self.private_file("keyring", "A" * 43 + "=\n")
        access, sso = self.private_file("access", "ops admin * group:sre\n"), issuer.Issuer(self)
        started = []
        for page in PAGES:
            for block in re.findall(r"^```sh\n(.*?)^```", page.read_text(encoding="utf-8"), re.S | re.M):
                for verb, *flags in (words for line in block.splitlines() for words in commands_in(line)):
                    if verb != "ingeststore" or not flags or page.name == "README.md":  # The README has its own test.
                        continue
                    here = {"n1": "127.0.0.1:7", "keyring": self.where + "/keyring", "unix:///run/oklog": "unix://" + self.where,
                            "/var/log": self.where + "/none", "localhost": "127.0.0.1:7", "access": access,
                            "https://example.okta.com": sso.url, "n2": "127.0.0.1:7"}
                    words = [re.sub("^(" + "|".join(here) + ")", lambda m: here[m[0]], flag) for flag in flags]
                    where = f"{self.where}/{len(started)}"
                    os.mkdir(where)
                    node = self.node(*(re.sub(r"://:\d+$", "://127.0.0.1:0", word) for word in words), where=where).start()
                    started.append(flags[0])
                    if "-mask" in flags:
                        node.forward(b"paid with 4111 1111 1111 1111, password=tea&x=1\n")
                        self.assertEqual(node.lines(), b"paid with ***, password=***&x=1\n")
                    self.assertEqual(node.stop(), 0, node.log())
        self.assertEqual(sorted(started),
                         ["-access", "-access", "-file", "-fleet", "-ingest.fluent", "-ingest.syslog", "-peer",
                          "-site", "-strip-color"])

    def follow(self, page: str, marker: str, least: int) -> None:
        """Checks that each command succeeds and prints the documented output, ignoring numbers and the test's
        directory."""
        steps = read_tour((TOP / page).read_text(encoding="utf-8"), marker)
        self.assertGreaterEqual(len(steps), least, "the commands are gone")
        for command, expected in steps:
            def as_shown(command: str = command, expected: list[str] = expected) -> bool:
                printed = self.prints(command).replace(self.where, "")
                return not expected or alike(printed) == alike("\n".join(expected))
            oklog.until(as_shown, f"what {page} shows of: {command}")

    def test_the_documented_label_queries_show_where_lines_come_from(self) -> None:
        for host, file, text in (("web1", "nginx/error.log", "upstream timeout after 30 s\n"),
                                 ("web2", "app.log", "Timeout: no answer from db3\n"),
                                 ("web1", "nginx/access.log", "GET /tea 200\n" * 9)):
            oklog.run("forward", "-label", "host=" + host, self.write("var/log/" + file, text), "tcp://" + self.n.fast)
        self.follow("docs/search.md", "labels", 2)


if __name__ == "__main__":
    unittest.main()
