#!/usr/bin/env python3
"""House rules that a compiler does not know. Each rule: what is banned, where, and what to use.

--measure prints the size of the product's code instead."""
import pathlib
import re
import subprocess
import sys

TOP = pathlib.Path(__file__).resolve().parent.parent
LINES_MAX = 1500
COLUMNS_MAX = 100
FUNCTION_LINES_MAX = 70

BANNED = [
    (r"std::(mutex|thread|jthread|condition_variable|this_thread|shared_mutex)\b", "use env (scheduler, task_group)"),
    (r"(system_clock|steady_clock|high_resolution_clock)::now|\bstd::random_device\b|\bclock_gettime\b", "use env (clock, random)"),
    (r"\busleep\(|\bnanosleep\(|sleep_for", "use env::scheduler::sleep"),
    (r"(?<![\w>])::open\(|\bfopen\(|std::[io]?fstream\b|::socket\(", "use env (filesystem, network)"),
    (r"asio::detached", "spawn through env::task_group"),
    (r"\bTODO\b|\bFIXME\b|\bXXX\b", "finish the work, or describe the limitation in the docs"),
    (r"\bthrow\b(?! away)", "return a result<T>"),
]

# Code must not search oklog's own messages, because rewording one would then change behaviour.
MESSAGE = (r"\b(what|why|sentence|failure|not_ready)|\.note|\b(gap\w*|notice|warning|problem|n)\.text"
           r"|\b(missing|given_up)(\[\w*\]|\.\w+\(\w*\))\.text")
# A search for a single character, such as a line feed, does not depend on the wording. A colon is the exception,
# because it separates a message's key from its reason.
SEARCH = r"\)?\.((r?find|starts_with|ends_with|contains|compare)\((?!'[^:]|\))|(replace|erase)\()"
MESSAGE_COMPARISON = re.compile(r'(\.|->)what [!=]= "')
MESSAGE_COPY = re.compile(r"\b(\w+) = (std::string(_view)?\()?[\w.()>*-]+(\.|->)what\)?;")
OLDER_SENTENCES = "src/query/older_sentences.cc"
# This table gives the number of lines in each file that search other text under a message's name.
SEARCHES_OF_OTHER_TEXT = {
    "cmd/oklog/standing/alert.cc": 1,  # The name of a subcommand.
    "src/cluster/node_name.cc": 3,  # A node's ID, which is replaced wherever it appears.
    "src/document/document.cc": 3,  # The JSON library's message.
    "src/input/amqp/amqp_connection.cc": 1,  # RabbitMQ's message.
    "src/input/etcd/etcd_gateway.cc": 2,  # etcd's message.
    "src/input/kafka/kafka_failure.cc": 2,  # librdkafka's message.
    "src/query/yaml/yaml_mistakes.cc": 2,  # yaml-cpp's message.
}


def code_only(line):
    return re.sub(r'"(\\.|[^"\\])*"', '""', line).split("//")[0]


def complaints(path, lines):
    if len(lines) > LINES_MAX:
        yield f"{path}: the file has {len(lines)} lines, but the limit is {LINES_MAX}. Split it by class or responsibility"
    outside_world = path.startswith(("include/", "src/")) and not re.match(r"(include/oklog|src)/(env|testing/sim)/", path)
    for number, line in enumerate(lines, 1):
        where = f"{path}:{number}"
        code = code_only(line)
        if len(line) > COLUMNS_MAX:
            yield f"{where}: the line has {len(line)} columns, but the limit is {COLUMNS_MAX}"
        if outside_world:
            for pattern, instead in BANNED:
                if re.search(pattern, code):
                    yield f"{where}: {re.search(pattern, code).group(0)} is not allowed here. Instead, {instead}"
    yield from long_functions(path, lines)
    yield from message_searches(path, lines)


def message_searches(path, lines):
    if not path.startswith(("include/", "src/", "cmd/")) or path.startswith("src/testing/") or path == OLDER_SENTENCES:
        return
    numbers = []
    copies = set()  # The variables in the current function that hold an error's message.
    for number, code in enumerate(map(code_only, lines), 1):
        names = "".join(rf"|\b{name}" for name in copies)
        if re.search(f"({MESSAGE}{names}){SEARCH}", code) or MESSAGE_COMPARISON.search(code):
            numbers.append(number)
        copies = set() if code == "}" else copies | {match[1] for match in MESSAGE_COPY.finditer(code)}
    if len(numbers) > SEARCHES_OF_OTHER_TEXT.get(path, 0):
        for number in numbers:
            yield (f"{path}:{number}: do not search a message. Test the error's cause or the gap's kind instead, and "
                   f"parse the sentences of older nodes in {OLDER_SENTENCES}")


def long_functions(path, lines):
    """A function begins at a line in column 0 that ends with '{', and ends at '}' in column 0."""
    begin = None
    for number, line in enumerate(lines, 1):
        if begin is None and re.match(r"[A-Za-z].*[)a-z] \{$|  +.*\) (const )?\{$", line) and not re.match(
                r"(namespace|struct|class|enum|union|extern)\b", line) and not line.startswith("  "):
            begin = number
        elif begin is not None and line in ("}", "});"):
            if number - begin > FUNCTION_LINES_MAX:
                yield f"{path}:{begin}: the function has {number - begin} lines, but the limit is {FUNCTION_LINES_MAX}"
            begin = None


def measure(paths):
    texts = {path: path.read_text(errors="replace").splitlines() for path in paths if path.is_file()}
    sizes = sorted(len(lines) for path, lines in texts.items() if path.suffix == ".cc")
    print(f"files in src, include, cmd: {len(texts)}")
    print(f".cc files: median {sizes[len(sizes) // 2]} lines, {sum(n <= 50 for n in sizes) / len(sizes):.0%} have 50 or fewer")
    print(f"lines that are not blank: {sum(bool(line.strip()) for lines in texts.values() for line in lines)}")
    return 0


def main():
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard"], cwd=TOP, capture_output=True, text=True)
    names = listed.stdout.split() if listed.returncode == 0 else [
        str(p.relative_to(TOP)) for d in ("include", "src", "cmd", "tests", "bench") for p in (TOP / d).rglob("*")]
    if "--measure" in sys.argv:
        return measure([TOP / name for name in names if name.startswith(("src/", "include/", "cmd/"))])
    found, files = [], 0
    for name in sorted(names):
        if re.match(r"(include|src|cmd|tests|bench)/.*\.(h|cc)$", name) and (TOP / name).is_file():
            files += 1
            found += complaints(name, (TOP / name).read_text(errors="replace").split("\n"))
    assert list(complaints("src/node/x.cc", ["auto t = std::chrono::steady_clock::now();"]))
    assert list(complaints("src/node/x.cc", ["void f() {"] + [""] * 80 + ["}"]))
    for search in ('e.what.find("404")', 'done.error().what == "no"', 'c.missing.back().text.starts_with(store)'):
        assert list(complaints("cmd/oklog/x.cc", [search])) and not list(complaints(OLDER_SENTENCES, [search]))
    copy_then_search = ["std::string_view rest = e.what;", 'if (rest.starts_with("line ")) return;']
    assert list(complaints("src/node/x.cc", copy_then_search))
    assert not list(complaints("src/node/x.cc", [copy_then_search[0], "}", copy_then_search[1]]))
    print("\n".join(found) or f"All {files} files follow the style rules.")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
