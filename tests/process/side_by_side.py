"""Runs the tests of a file some at a time, each in a process of its own: for those that mostly wait.

    side_by_side.py 2 gossip_netns_test.py
"""
import concurrent.futures
import pathlib
import subprocess
import sys
import unittest


def cases(suite):
    for test in suite:
        yield from cases(test) if isinstance(test, unittest.TestSuite) else [test]


def main(at_once, file):
    def run(test):  # one that is skipped passes
        command = [sys.executable, file, "-v", test.id().partition(".")[2]]
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        if done.returncode != 0:  # also if a signal has ended it without a word
            print(f"FAIL: {test.id().rpartition('.')[2]} (exit code {done.returncode})\n{done.stdout}", flush=True)
        return done.returncode == 0

    sys.path.append(str(pathlib.Path(file).parent))
    tests = list(cases(unittest.defaultTestLoader.loadTestsFromName(pathlib.Path(file).stem)))
    with concurrent.futures.ThreadPoolExecutor(int(at_once)) as pool:
        passed = list(pool.map(run, tests))
    print(f"{sum(passed)} of {len(tests)} passed")
    return 0 if tests and all(passed) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
