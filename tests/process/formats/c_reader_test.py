"""Tests that oklog-cat.c, built with sanitizers, prints the same lines as oklog and does not crash on damaged
files."""
import ctypes
import ctypes.util
import pathlib
import random
import re
import shutil
import struct
import subprocess
import tempfile
import unittest

import oklog

TOP = pathlib.Path(__file__).resolve().parents[3]
SOURCE = TOP / "cmd/oklog-cat/oklog-cat.c"
GOLDEN = TOP / "tests/data/golden"
STRICT = "-O1 -pedantic -Wall -Wextra -Wconversion -Wshadow -Werror -fsanitize=address,undefined -fno-sanitize-recover=all"

XXH3 = ctypes.CDLL(ctypes.util.find_library("xxhash")).XXH3_64bits_withSeed
XXH3.restype, XXH3.argtypes = ctypes.c_uint64, (ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64)


def xxh3(data, seed=0):
    return struct.pack("<Q", XXH3(data, len(data), seed))


def block(frames, raw_bytes, columnar, columns=b""):
    """Returns a block with correct hashes, even if the frames are invalid."""
    tag = b"OKBK\1\0\0\0"
    hashed = struct.pack("<4I", 1, raw_bytes, len(frames), 2 * columnar) + bytes(32) + xxh3(frames) + columns
    header = tag + bytes(16) + xxh3(hashed, int.from_bytes(tag, "little")) + hashed
    return struct.pack("<2I", 0x184D2A50, len(header)) + header + frames


def text_block(text, columns=b""):
    """Returns a block whose zstd frame holds the text uncompressed."""
    frame = b"\x28\xb5\x2f\xfd\0\x20" + (len(text) << 3 | 1).to_bytes(3, "little") + text
    return block(frame, len(text), False, columns)


def flipped(data, at, bit):
    return data[:at] + bytes([data[at] ^ 1 << bit]) + data[at + 1:]


def golden_frames():
    """Returns a (frames, text) pair for each golden file of columnar frames."""
    found = [(path.with_suffix(".okco").read_bytes(), path.read_bytes()) for path in sorted(GOLDEN.glob("columns-v1-*.txt"))]
    assert found
    return found


class Reader(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        """Compiles the reader with the command that is given at the top of its source file."""
        cls.where = pathlib.Path(tempfile.mkdtemp(prefix="oklog-test."))
        cls.addClassCleanup(shutil.rmtree, cls.where, ignore_errors=True)
        shutil.copy(SOURCE, cls.where)
        line = re.search(r"^ \* +(cc .*)$", SOURCE.read_text(), re.M)[1]
        subprocess.run([*line.split(), *STRICT.split()], cwd=cls.where, check=True)

    def read(self, *files):
        """Runs the reader once on all files, and returns its output and the indexes of the files for which it
        reported errors."""
        for number, data in enumerate(files):
            (self.where / str(number)).write_bytes(data)
        done = subprocess.run(["./oklog-cat", *map(str, range(len(files)))], cwd=self.where, capture_output=True,
                              timeout=oklog.PATIENCE)
        self.assertEqual(done.returncode, 3 if done.stderr else 0, done.stderr[-3000:].decode())
        return done.stdout, {int(number) for number in re.findall(rb"^oklog-cat: (\d+): ", done.stderr, re.M)}

    def test_the_c_reader_prints_the_same_lines_as_oklog_for_every_golden_segment_file(self):
        paths = sorted(GOLDEN.glob("v*"))
        self.assertIn(GOLDEN / "v1-columns.store", paths)
        for path in paths:
            self.assertEqual(self.read(path.read_bytes()), (oklog.run("cat", str(path)).stdout, set()), path)
        whole = b"".join(path.read_bytes() for path in paths)
        piped = subprocess.run([self.where / "oklog-cat", "-"], input=whole, stdout=subprocess.PIPE, check=True)
        self.assertEqual(piped.stdout, oklog.run("cat", "-", stdin=whole).stdout)

    def test_the_c_reader_decodes_every_frame_in_the_golden_test_data(self):
        for frames, text in golden_frames():
            self.assertEqual(self.read(block(frames, len(text), True)), (text, set()))

    def test_the_c_reader_computes_the_correct_checksum_for_blocks_of_every_length(self):
        r = random.Random(1)
        texts = [r.randbytes(size) + b"\n" for size in range(2200)]
        blocks = [text_block(text, b"\x7f" + struct.pack("<I", len(text)) + text) for text in texts]
        self.assertEqual(self.read(b"".join(blocks)), (b"".join(texts), set()))

    def test_the_c_reader_rejects_a_block_that_has_a_required_column_of_an_unknown_type(self):
        self.assertEqual(self.read(text_block(b"a\n", b"\xf0\0\0\0\0"), text_block(b"b\n")), (b"b\n", {0}))

    def test_the_c_reader_recovers_the_same_lines_as_oklog_from_damaged_files_and_reports_the_damage(self):
        r = random.Random(2)
        files = []
        for name in ("v1-columns.store", "v1-filters.store", "v1.flushed"):
            data = (GOLDEN / name).read_bytes()
            files += [data[:r.randrange(len(data))] for _ in range(100)]
            files += [flipped(data, at, r.randrange(8)) for at in (*range(130), *r.sample(range(len(data)), 100))]
        lines, named = self.read(*files)
        ours = oklog.run("cat", *(str(self.where / str(number)) for number in range(len(files))))
        self.assertTrue(lines == ours.stdout)
        self.assertEqual(named, {int(number) for number in re.findall(rb"/(\d+): ", ours.stderr)})
        self.assertGreater(len(named), len(files) / 2)

    def test_the_c_reader_does_not_crash_on_corrupt_column_data_that_has_a_valid_checksum(self):
        r = random.Random(3)
        for frames, text in golden_frames():
            places = [r.randrange(min(len(frames), end)) for end in (600, len(frames)) for _ in range(250)]
            changed = [flipped(frames, at, r.randrange(8)) for at in places]
            changed += [frames[:r.randrange(len(frames))] for _ in range(20)]
            lines, named = self.read(*(block(each, len(text), True) for each in changed))
            self.assertTrue(named)
            self.assertEqual(len(lines), (len(changed) - len(named)) * len(text))


if __name__ == "__main__":
    unittest.main()
